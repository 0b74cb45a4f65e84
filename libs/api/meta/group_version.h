// An apiVersion is the group and the version of a kind: "apps/v1". The apiVersion of the core group, whose
// name is empty, is the version alone: "v1".
#pragma once

#include <string>
#include <string_view>

namespace coxswain::api {

struct GroupVersion {
  std::string_view group;
  std::string_view version;
};

inline GroupVersion split_api_version(std::string_view api_version) {
  const std::size_t slash = api_version.find('/');
  if (slash == std::string_view::npos) return {"", api_version};
  return {api_version.substr(0, slash), api_version.substr(slash + 1)};
}

inline std::string join_api_version(std::string_view group, std::string_view version) {
  return group.empty() ? std::string(version) : std::string(group) + "/" + std::string(version);
}

}  // namespace coxswain::api
