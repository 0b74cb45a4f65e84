// Refuses a resize that needs a feature which the kubelet of the pod does not declare, because that kubelet
// would ignore it.
#include <algorithm>

#include "libs/api/rules/node_features.h"
#include "libs/api/rules/pod_amounts.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/admission/resize_node.h"

namespace coxswain::registry {
namespace {

// `old` and `now` are containers or pod specs.
bool has_same_size(const json::Value& old, const json::Value& now) {
  return std::ranges::all_of(std::initializer_list<const char*>{"requests", "limits"}, [&](const char* list) {
    return api::amounts_of(old.find_path({"resources", list})) ==
           api::amounts_of(now.find_path({"resources", list}));
  });
}

std::vector<std::string> features_for_resize(const json::Value& old_spec, const json::Value& spec) {
  std::vector<std::string> needed;
  if (!has_same_size(old_spec, spec)) needed.emplace_back(api::kPodResizeFeature);
  const auto needs_nothing = [](const json::Value& old, const json::Value& now) {
    return old.get_string("restartPolicy") == "Always" || has_same_size(old, now);
  };
  if (!std::ranges::equal(json::list_at(old_spec, "initContainers"), json::list_at(spec, "initContainers"),
                          needs_nothing))
    needed.emplace_back(api::kInitContainerResizeFeature);
  return needed;
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (!is_resize_on_node(operation)) return {};
  const json::Value& spec = *operation.object.find("spec");
  std::vector<std::string> missing = features_for_resize(*operation.old->find("spec"), spec);
  if (missing.empty()) return {};
  const NodeOfPod node = find_node_of_pod(view, operation.object);
  if (node.object == nullptr) return node.not_found();
  for (const json::Value& declared : json::list_at_path(*node.object, {"status", "declaredFeatures"})) {
    if (declared.is_string()) std::erase(missing, declared.as_string());
  }
  if (missing.empty()) return {};
  return "pod update requires features " + join(missing, ", ") + " which are not available on node \"" +
         node.name + "\"";
}

}  // namespace

AdmissionPlugin declared_features() {
  return {.name = "NodeDeclaredFeatureValidator", .order = 89, .validate = refuse};
}

}  // namespace coxswain::registry
