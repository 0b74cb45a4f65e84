#include "services/scheduler/plugins/volume_claim.h"

#include <algorithm>
#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/storage_class.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::scheduler {

VolumeTraits VolumeTraits::of(const json::Value& object, const std::string& size) {
  std::vector<std::string> modes = json::strings_in(json::list_at_path(object, {"spec", "accessModes"}));
  std::ranges::sort(modes);
  return {api::storage_class_of(object),
          object.get_string_path({"spec", "volumeMode"}),
          {modes.begin(), std::unique(modes.begin(), modes.end())},
          api::Quantity::parse(size).value_or({})};
}

bool VolumeTraits::satisfy(const VolumeTraits& wanted) const {
  return storage_class == wanted.storage_class && mode == wanted.mode && size >= wanted.size &&
         std::ranges::includes(access_modes, wanted.access_modes);
}

void from_json(const json::Value& value, VolumeClaim& claim) {
  claim.volume = value.get_string_path({"spec", "volumeName"});
  claim.ns = value.get_string_path({"metadata", "namespace"});
  claim.name = value.get_string_path({"metadata", "name"});
  claim.uid = value.get_string_path({"metadata", "uid"});
  claim.traits = VolumeTraits::of(value, value.get_string_path({"spec", "resources", "requests", "storage"}));
  if (const json::Value* selector = value.find_path({"spec", "selector"})) {
    constexpr std::size_t kMostBytes = 4096;  // the selector is compared with each free volume
    claim.selector = api::LabelSelector::nothing();
    if (json::write_start(*selector, kMostBytes).size() < kMostBytes)
      claim.selector = api::LabelSelector::from_json(*selector).value_or(claim.selector);
  }
  claim.selected_node = value.get_string_path({"metadata", "annotations", api::kSelectedNode});
  claim.is_bound = value.get_string_path({"status", "phase"}) == "Bound";
  claim.is_deleted = value.find_path({"metadata", "deletionTimestamp"}) != nullptr;
  claim.is_exclusive =
      json::has_string(json::list_at_path(value, {"spec", "accessModes"}), "ReadWriteOncePod");
}

}  // namespace coxswain::scheduler
