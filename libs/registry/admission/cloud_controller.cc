// The cloud-controller-manager may patch Services only because of its finalizer. This plugin keeps it from
// redirecting or deleting them, because RBAC cannot restrict fields.
#include "libs/common/json/members.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

std::string refuse_cloud_controller(AdmissionView&, const Operation& operation) {
  if (operation.user->name != "system:cloud-controller-manager" || !operation.writes("", "services") ||
      operation.action != Action::kUpdate)
    return {};
  const json::Value *spec = operation.object.find("spec"), *old_spec = operation.old->find("spec");
  const auto owners = [](const json::Value& service) -> const json::Array& {
    return json::list_at_path(service, {"metadata", "ownerReferences"});
  };
  if (spec != nullptr && old_spec != nullptr && *spec == *old_spec &&
      owners(operation.object) == owners(*operation.old))
    return {};
  return "the cloud-controller-manager may not change the spec or the ownerReferences of a Service";
}

}  // namespace

AdmissionPlugin cloud_controller() { return {.name = "", .order = 33, .validate = refuse_cloud_controller}; }

}  // namespace coxswain::registry
