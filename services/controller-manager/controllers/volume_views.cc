#include "services/controller-manager/controllers/volume_views.h"

#include <algorithm>

#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/storage_class.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::controllers {
namespace {

bool has_finalizer(const json::Value& object, std::string_view name) {
  return json::has_string(json::list_at_path(object, {"metadata", "finalizers"}), name);
}

std::vector<std::string> attributes_classes_of(const json::Value& object) {
  std::vector<std::string> names;
  for (const std::string& name :
       {object.get_string_path({"spec", "volumeAttributesClassName"}),
        object.get_string_path({"status", "currentVolumeAttributesClassName"}),
        object.get_string_path({"status", "modifyVolumeStatus", "targetVolumeAttributesClassName"})}) {
    if (!name.empty() && std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return names;
}

}  // namespace

void from_json(const json::Value& value, ClaimView& claim) {
  read_metadata(value, claim.metadata);
  claim.phase = value.get_string_path({"status", "phase"});
  claim.volume = value.get_string_path({"spec", "volumeName"});
  claim.selected_node = value.get_string_path({"metadata", "annotations", api::kSelectedNode});
  claim.size = value.get_string_path({"spec", "resources", "requests", "storage"});
  if (const json::Value* selector = value.find_path({"spec", "selector"})) {
    Result<api::LabelSelector> parsed = api::LabelSelector::from_json(*selector);
    claim.selector = parsed.ok() ? std::move(*parsed) : api::LabelSelector::nothing();
  }
  claim.traits = api::VolumeTraits::of(value, claim.size);
  claim.provisioner = value.get_string_path({"metadata", "annotations", kStorageProvisioner});
  claim.has_source = value.find_path({"spec", "dataSourceRef"}) != nullptr ||
                     value.find_path({"spec", "dataSource"}) != nullptr;
  claim.is_protected = has_finalizer(value, api::kClaimProtection);
  claim.attributes_classes = attributes_classes_of(value);
}

void from_json(const json::Value& value, VolumeView& volume) {
  read_metadata(value, volume.metadata);
  volume.is_protected = has_finalizer(value, api::kVolumeProtection);
  volume.attributes_classes = attributes_classes_of(value);
  volume.phase = value.get_string_path({"status", "phase"});
  if (value.find_path({"spec", "claimRef"}) != nullptr)
    volume.claim = value.get_string_path({"spec", "claimRef", "namespace"}) + "/" +
                   value.get_string_path({"spec", "claimRef", "name"});
  volume.claim_uid = value.get_string_path({"spec", "claimRef", "uid"});
  volume.reclaim_policy = value.get_string_path({"spec", "persistentVolumeReclaimPolicy"});
  volume.driver = value.get_string_path({"spec", "csi", "driver"});
  volume.size = value.get_string_path({"spec", "capacity", "storage"});
  volume.traits = api::VolumeTraits::of(value, volume.size);
  volume.is_bound_by_controller =
      value.find_path({"metadata", "annotations", api::kBoundByController}) != nullptr;
  volume.has_affinity = value.find_path({"spec", "nodeAffinity"}) != nullptr;
  volume.nodes = api::nodes_of_volume(value);
}

void from_json(const json::Value& value, StorageClassView& storage_class) {
  read_metadata(value, storage_class.metadata);
  storage_class.provisioner = value.get_string("provisioner");
  storage_class.reclaim_policy = value.get_string("reclaimPolicy");
  storage_class.waits = value.get_string("volumeBindingMode") == "WaitForFirstConsumer";
}

void from_json(const json::Value& value, AttributesClassView& attributes_class) {
  read_metadata(value, attributes_class.metadata);
  attributes_class.is_protected = has_finalizer(value, api::kAttributesClassProtection);
}

}  // namespace coxswain::controllers
