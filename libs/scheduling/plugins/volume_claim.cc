#include "libs/scheduling/plugins/volume_claim.h"

#include "libs/api/rules/ephemeral_volume.h"
#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/storage_class.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::scheduler {

void from_json(const json::Value& value, VolumeClaim& claim) {
  claim.volume = value.get_string_path({"spec", "volumeName"});
  claim.ns = value.get_string_path({"metadata", "namespace"});
  claim.name = value.get_string_path({"metadata", "name"});
  claim.uid = value.get_string_path({"metadata", "uid"});
  claim.owner_uid = api::owner_of_claim(value);
  claim.traits =
      api::VolumeTraits::of(value, value.get_string_path({"spec", "resources", "requests", "storage"}));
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
