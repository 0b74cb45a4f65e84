// Refuses a resize that needs a feature which the kubelet of the pod does not declare, because that kubelet
// would ignore it.
#include <algorithm>

#include "libs/api/rules/node_features.h"
#include "libs/api/rules/pod_amounts.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/plugin.h"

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
  if (!operation.group.empty() || operation.resource != "pods" || operation.subresource != "resize" ||
      operation.old == nullptr) {
    return {};
  }
  const json::Value& spec = *operation.object.find("spec");
  const std::string name = spec.get_string("nodeName");
  std::vector<std::string> missing = features_for_resize(*operation.old->find("spec"), spec);
  if (name.empty() || missing.empty()) return {};
  const json::Value* node = view.find("", "nodes", "", name);
  if (node == nullptr) return "node \"" + name + "\" not found";
  for (const json::Value& declared : json::list_at_path(*node, {"status", "declaredFeatures"})) {
    if (declared.is_string()) std::erase(missing, declared.as_string());
  }
  if (missing.empty()) return {};
  return "pod update requires features " + join(missing, ", ") + " which are not available on node \"" +
         name + "\"";
}

}  // namespace

AdmissionPlugin declared_features() {
  return {.name = "NodeDeclaredFeatureValidator", .order = 89, .validate = refuse};
}

}  // namespace coxswain::registry
