// The cloud-controller-manager may patch Services only because of its finalizer. This plugin keeps it from
// redirecting, disabling or deleting them, because RBAC cannot restrict fields.
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

std::string refuse_cloud_controller(AdmissionView&, const Operation& operation) {
  if (operation.user->name != "system:cloud-controller-manager" || !operation.group.empty() ||
      operation.resource != "services" || operation.action != Action::kUpdate)
    return {};
  const auto keeps = [&](std::initializer_list<std::string_view> path) {
    const json::Value *now = operation.object.find_path(path), *before = operation.old->find_path(path);
    return now == nullptr || before == nullptr ? now == before : *now == *before;
  };
  // kube-proxy ignores a Service with one of these labels. Other labels may come from a mutating webhook.
  if (keeps({"spec"}) && keeps({"metadata", "ownerReferences"}) &&
      keeps({"metadata", "labels", "service.kubernetes.io/service-proxy-name"}) &&
      keeps({"metadata", "labels", "service.kubernetes.io/headless"}))
    return {};
  return "the cloud-controller-manager may not change the spec, the ownerReferences or the labels for "
         "kube-proxy of a Service";
}

}  // namespace

AdmissionPlugin cloud_controller() { return {.name = "", .order = 33, .validate = refuse_cloud_controller}; }

}  // namespace coxswain::registry
