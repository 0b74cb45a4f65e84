// A PersistentVolumeClaim may grow only if its StorageClass allows that.
#include "libs/api/meta/quantity.h"
#include "libs/api/rules/storage_class.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

api::Quantity requested_storage(const json::Value& claim) {
  return api::Quantity::parse(claim.get_string_path({"spec", "resources", "requests", "storage"}))
      .value_or(api::Quantity());
}

std::string refuse_growth(AdmissionView& view, const Operation& operation) {
  if (!operation.writes("", "persistentvolumeclaims") || operation.old == nullptr ||
      requested_storage(operation.object) <= requested_storage(*operation.old))
    return {};
  const std::string name = api::storage_class_of(operation.object);
  if (!name.empty() && name == api::storage_class_of(*operation.old)) {
    const json::Value* found = view.find("storage.k8s.io", "storageclasses", "", name);
    if (found != nullptr && found->get_bool("allowVolumeExpansion")) return {};
  }
  return "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must "
         "support resize";
}

}  // namespace

AdmissionPlugin claim_resize() {
  return {.name = "PersistentVolumeClaimResize", .order = 91, .validate = refuse_growth};
}

}  // namespace coxswain::registry
