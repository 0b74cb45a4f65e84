#include "services/kubelet/core/devices.h"

#include <filesystem>

namespace coxswain::kubelet {

bool replaces_devices(const std::string& target) {
  const std::string path = std::filesystem::path("/./" + target + "/").lexically_normal().string();
  return path == "/dev/" || path == "/dev/null/" || path == "/dev/console/" || path.starts_with("/dev/pts/");
}

}  // namespace coxswain::kubelet
