// A new Ingress without a class gets the default IngressClass, the newest if there are several.
#include "libs/registry/admission/default_class.h"

namespace coxswain::registry {
namespace {

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.writes("networking.k8s.io", "ingresses") || operation.old != nullptr) return {};
  if (operation.object.find_path({"spec", "ingressClassName"}) != nullptr ||
      operation.object.find_path({"metadata", "annotations", "kubernetes.io/ingress.class"}) != nullptr)
    return {};
  const std::string name = default_class(view.list("networking.k8s.io", "ingressclasses", ""),
                                         "ingressclass.kubernetes.io/is-default-class");
  if (!name.empty()) operation.object["spec"].set("ingressClassName", name);
  return {};
}

}  // namespace

AdmissionPlugin default_ingress_class() {
  return {.name = "DefaultIngressClass", .order = 130, .mutate = mutate};
}

}  // namespace coxswain::registry
