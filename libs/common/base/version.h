// Which release this is, and which release of Kubernetes it behaves like.
#pragma once

#include <string>
#include <string_view>

namespace coxswain {

// "v0.1.0": the version of the project in CMakeLists.txt, which all programs share.
extern const char* const kVersion;

inline constexpr std::string_view kKubernetesVersion = "v1.36.0";
inline constexpr std::string_view kKubernetesRelease = kKubernetesVersion.substr(1, 4);  // "1.36"

// "v1.36.0+coxswain.0.1.0", for programs that expect a version of Kubernetes.
inline std::string version_with_kubernetes() {
  return std::string(kKubernetesVersion) + "+coxswain." + (kVersion + 1);  // without its "v"
}

}  // namespace coxswain
