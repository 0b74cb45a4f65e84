// Which kinds let a write to `status` change labels, annotations and finalizers. Pure.
#pragma once

#include <algorithm>
#include <string_view>

#include "libs/api/schema/schema.h"

namespace coxswain::registry {

// Kubernetes protects the metadata of custom objects and of its newer kinds. Clients of the older kinds rely
// on writing it together with the status.
inline bool status_keeps_metadata(const api::schema::Resource& resource) {
  static constexpr std::string_view kKinds[] = {
      "APIService",      "FlowSchema",  "PriorityLevelConfiguration",
      "ResourceClaim",   "ServiceCIDR", "ValidatingAdmissionPolicy",
      "VolumeAttachment"};
  return resource.custom || std::ranges::count(kKinds, resource.kind) != 0;
}

}  // namespace coxswain::registry
