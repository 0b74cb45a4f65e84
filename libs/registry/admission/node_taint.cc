// Keeps pods off a new Node until the controller-manager has seen that the node is ready.
#include "libs/common/json/members.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

std::string mutate(AdmissionView&, Operation& operation) {
  constexpr const char* kKey = "node.kubernetes.io/not-ready";
  if (!operation.writes("", "nodes") || operation.old != nullptr) return {};
  for (const json::Value& taint : json::list_at_path(operation.object, {"spec", "taints"})) {
    if (taint.get_string("key") == kKey && taint.get_string("effect") == "NoSchedule") return {};
  }
  operation.object["spec"]["taints"].push_back(
      json::Value::object({{"key", kKey}, {"effect", "NoSchedule"}}));
  return {};
}

}  // namespace

AdmissionPlugin node_taint() { return {.name = "TaintNodesByCondition", .order = 35, .mutate = mutate}; }

}  // namespace coxswain::registry
