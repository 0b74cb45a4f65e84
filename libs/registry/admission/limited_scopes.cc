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

// Without Pod Security, a pod can be root on its node, so this rule would protect nothing.
bool is_confined(AdmissionView& view, const Operation& operation) {
  const json::Value* ns = view.find("", "namespaces", "", operation.ns);
  return ns != nullptr && operation.ns != "kube-system" &&
         pod_standards::standards_of(*ns).enforce.level != pod_standards::Level::kPrivileged;
}

// `value` is "" for a scope without values. Otherwise the quota must name it: a quota for all classes is
// meant as a limit, and not as a permission.
bool names_scope(const json::Value& quota, std::string_view scope, std::string_view value) {
  const auto names_it = [&](const json::Value& term) {
    return term.get_string("scopeName") == scope &&
           (value.empty() || json::has_string(json::list_at(term, "values"), value));
  };
  return (value.empty() && json::has_string(json::list_at_path(quota, {"spec", "scopes"}), scope)) ||
         std::ranges::any_of(json::list_at_path(quota, {"spec", "scopeSelector", "matchExpressions"}),
                             names_it);
}

bool lacks_quota(AdmissionView& view, const Operation& operation, std::string_view scope,
                 std::string_view value = {}) {
  const api::QuotaKind pods("", "pods");
  return is_confined(view, operation) &&
         std::ranges::none_of(view.list("", "resourcequotas", operation.ns), [&](const auto& quota) {
           return names_scope(*quota, scope, value) && pods.in_scopes(*quota, operation.object);
         });
}

std::string needs_quota(const std::string& what, const std::string& term) {
  return "insufficient quota to match these scopes: this namespace enforces Pod Security, so " + what +
         " needs a ResourceQuota. Remove it from the pod, or ask an administrator for a quota with this in "
         "spec.scopeSelector.matchExpressions: {" +
         term + "}";
}

// The priority and the pod affinity of a pod cannot be changed.
std::string refuse(AdmissionView& view, const Operation& operation) {
  if (!operation.writes("", "pods") || operation.old != nullptr) return {};
  // Only the critical classes can have a name with this prefix.
  const std::string priority = operation.object.get_string_path({"spec", "priorityClassName"});
  if (priority.starts_with("system-") && lacks_quota(view, operation, "PriorityClass", priority))
    return needs_quota("a critical PriorityClass",
                       "scopeName: PriorityClass, operator: In, values: [" + priority + "]");
  if (repels_other_namespaces(operation) && lacks_quota(view, operation, "CrossNamespacePodAffinity"))
    return needs_quota("a required podAntiAffinity for other namespaces",
                       "scopeName: CrossNamespacePodAffinity, operator: Exists");
  return {};
}

}  // namespace

AdmissionPlugin limited_scopes() { return {.name = "", .order = 140, .validate = refuse}; }

}  // namespace coxswain::registry
