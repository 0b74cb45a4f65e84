// The fields of a PersistentVolumeClaim that the plugins read. The plugins share the type, and so one watch.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/quantity.h"
#include "libs/api/rules/node_affinity.h"
#include "libs/common/json/json.h"

namespace coxswain::scheduler {

// What a claim asks for, or what a volume offers.
struct VolumeTraits {
  static VolumeTraits of(const json::Value& object, const std::string& size);
  bool satisfy(const VolumeTraits& wanted) const;

  std::string storage_class, mode;
  std::vector<std::string> access_modes;  // sorted, without duplicates
  api::Quantity size;
};

struct VolumeClaim {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "PersistentVolumeClaim",
                                    kPlural = "persistentvolumeclaims";
  static constexpr bool kNamespaced = true;
  std::string ns, name, uid, volume, selected_node;
  VolumeTraits traits;
  api::LabelSelector selector;
  bool is_bound = false, is_deleted = false;
  bool is_exclusive = false;  // ReadWriteOncePod
};
void from_json(const json::Value& value, VolumeClaim& claim);

}  // namespace coxswain::scheduler
