// Adds the finalizers that keep a deleted PersistentVolumeClaim until no pod uses it, and a deleted
// PersistentVolume until its claim is gone. The controller-manager then removes the finalizers.
#include "libs/api/rules/local_volume.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

std::string mutate(AdmissionView&, Operation& operation) {
  const bool is_volume = operation.writes("", "persistentvolumes");
  if ((!is_volume && !operation.writes("", "persistentvolumeclaims")) || operation.old != nullptr) return {};
  const char* finalizer = is_volume ? api::kVolumeProtection : api::kClaimProtection;
  json::Value& finalizers = operation.object["metadata"]["finalizers"];
  if (!json::has_string(json::list_at_path(operation.object, {"metadata", "finalizers"}), finalizer))
    finalizers.push_back(finalizer);
  return {};
}

}  // namespace

AdmissionPlugin claim_protection() {
  return {.name = "StorageObjectInUseProtection", .order = 90, .mutate = mutate};
}

}  // namespace coxswain::registry
