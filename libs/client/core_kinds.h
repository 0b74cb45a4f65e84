// Kind constants for callers that read only a few fields and want to avoid the large header
// api/types/core_v1.h. A struct that holds these fields for an informer (informer.h) derives from its kind.
#pragma once

#include <string_view>

#include "libs/client/resource.h"

namespace coxswain::client {

struct PodKind {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "Pod";
  static constexpr std::string_view kPlural = "pods";
  static constexpr bool kNamespaced = true;
};

struct NodeKind {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "Node";
  static constexpr std::string_view kPlural = "nodes";
  static constexpr bool kNamespaced = false;
};

inline constexpr ResourceInfo kPods = resource_of<PodKind>();
inline constexpr ResourceInfo kEvents{"", "v1", "Event", "events", true};

}  // namespace coxswain::client
