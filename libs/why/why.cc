#include "libs/why/why.h"

#include <algorithm>

#include "libs/common/base/text_map.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

struct Rule {
  std::string_view kind, resource;
  void (*check)(Inquiry&, const Value&);
};
// The resources come in the order in which a namespace is examined: what users create, and then what follows
// from it.
constexpr Rule kRules[] = {
    {"Deployment", "deployments.apps", check_deployment},
    {"StatefulSet", "statefulsets.apps", check_replicas},
    {"DaemonSet", "daemonsets.apps", check_replicas},
    {"CronJob", "cronjobs.batch", check_cron_job},
    {"Job", "jobs.batch", check_job},
    {"ReplicaSet", "replicasets.apps", check_replicas},
    {"ReplicationController", "replicationcontrollers", check_replicas},
    {"Pod", "pods", check_pod},
    {"PersistentVolumeClaim", "persistentvolumeclaims", check_claim},
    {"Service", "services", check_service},
    {"Ingress", "ingresses.networking.k8s.io", check_ingress},
    {"HorizontalPodAutoscaler", "horizontalpodautoscalers.autoscaling", check_autoscaler},
    {"PodDisruptionBudget", "poddisruptionbudgets.policy", check_budget},
    {"Node", "nodes", check_node},
    {"APIService", "apiservices.apiregistration.k8s.io", check_api_service},
    {"MutatingWebhookConfiguration", "mutatingwebhookconfigurations.admissionregistration.k8s.io",
     check_webhooks},
    {"ValidatingWebhookConfiguration", "validatingwebhookconfigurations.admissionregistration.k8s.io",
     check_webhooks},
    {"MutatingAdmissionPolicy", "mutatingadmissionpolicies.admissionregistration.k8s.io", check_policy},
    {"MutatingAdmissionPolicyBinding", "mutatingadmissionpolicybindings.admissionregistration.k8s.io",
     check_policy_binding},
    {"ValidatingAdmissionPolicy", "validatingadmissionpolicies.admissionregistration.k8s.io", check_policy},
    {"ValidatingAdmissionPolicyBinding", "validatingadmissionpolicybindings.admissionregistration.k8s.io",
     check_policy_binding},
    {"CustomResourceDefinition", "customresourcedefinitions.apiextensions.k8s.io", check_definition},
};

// Whether a workload controls the object. That workload decides whether the object matters: old Jobs do not.
bool belongs_to_workload(Inquiry& q, const std::string& ns, std::string_view owners) {
  const Item first{owners.substr(std::min<std::size_t>(1, owners.size()))};
  const std::string resource = workload_resource(first.string("kind"));
  const Value* owner =
      resource.empty() ? nullptr : q.get(resource, ns, std::string(first.string("name"))).object;
  return owner != nullptr && text(*owner, "metadata.uid") == first.string("uid");
}

const Rule* rule_of(const std::string& resource) {
  return std::ranges::find(kRules, resource, &Rule::resource);
}

// The resources of a namespace, or of the cluster if `ns` is empty. An answer may be cut short, so those
// come first whose faults affect all namespaces.
Strings resources_in_order(Inquiry& q, const std::string& ns) {
  Strings namespaced = q.source.namespaced_resources(), all;
  std::erase_if(namespaced, [](const auto& name) { return name.starts_with("events") || name == "secrets"; });
  std::ranges::sort(namespaced, {}, [](const std::string& resource) {
    return std::pair(rule_of(resource), std::string_view(resource));
  });
  if (!ns.empty()) return namespaced;
  for (const Rule& rule : kRules) {
    if (!std::ranges::contains(namespaced, rule.resource)) all.emplace_back(rule.resource);
  }
  all.push_back("namespaces");
  all.append_range(namespaced);
  return all;
}

