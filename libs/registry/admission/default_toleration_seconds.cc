// By default, a pod tolerates a node that is not ready or unreachable for five minutes.
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

void add_toleration(json::Value& spec, const char* key) {
  json::Value& tolerations = spec["tolerations"];
  if (!tolerations.is_array()) tolerations = json::Value::array();
  for (const json::Value& toleration : tolerations.as_array()) {
    const std::string own = toleration.get_string("key");
    const std::string effect = toleration.get_string("effect");
    if ((own == key || own.empty()) && (effect == "NoExecute" || effect.empty())) return;
  }
  tolerations.push_back(json::Value::object(
      {{"key", key}, {"operator", "Exists"}, {"effect", "NoExecute"}, {"tolerationSeconds", 300}}));
}

std::string add_tolerations(Surroundings&, Operation& operation) {
  if (!operation.writes("", "pods")) return {};
  json::Value& spec = operation.object["spec"];
  add_toleration(spec, "node.kubernetes.io/not-ready");
  add_toleration(spec, "node.kubernetes.io/unreachable");
  return {};
}

}  // namespace

AdmissionPlugin default_toleration_seconds() {
  return {.name = "DefaultTolerationSeconds", .order = 60, .mutate = add_tolerations};
}

}  // namespace coxswain::registry
