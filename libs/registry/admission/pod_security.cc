// Pods must meet the Pod Security Standard that the labels of their namespace name. Objects with pod
// templates only get a warning: their pods are refused when a controller creates them.
#include <algorithm>
#include <map>

#include "libs/common/json/members.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/pod_standards/controls.h"

namespace coxswain::registry {
namespace {

using pod_standards::Standard;
using pod_standards::Standards;

// Kubernetes checks the same number of pods, and stops after one second.
constexpr AdmissionView::Most kMostExistingPods{.objects = 3000, .bytes = 16 << 20};

Standards standards_around(AdmissionView& view, const Operation& operation) {
  const json::Value* ns = view.find("", "namespaces", "", operation.ns);
  return ns == nullptr ? Standards() : pod_standards::standards_of(*ns);
}

// Describes how the pod violates the standard. Returns "" if the pod meets it.
std::string breach_of(const Standard& standard, const json::Value& pod) {
  const std::vector<pod_standards::Violation> found = pod_standards::violations(standard, pod);
  if (found.empty()) return {};
  return "PodSecurity \"" + name_of(standard) + "\": " + details_of(found);
}

void warn_of_breach(const Context& context, const Standard& standard, const json::Value& pod) {
  if (context.warnings == nullptr) return;
  if (const std::string breach = breach_of(standard, pod); !breach.empty())
    context.warnings->push_back("would violate " + breach);
}

void audit_breach(const Context& context, const Standard& standard, const json::Value& pod) {
  if (context.audit == nullptr || standard.level == pod_standards::Level::kPrivileged) return;
  if (const std::string breach = breach_of(standard, pod); !breach.empty())
    context.audit->annotate("pod-security.kubernetes.io/audit-violations", "would violate " + breach);
}

// A pod that is older than the namespace's label may still be updated, and lose its finalizers, as long as
// its images stay the same.
bool has_other_images(const json::Value& old, const json::Value& pod) {
  const auto same = [](const json::Value& a, const json::Value& b) {
    return a.get_string("image") == b.get_string("image");
  };
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"}) {
    if (!std::ranges::equal(json::list_at_path(old, {"spec", list}), json::list_at_path(pod, {"spec", list}),
                            same))
      return true;
  }
  return false;
}

std::string enforce_on_pod(AdmissionView& view, const Operation& operation) {
  if (operation.old != nullptr && !has_other_images(*operation.old, operation.object)) return {};
  const Standards standards = standards_around(view, operation);
  audit_breach(view.context, standards.audit, operation.object);
  if (const std::string breach = breach_of(standards.enforce, operation.object); !breach.empty())
    return "violates " + breach;
  if (standards.warn != standards.enforce) warn_of_breach(view.context, standards.warn, operation.object);
  return {};
}

const json::Value* written_pod_template(const Operation& operation) {
  const json::Value& object = operation.object;
  if (operation.writes("", "podtemplates")) return object.find("template");
  if (operation.writes("batch", "cronjobs"))
    return object.find_path({"spec", "jobTemplate", "spec", "template"});
  const bool has_one = operation.writes("apps", "deployments") || operation.writes("apps", "replicasets") ||
                       operation.writes("apps", "statefulsets") || operation.writes("apps", "daemonsets") ||
                       operation.writes("batch", "jobs") || operation.writes("", "replicationcontrollers");
  return has_one ? object.find_path({"spec", "template"}) : nullptr;
}

// This is how `kubectl label --dry-run=server` shows what a stricter standard would refuse.
void warn_of_existing_pods(AdmissionView& view, const Operation& operation) {
  const Standard before = pod_standards::standards_of(*operation.old).enforce;
  const Standard now = pod_standards::standards_of(operation.object).enforce;
  std::vector<std::string>* warnings = view.context.warnings;
  if (warnings == nullptr || now.level == pod_standards::Level::kPrivileged ||
      (now.minor == before.minor && now.level <= before.level))
    return;
  if (!view.is_on_worker()) return view.continue_on_worker();
  std::map<std::string, std::vector<std::string>> pods;  // pod names, grouped by violation
  std::size_t checked = 0;
  const std::size_t all =
      view.visit("", "pods", operation.name, kMostExistingPods, [&](const json::Value& pod) {
        ++checked;
        if (const auto found = pod_standards::violations(now, pod); !found.empty())
          pods[reasons_of(found)].push_back(pod.get_string_path({"metadata", "name"}));
      });
  if (checked < all)
    warnings->push_back("new PodSecurity enforce level only checked against the first " +
                        std::to_string(checked) + " of " + std::to_string(all) + " existing pods");
  if (pods.empty()) return;
  warnings->push_back("existing pods in namespace \"" + operation.name +
                      "\" violate the new PodSecurity enforce level \"" + name_of(now) + "\"");
  for (const auto& [reasons, names] : pods) {
    const std::size_t others = names.size() - 1;
    const std::string more =
        " (and " + std::to_string(others) + (others == 1 ? " other pod)" : " other pods)");
    warnings->push_back(names.front() + (others == 0 ? "" : more) + ": " + reasons);
  }
  std::sort(warnings->end() - static_cast<std::ptrdiff_t>(pods.size()), warnings->end());
}

std::string check_pod_security(AdmissionView& view, const Operation& operation) {
  if (operation.action == Action::kDelete) return {};
  if (operation.group.empty() && operation.resource == "pods")
    return operation.subresource == "status" ? "" : enforce_on_pod(view, operation);
  if (const json::Value* pod = written_pod_template(operation)) {
    const Standards standards = standards_around(view, operation);
    warn_of_breach(view.context, standards.warn, *pod);
    audit_breach(view.context, standards.audit, *pod);
  }
  if (operation.writes("", "namespaces") && operation.old != nullptr) warn_of_existing_pods(view, operation);
  return {};
}

}  // namespace

AdmissionPlugin pod_security() {
  return {.name = "PodSecurity", .order = 40, .validate = check_pod_security};
}

}  // namespace coxswain::registry
