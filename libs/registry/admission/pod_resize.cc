// Refuses to resize a pod to more than its node can allocate, or on a node that does not run Linux.
#include "libs/api/rules/pod_amounts.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (!operation.group.empty() || operation.resource != "pods" || operation.subresource != "resize" ||
      operation.old == nullptr) {
    return {};
  }
  const json::Value& spec = *operation.object.find("spec");
  const std::string name = spec.get_string("nodeName");
  if (name.empty() || spec == *operation.old->find("spec")) return {};
  const json::Value* node = view.find("", "nodes", "", name);
  if (node == nullptr) return "node \"" + name + "\" not found";
  if (const std::string os = node->get_string_path({"metadata", "labels", "kubernetes.io/os"});
      !os.empty() && os != "linux") {
    view.cause = "UnsupportedPlatform";
    return "pod resize is only supported on linux nodes, node \"" + name + "\" is \"" + os + "\"";
  }
  api::Amounts allocatable = api::amounts_of(node->find_path({"status", "allocatable"}));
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
