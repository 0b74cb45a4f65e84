// In a namespace that enforces a Pod Security Standard, a pod may displace the pods of other namespaces only
// if a ResourceQuota covers that. Kubernetes calls this `limitedResources` (decision 0120).
#include <algorithm>

#include "libs/api/rules/quota_usage.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/pod_standards/controls.h"

namespace coxswain::registry {
namespace {

// No other PriorityClass can have a name with this prefix.
bool is_critical(const Operation& operation) {
  return operation.object.get_string_path({"spec", "priorityClassName"}).starts_with("system-");
}

// The scheduler keeps the selected pods away from this one, whether they agree or not. The other kinds of
// affinity restrict only the pod itself.
bool repels_other_namespaces(const Operation& operation) {
  const auto is_foreign = [&](const json::Value& ns) { return ns != json::Value(operation.ns); };
  return std::ranges::any_of(
      json::list_at_path(operation.object, {"spec", "affinity", "podAntiAffinity",
                                            "requiredDuringSchedulingIgnoredDuringExecution"}),
      [&](const json::Value& term) {
        return json::object_at(term, "namespaceSelector") != nullptr ||
               std::ranges::any_of(json::list_at(term, "namespaces"), is_foreign);
      });
}

struct LimitedScope {
  std::string_view name;
  bool (*is_needed)(const Operation&);
  std::string_view what;
};

constexpr LimitedScope kLimitedScopes[] = {
    {"PriorityClass", is_critical, "a critical PriorityClass"},
    {"CrossNamespacePodAffinity", repels_other_namespaces, "a required podAntiAffinity for other namespaces"},
};

// Without Pod Security, a pod can be root on its node, so this rule would protect nothing.
bool is_confined(AdmissionView& view, const Operation& operation) {
  const json::Value* ns = view.find("", "namespaces", "", operation.ns);
  return ns != nullptr && operation.ns != "kube-system" &&
         pod_standards::standards_of(*ns).enforce.level != pod_standards::Level::kPrivileged;
}

bool names_scope(const json::Value& quota, std::string_view scope) {
  return json::has_string(json::list_at_path(quota, {"spec", "scopes"}), scope) ||
         std::ranges::any_of(json::list_at_path(quota, {"spec", "scopeSelector", "matchExpressions"}),
                             [&](const json::Value& term) { return term.get_string("scopeName") == scope; });
}

bool has_quota(AdmissionView& view, const Operation& operation, std::string_view scope) {
  const api::QuotaKind pods("", "pods");
  return std::ranges::any_of(view.list("", "resourcequotas", operation.ns), [&](const auto& quota) {
    return names_scope(*quota, scope) && pods.in_scopes(*quota, operation.object);
  });
}

// The priority and the pod affinity of a pod cannot be changed.
std::string refuse(AdmissionView& view, const Operation& operation) {
  if (!operation.writes("", "pods") || operation.old != nullptr) return {};
  for (const LimitedScope& scope : kLimitedScopes) {
    if (!scope.is_needed(operation) || !is_confined(view, operation) ||
        has_quota(view, operation, scope.name))
      continue;
    const std::string name(scope.name);
    return "insufficient quota to match these scopes: " + name +
           ". This namespace enforces Pod Security, so " + std::string(scope.what) +
           " needs a ResourceQuota with that scope. Remove it from the pod, or ask an administrator to run: "
           "kubectl create quota NAME --namespace " +
           operation.ns + " --hard pods=COUNT --scopes " + name;
  }
  return {};
}

}  // namespace

AdmissionPlugin limited_scopes() { return {.name = "", .order = 140, .validate = refuse}; }

}  // namespace coxswain::registry