void check_content(Inquiry& q, const std::string& ns) {
  Strings hidden;
  for (const std::string& resource : resources_in_order(q, ns)) {
    if (!q.may_list(resource, ns)) {
      if (rule_of(resource) != std::end(kRules)) hidden.push_back(resource);
      continue;
    }
    Items objects = q.list(resource, ns);
    TextViewMap<bool> by_owners;  // of one namespace; the list is sorted by namespace
    std::string home = ns;
    std::erase_if(objects, [&](const Item* object) {
      if (ns.empty() && object->string("metadata.namespace") != home) {
        home = object->string("metadata.namespace");
        by_owners = {};
      }
      const auto [known, is_new] = by_owners.try_emplace(object->owners());
      if (is_new) known->second = belongs_to_workload(q, home, known->first);
      return known->second && !object->is_deleted();
    });
    q.examine_all(objects);
  }
  if (!hidden.empty()) q.note("You may not list " + listed(hidden) + ", so they were not checked.");
  std::erase_if(q.findings, [](const Finding& finding) { return finding.level == Level::kNote; });
}

std::string state_of(const Value& object) {
  const std::string &kind = text(object, "kind"), &phase = text(object, "status.phase");
  if (!at(object, "metadata.deletionTimestamp").is_null()) return "it is being deleted";
  if (kind == "Pod" && phase == "Running")
    return "it runs on the node " + text(object, "spec.nodeName") +
           (is_true(object, "Ready") ? " and is ready" : ", but is not ready");
  return phase.empty() ? workload_state(object) : "its phase is " + phase;
}

}  // namespace

bool has_own_rule(std::string_view kind) {
  return std::ranges::any_of(kRules, [&](const auto& rule) { return rule.kind == kind; });
}

void apply_rules(Inquiry& q, const Value& object) {
  if (!at(object, "metadata.deletionTimestamp").is_null()) return check_deletion(q, object);
  const std::string& version = text(object, "apiVersion");
  const std::string group = has(version, "/") ? version.substr(0, version.find('/')) : "";
  // The answer about a namespace leaves out Secrets, so they are not among the rules.
  if (group.empty() && text(object, "kind") == "Secret") return check_secret(q, object);
  for (const auto& rule : kRules) {
    if (rule.kind == text(object, "kind") && between(rule.resource, ".", "/") == group)
      return rule.check(q, object);
  }
  check_conditions(q, object);
}

bool check_daemon(Inquiry& q, const Value& waiting, const std::string& daemon) {
  const Value* lease = q.get("leases.coordination.k8s.io", "kube-system", "kube-" + daemon).object;
  if (lease == nullptr) return false;
  const std::int64_t renewed = time_at(*lease, "spec.renewTime");
  if (q.now_ms - renewed < 60'000 && !text(*lease, "spec.holderIdentity").empty()) return false;
  q.add(Level::kCause, "DaemonDown", waiting, "No " + daemon + " is running.")
      .because("The Lease kube-system/kube-" + daemon + " was last renewed " + q.since(renewed) + " ago.")
      .step("Check the control plane.", command({"doctor"}));
  return true;
}

Value explain(const Value& object, Source& source, std::int64_t now_unix_ms) {
  Inquiry q(source, now_unix_ms);
  const bool is_namespace = text(object, "kind") == "Namespace" && text(object, "apiVersion") == "v1";
  if (is_namespace && at(object, "metadata.deletionTimestamp").is_null())
    return explain_namespace(name_of(object), source, now_unix_ms);
  q.examine(object);
  const bool is_silent = !has_own_rule(text(object, "kind")) && items(object, "status.conditions").empty();
  const std::string state = state_of(object);
  return q.answer(title_of(object),
                  state.empty() && is_silent ? "it exists, and reports no conditions" : state);
}

Value explain_namespace(const std::string& ns, Source& source, std::int64_t now_unix_ms) {
  Inquiry q(source, now_unix_ms);
  check_content(q, ns);
  const bool counts_pods = q.findings.empty() && q.may_list("pods", ns);
  return q.answer("Namespace " + ns,
                  counts_pods ? "it has " + counted(std::ssize(q.list("pods", ns)), "pod") : "");
}

Value explain_cluster(Source& source, std::int64_t now_unix_ms) {
  Inquiry q(source, now_unix_ms);
  check_content(q, "");
  return q.answer("The cluster", "");
}

}  // namespace coxswain::why
