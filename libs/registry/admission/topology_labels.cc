// A pod gets the zone and the region of its node as labels, so that its containers can read them through the
// downward API. They are copied once, when the pod is bound or is created with a nodeName.
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.group.empty() || operation.resource != "pods" ||
      (operation.old != nullptr && operation.subresource != "binding"))
    return {};
  const std::string name = operation.object.get_string_path({"spec", "nodeName"});
  const json::Value* node = name.empty() ? nullptr : view.find("", "nodes", "", name);
  if (node == nullptr) return {};
  for (const char* label : {"topology.kubernetes.io/region", "topology.kubernetes.io/zone"}) {
    if (const json::Value* value = node->find_path({"metadata", "labels", label}))
      operation.object["metadata"]["labels"].set(label, *value);
  }
  return {};
}

}  // namespace

AdmissionPlugin topology_labels() { return {.name = "PodTopologyLabels", .order = 85, .mutate = mutate}; }

}  // namespace coxswain::registry
