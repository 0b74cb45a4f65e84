// The fields of a PersistentVolumeClaim that the plugins read. The plugins share the type, and so one watch.
#pragma once

#include <string>
#include <string_view>

#include "libs/api/rules/node_affinity.h"
#include "libs/api/rules/volume_traits.h"
#include "libs/common/json/json.h"

namespace coxswain::scheduler {

struct VolumeClaim {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "PersistentVolumeClaim",
                                    kPlural = "persistentvolumeclaims";
  static constexpr bool kNamespaced = true;
  std::string ns, name, uid, owner_uid, volume, selected_node;
  api::VolumeTraits traits;
  api::LabelSelector selector;
  bool is_bound = false, is_deleted = false;
  bool is_exclusive = false;  // ReadWriteOncePod
};
void from_json(const json::Value& value, VolumeClaim& claim);

}  // namespace coxswain::scheduler
