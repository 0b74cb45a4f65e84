#include "services/scheduler/plugins/volume_claim.h"

#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/storage_class.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::scheduler {

void from_json(const json::Value& value, VolumeClaim& claim) {
  claim.volume = value.get_string_path({"spec", "volumeName"});
  claim.storage_class = api::storage_class_of(value);
  claim.selected_node = value.get_string_path({"metadata", "annotations", api::kSelectedNode});
  claim.is_bound = value.get_string_path({"status", "phase"}) == "Bound";
  claim.is_deleted = value.find_path({"metadata", "deletionTimestamp"}) != nullptr;
  claim.is_exclusive =
      json::has_string(json::list_at_path(value, {"spec", "accessModes"}), "ReadWriteOncePod");
}

}  // namespace coxswain::scheduler
