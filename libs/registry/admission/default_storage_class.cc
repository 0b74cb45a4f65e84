// A PersistentVolumeClaim without a StorageClass gets the default one, the newest if there are several.
#include "libs/registry/admission/default_class.h"

namespace coxswain::registry {
namespace {

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.writes("", "persistentvolumeclaims") || operation.old != nullptr) return {};
  json::Value& spec = operation.object["spec"];
  if (spec.find("storageClassName") != nullptr ||
      operation.object.find_path({"metadata", "annotations", "volume.beta.kubernetes.io/storage-class"}) !=
          nullptr)
    return {};
  const std::string name = default_class(view.list("storage.k8s.io", "storageclasses", ""),
                                         "storageclass.kubernetes.io/is-default-class");
  if (!name.empty()) spec.set("storageClassName", name);
  return {};
}

}  // namespace

AdmissionPlugin default_storage_class() {
  return {.name = "DefaultStorageClass", .order = 70, .mutate = mutate};
}

}  // namespace coxswain::registry
