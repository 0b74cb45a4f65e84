// Refuses to resize a pod to more than its node can allocate, or on a node that does not run Linux.
#include "libs/api/rules/pod_amounts.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/admission/resize_node.h"

namespace coxswain::registry {
namespace {

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (!is_resize_on_node(operation)) return {};
  const json::Value& spec = *operation.object.find("spec");
  if (spec == *operation.old->find("spec")) return {};
  const NodeOfPod node = find_node_of_pod(view, operation.object);
  if (node.object == nullptr) return node.not_found();
  if (const std::string os = node.object->get_string_path({"metadata", "labels", "kubernetes.io/os"});
      !os.empty() && os != "linux") {
    view.cause = "UnsupportedPlatform";
    return "pod resize is only supported on linux nodes, node \"" + node.name + "\" is \"" + os + "\"";
  }
  api::Amounts allocatable = api::amounts_of(node.object->find_path({"status", "allocatable"}));
  api::Amounts requests = api::pod_amounts_with_overhead(spec, "requests");
  std::string missing;
  for (const std::string resource : {"cpu", "memory"}) {
    if (!(requests[resource] > allocatable[resource])) continue;
    const auto shown = [&](const api::Quantity& amount) {
      return std::to_string(resource == "cpu" ? amount.milli_value() : amount.value());
    };
    missing += (missing.empty() ? "" : "; ") + resource + ", requested: " + shown(requests[resource]) +
               ", allocatable: " + shown(allocatable[resource]);
  }
  if (missing.empty()) return {};
  view.cause = "NodeCapacity";
  return "node didn't have enough allocatable resources: " + missing;
}

}  // namespace

AdmissionPlugin pod_resize() { return {.name = "PodResizeValidator", .order = 90, .validate = refuse}; }

}  // namespace coxswain::registry
