// By default, a pod tolerates a node that is not ready or unreachable for five minutes.
#include <algorithm>

#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

json::Value toleration_of(const char* key) {
  return json::Value::object(
      {{"key", key}, {"operator", "Exists"}, {"effect", "NoExecute"}, {"tolerationSeconds", 300}});
}

bool tolerates(const json::Array& tolerations, const json::Value& wanted) {
  return std::any_of(tolerations.begin(), tolerations.end(), [&](const json::Value& toleration) {
    const std::string key = toleration.get_string("key");
    const std::string effect = toleration.get_string("effect");
    return (key.empty() || key == wanted.find("key")->as_string()) &&
           (effect == "NoExecute" || effect.empty());
  });
}

std::string add_tolerations(AdmissionView&, Operation& operation) {
  if (!operation.writes("", "pods")) return {};
  static const json::Array defaults = {toleration_of("node.kubernetes.io/not-ready"),
                                       toleration_of("node.kubernetes.io/unreachable")};
  json::Value& tolerations = operation.object["spec"]["tolerations"];
  if (!tolerations.is_array()) {
    tolerations = defaults;
    return {};
  }
  for (const json::Value& wanted : defaults) {
    if (!tolerates(tolerations.as_array(), wanted)) tolerations.push_back(wanted);
  }
  return {};
}

}  // namespace

AdmissionPlugin default_toleration_seconds() {
  return {.name = "DefaultTolerationSeconds", .order = 60, .mutate = add_tolerations};
}

}  // namespace coxswain::registry
