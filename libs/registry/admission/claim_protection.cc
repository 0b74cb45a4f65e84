// Adds the finalizers that keep a deleted PersistentVolumeClaim until no pod uses it, a deleted
// PersistentVolume until its claim is gone, and a deleted VolumeAttributesClass until neither names it. The
// controller-manager then removes the finalizers.
#include "libs/api/rules/local_volume.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

const char* protection_of(const Operation& operation) {
  if (operation.writes("", "persistentvolumeclaims")) return api::kClaimProtection;
  if (operation.writes("", "persistentvolumes")) return api::kVolumeProtection;
  if (operation.writes("storage.k8s.io", "volumeattributesclasses")) return api::kAttributesClassProtection;
  return nullptr;
}

std::string mutate(AdmissionView&, Operation& operation) {
  const char* finalizer = protection_of(operation);
  if (finalizer == nullptr || operation.old != nullptr) return {};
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
