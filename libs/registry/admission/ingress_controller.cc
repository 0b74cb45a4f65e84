// The ingress controller may create only its own IngressClass and the ConfigMap that records the owner of
// each host. This needs a plugin, because RBAC cannot restrict the names of new objects.
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

std::string refuse_ingress_controller(AdmissionView&, const Operation& operation) {
  if (operation.user->name != "system:coxswain-ingress") return {};
  const std::string name = operation.object.get_string_path({"metadata", "name"});
  if (operation.resource == "configmaps" &&
      (operation.ns != "kube-system" || name != "coxswain-ingress-hosts"))
    return "the ingress controller may only write the ConfigMap kube-system/coxswain-ingress-hosts";
  if (operation.resource == "ingressclasses" && name != "coxswain")
    return "the ingress controller may only write the IngressClass coxswain";
  return {};
}

}  // namespace

AdmissionPlugin ingress_controller() {
  return {.name = "", .order = 32, .validate = refuse_ingress_controller};
}

}  // namespace coxswain::registry
