// Judges the objects of a cluster, one at a time. Pure.
#include <algorithm>

#include "cli/doctor/cluster.h"
#include "libs/api/meta/human_duration.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::doctor {
namespace {

using json::Value;

// Controllers get this much time before an object counts as stuck. Images and volumes may take longer.
constexpr std::int64_t kSettleMs = 60'000, kSlowMs = 5 * 60'000;

std::string meta(const Value& object, std::string_view field) {
  return object.get_string_path({"metadata", field});
}
std::string key_text(const Value& object) {
  return client::object_key(meta(object, "namespace"), meta(object, "name"));
}
std::int64_t age_ms(const Value& object, const ClusterFacts& facts) {
  return ms_since(meta(object, "creationTimestamp"), facts);
}

// "web -n shop", for a command.
std::string arguments_for(const Value& object) {
  const std::string ns = meta(object, "namespace");
  return plain_name(meta(object, "name")) + (ns.empty() ? "" : " -n " + plain_name(ns));
}

std::string describe_command(const std::string& kind, const Value& object) {
  return "`coxctl describe " + kind + " " + arguments_for(object) + "`";
}

// Returns null if the object has no such condition.
Value condition_of(const Value& object, std::string_view type) {
  for (const Value& condition : json::list_at_path(object, {"status", "conditions"}))
    if (condition.get_string("type") == type) return condition;
  return {};
}

// "v1.36.0+k3s1" gives "v1.36".
std::string release_of(const std::string& version) {
  return version.substr(0, version.find('.', version.find('.') + 1));
}

void check_node(const Value& node, const ClusterFacts& facts, Findings& out) {
  const std::string name = meta(node, "name"), on_node = "Run `sudo coxctl doctor --machine` on the node.";
  const Value ready = condition_of(node, "Ready");
  if (ready.get_string("status") != "True") {
    // The other conditions of such a node are out of date.
    const Finding down{"Nodes are not ready.",
                       "They get no new pods, and their pods are evicted after some minutes.",
                       "Check that the machine is on. " + on_node, name, ready.get_string("message")};
    return age_ms(node, facts) < kSettleMs ? out.warning(down) : out.problem(down);
  }
  for (const std::string type : {"DiskPressure", "MemoryPressure", "PIDPressure", "NetworkUnavailable"}) {
    const Value condition = condition_of(node, type);
    if (condition.get_string("status") == "True")
      out.problem({"Nodes have the condition " + type + ".",
                   "They get no new pods, and may evict their pods.", on_node, name,
                   condition.get_string("message")});
  }
  if (const Value* spec = node.find("spec"); spec != nullptr && spec->get_bool("unschedulable"))
    out.warning({"Nodes are cordoned.", "They get no new pods.",
                 "When their maintenance is over, run `kubectl uncordon " + arguments_for(node) + "`.",
                 name});
  const std::string own = plain_name(
                        release_of(node.get_string_path({"status", "nodeInfo", "kubeletVersion"}))),
                    server = release_of(facts.version);
  if (!own.empty() && !server.empty() && own != server)
    out.warning({"Nodes run Kubernetes " + own + ", but the api-server runs " + server + ".",
                 "Features of the newer version may not work on them.",
                 "Install the same release on all machines.", name});
}

void without_nodes(Findings& out) {
  out.warning({"The cluster has no nodes.", "No pod can run.",
               "Run `coxctl node token`, and then the printed command on a machine."});
}

void check_api_service(const Value& service, const ClusterFacts&, Findings& out) {
  const Value available = condition_of(service, "Available");
  // An APIService of a built-in group is ignored, so it blocks nothing.
  if (available.get_string("status") != "False" || available.get_string("reason") == "BuiltInGroup") return;
  const std::string backend = client::object_key(service.get_string_path({"spec", "service", "namespace"}),
                                                 service.get_string_path({"spec", "service", "name"}));
  out.problem({"The APIService " + plain_name(meta(service, "name")) + " is not available.",
               "Requests for its kinds fail, and deleted namespaces may stay in Terminating.",
               "Repair the pods of the Service " + plain_name(backend) +
                   ". If you have removed them on purpose, run `coxctl delete apiservice " +
                   arguments_for(service) + "`.",
               "", available.get_string("message")});
}

// Reports a webhook that is down. `finding.what` names its owner, and `key` is its key in `failed_webhooks`.
// Only the server's own calls show whether a URL and its certificate work: this machine may be in another
// network.
void check_webhook(const Value& webhook, const std::string& key, const ClusterFacts& facts, Finding finding,
                   Findings& out) {
  if (webhook.get_string("failurePolicy") == "Ignore") return;
  const auto service = facts.services.find(required_service(webhook));
  const ServiceState state = service == facts.services.end() ? ServiceState::kUnknown : service->second;
  if (state == ServiceState::kMissing || state == ServiceState::kNoEndpoints) {
    finding.what +=
        " needs the Service " + plain_name(service->first) +
        (state == ServiceState::kMissing ? ", which does not exist." : ", which has no ready endpoints.");
    finding.next = "Repair that Service. " + finding.next;
    return out.problem(std::move(finding));
  }
  const auto failed = facts.failed_webhooks.find(key);
  if (failed == facts.failed_webhooks.end()) return;
  finding.what += " has a webhook whose last call has failed.";
  finding.message = "the call was " + api::human_duration(failed->second * 1000) + " ago";
  finding.next =
      "Look for \"a webhook call failed\" in the api-server's log, repair the cause, "
      "and repeat the request. " +
      finding.next;
  // A webhook that is seldom called may have been repaired since.
  failed->second * 1000 < kSlowMs ? out.problem(std::move(finding)) : out.warning(std::move(finding));
}

// `type` is "Mutating" or "Validating".
void check_webhooks(const std::string& type, const Value& configuration, const ClusterFacts& facts,
                    Findings& out) {
  const std::string name = meta(configuration, "name"), kind = type + "WebhookConfiguration";
  for (const Value& webhook : json::list_at(configuration, "webhooks")) {
    // Findings with the same text share one command, so the text names the configuration.
    check_webhook(webhook, to_lower(type) + "/" + name + "/" + webhook.get_string("name"), facts,
                  {"The " + kind + " " + plain_name(name),
                   "The api-server refuses all requests that these webhooks match.",
                   "Until then, you can set failurePolicy to Ignore: `kubectl edit " + to_lower(kind) + " " +
                       arguments_for(configuration) + "`.",
                   webhook.get_string("name")},
                  out);
  }
}

void check_mutating(const Value& configuration, const ClusterFacts& facts, Findings& out) {
  check_webhooks("Mutating", configuration, facts, out);
}

void check_validating(const Value& configuration, const ClusterFacts& facts, Findings& out) {
  check_webhooks("Validating", configuration, facts, out);
}

void check_definition(const Value& definition, const ClusterFacts& facts, Findings& out) {
  const Value* webhook = conversion_webhook(definition);
  if (webhook == nullptr) return;
  check_webhook(
      *webhook, "conversion/" + meta(definition, "name"), facts,
      {"The CustomResourceDefinition " + plain_name(meta(definition, "name")),
       "Requests that need another version of a stored object fail, and so can deletions of namespaces.",
       "Until then, request the stored version: `coxctl get crd " + arguments_for(definition) +
           " -o jsonpath={.status.storedVersions}`."},
      out);
}

void check_policy(const std::string& kind, const Value& policy, const ClusterFacts& facts, Findings& out) {
  const Value* params = policy.find_path({"spec", "paramKind"});
  const auto binding = facts.policy_bindings.find(kind + "/" + meta(policy, "name"));
  if (params == nullptr || binding == facts.policy_bindings.end() || !facts.kinds) return;
  const std::string wanted = params->get_string("apiVersion") + "/" + params->get_string("kind");
  if (facts.kinds->contains(wanted)) return;
  const std::string what = "The " + kind + " " + plain_name(meta(policy, "name")) +
                           " needs parameters of the kind " + plain_name(wanted) + ", which is not served.",
                    repair = "Install the definition of that kind, or correct spec.paramKind.";
  if (policy.get_string_path({"spec", "failurePolicy"}) == "Ignore")
    return out.warning({what, "Requests pass without this policy.", repair});
  out.problem({what, "The api-server refuses all requests that this policy matches.",
               repair + " If the policy prevents that, save its bindings and delete them: `coxctl delete " +
                   to_lower(kind) + "binding " + plain_name(binding->second) + "`."});
}

void check_mutating_policy(const Value& policy, const ClusterFacts& facts, Findings& out) {
  check_policy("MutatingAdmissionPolicy", policy, facts, out);
}

void check_validating_policy(const Value& policy, const ClusterFacts& facts, Findings& out) {
  check_policy("ValidatingAdmissionPolicy", policy, facts, out);
}

// "Pods of the Deployment shop/web": the beginning of a finding, which groups the pods by their owner.
std::string pods_like(const Value& pod) {
  for (const Value& owner : json::list_at_path(pod, {"metadata", "ownerReferences"})) {
    if (!owner.get_bool("controller")) continue;
    std::string kind = owner.get_string("kind"), name = owner.get_string("name");
    const std::string suffix = "-" + pod.get_string_path({"metadata", "labels", "pod-template-hash"});
    if (kind == "ReplicaSet" && name.ends_with(suffix)) {
      kind = "Deployment";
      name.resize(name.size() - suffix.size());
    }
    return "Pods of the " + plain_name(kind) + " " + meta(pod, "namespace") + "/" + plain_name(name);
  }
  return "Pods in the namespace " + meta(pod, "namespace");
}

constexpr const char* kPodEffect = "These pods do not do their work.";

// Returns true if it has found a problem.
bool check_container(const Value& pod, const Value& container, Findings& out) {
  const std::string reason = container.get_string_path({"state", "waiting", "reason"});
  const std::string message = container.get_string_path({"state", "waiting", "message"});
  const auto report = [&](const std::string& what, const std::string& next, const std::string& said) {
    out.problem({pods_like(pod) + what, kPodEffect, next, meta(pod, "name"), said});
    return true;
  };
  // Between two back-offs, a crashing container is briefly in the state `terminated`.
  const Value* ended = container.find_path({"state", "terminated"});
  if (reason == "CrashLoopBackOff" ||
      (ended != nullptr && ended->get_int("exitCode") != 0 && container.get_int("restartCount") > 0)) {
    const Value* last = ended != nullptr ? ended : container.find_path({"lastState", "terminated"});
    const std::string name = plain_name(container.get_string("name"));
    if (last != nullptr && last->get_string("reason") == "OOMKilled")
      return report(" keep running out of memory.",
                    "Raise resources.limits.memory of the container " + name + ".", "");
    return report(" keep crashing.",
                  "Run `coxctl logs " + arguments_for(pod) + " -c " + name +
                      (ended != nullptr ? "`." : " --previous`."),
                  last == nullptr
                      ? message
                      : "the container " + name + " has exited with code " +
                            std::to_string(last->get_int("exitCode")) + " " + last->get_string("message"));
  }
  if (reason.contains("Image"))
    return report(" cannot pull the image " + plain_name(container.get_string("image")) + ".",
                  "Check the name of the image and the pod's imagePullSecrets. " +
                      describe_command("pod", pod) + " shows the answer of the registry.",
                  message);
  if (reason.ends_with("Error"))
    return report(" cannot start a container (" + plain_name(reason) + ").",
                  "Correct what the message names. " + describe_command("pod", pod) + " shows more.",
                  message);
  return false;
}

void check_unscheduled(const Value& pod, const ClusterFacts& facts, Findings& out) {
  const Value scheduled = condition_of(pod, "PodScheduled");
  if (!json::list_at_path(pod, {"spec", "schedulingGates"}).empty()) return;
  if (scheduled.get_string("status") == "False") {
    const Finding unfit{pods_like(pod) + " fit on no node.", kPodEffect,
                        "Add or free a node, or change what the pod asks for. " +
                            describe_command("pod", pod) + " shows its needs.",
                        meta(pod, "name"), scheduled.get_string("message")};
    age_ms(pod, facts) < kSettleMs ? out.warning(unfit) : out.problem(unfit);
  } else if (age_ms(pod, facts) > kSettleMs) {
    out.problem({"The scheduler \"" + plain_name(pod.get_string_path({"spec", "schedulerName"})) +
                     "\" has not looked at new pods.",
                 "They stay Pending.", "Start that scheduler, or correct spec.schedulerName of the pods.",
                 key_text(pod)});
  }
}

void check_pod(const Value& pod, const ClusterFacts& facts, Findings& out) {
  const std::string phase = pod.get_string_path({"status", "phase"});
  if (phase == "Succeeded" || phase == "Failed" || !meta(pod, "deletionTimestamp").empty()) return;
  if (pod.get_string_path({"spec", "nodeName"}).empty()) return check_unscheduled(pod, facts, out);
  bool is_working = false;  // an init container may rightly run for a long time
  for (const char* list : {"initContainerStatuses", "containerStatuses"}) {
    for (const Value& container : json::list_at_path(pod, {"status", list})) {
      if (check_container(pod, container, out)) return;
      is_working = is_working || container.find_path({"state", "running"}) != nullptr;
    }
  }
  const Value ready = condition_of(pod, "Ready");
  const std::string since = ready.get_string("lastTransitionTime", meta(pod, "creationTimestamp"));
  if (ready.get_string("status") == "True" || ms_since(since, facts) < kSlowMs) return;
  const Finding late{
      pods_like(pod) + (is_working ? " run, but are not ready." : " have a node, but do not start."),
      "Services send no traffic to them.", "Read the events in " + describe_command("pod", pod) + ".",
      meta(pod, "name"), ready.get_string("message")};
  is_working ? out.warning(late) : out.problem(late);
}

void check_claim(const Value& claim, const ClusterFacts& facts, Findings& out) {
  const std::string phase = claim.get_string_path({"status", "phase"}),
                    effect = "Pods that use them cannot start.";
  const std::string events = "Read the events in " + describe_command("pvc", claim) + ".";
  if (phase == "Lost")
    out.problem({"PersistentVolumeClaims have lost their volumes.", effect, events, key_text(claim)});
  if (phase != "Pending") return;
  const std::string name = claim.get_string_path({"spec", "storageClassName"});
  // A claim of such a class rightly waits until its first pod gets a node.
  bool may_wait = !name.empty();
  if (may_wait && facts.binding_modes) {
    const auto mode = facts.binding_modes->find(name);
    if (mode == facts.binding_modes->end())
      return out.problem(
          {"PersistentVolumeClaims wait for the StorageClass " + plain_name(name) + ", which does not exist.",
           effect, "Create the claims again with a class that `coxctl get storageclasses` shows.",
           key_text(claim)});
    may_wait = mode->second == "WaitForFirstConsumer";
  }
  if (may_wait &&
      claim.find_path({"metadata", "annotations", "volume.kubernetes.io/selected-node"}) == nullptr)
    return;
  if (age_ms(claim, facts) > kSettleMs)
    out.problem({"PersistentVolumeClaims get no volume.", effect, events, key_text(claim)});
}

void check_signing_request(const Value& request, const ClusterFacts& facts, Findings& out) {
  if (age_ms(request, facts) < kSettleMs || !request.get_string_path({"status", "certificate"}).empty() ||
      !condition_of(request, "Denied").is_null() || !condition_of(request, "Failed").is_null())
    return;
  const std::string effect = "The nodes or users that have sent them get no certificate.";
  // A pending request is deleted after a day. Its sender can then use the name for another subject, between
  // the administrator's two commands.
  constexpr std::int64_t kNearlyExpiredMs = 23 * 3'600'000;
  const bool is_pending = condition_of(request, "Approved").is_null();
  if (is_pending && age_ms(request, facts) > kNearlyExpiredMs)
    out.warning({"CertificateSigningRequests have waited for approval for about a day, and expire.", effect,
                 "Do not approve them, because their senders can soon replace them. Ask for new requests.",
                 meta(request, "name")});
  else if (is_pending)
    out.warning({"CertificateSigningRequests wait for approval.", effect,
                 "Read the subject in `kubectl describe csr " + arguments_for(request) +
                     "`. If the sender may have that identity, run `kubectl certificate approve " +
                     arguments_for(request) + "`.",
                 meta(request, "name")});
  else
    out.warning({"The signer " + plain_name(request.get_string_path({"spec", "signerName"})) +
                     " does not sign approved requests.",
                 effect,
                 "Start that signer. The controller-manager signs only with --cluster-signing-key-file.",
                 meta(request, "name")});
}

// Causes come before their effects.
constexpr ObjectCheck kObjectChecks[] = {
    {"nodes", {"", "v1", "Node", "nodes", false}, check_node, without_nodes},
    {"api-services", {"apiregistration.k8s.io", "v1", "APIService", "apiservices", false}, check_api_service},
    {"webhooks",
     {"admissionregistration.k8s.io", "v1", "MutatingWebhookConfiguration", "mutatingwebhookconfigurations",
      false},
     check_mutating},
    {"webhooks",
     {"admissionregistration.k8s.io", "v1", "ValidatingWebhookConfiguration",
      "validatingwebhookconfigurations", false},
     check_validating},
    {"conversions",
     {"apiextensions.k8s.io", "v1", "CustomResourceDefinition", "customresourcedefinitions", false},
     check_definition,
     nullptr,
     20},  // one definition can have a megabyte
    {"policies",
     {"admissionregistration.k8s.io", "v1", "MutatingAdmissionPolicy", "mutatingadmissionpolicies", false},
     check_mutating_policy},
    {"policies",
     {"admissionregistration.k8s.io", "v1", "ValidatingAdmissionPolicy", "validatingadmissionpolicies",
      false},
     check_validating_policy},
    {"signing-requests",
     {"certificates.k8s.io", "v1", "CertificateSigningRequest", "certificatesigningrequests", false},
     check_signing_request},
    {"claims", {"", "v1", "PersistentVolumeClaim", "persistentvolumeclaims"}, check_claim},
    {"deletions",
     {"", "v1", "Namespace", "namespaces", false},
     nullptr},  // check_deletion() needs their status
    {"pods", {"", "v1", "Pod", "pods"}, check_pod},
};

}  // namespace

std::span<const ObjectCheck> object_checks() { return kObjectChecks; }

void check_deletion(const Value& object, const client::ResourceInfo& kind, const ClusterFacts& facts,
                    Findings& out) {
  // The timestamp already includes the grace period.
  if (ms_since(meta(object, "deletionTimestamp"), facts) < kSlowMs) return;
  out.begin("deletions");
  const std::string plural =
      api::GroupResource{std::string(kind.group), std::string(kind.plural)}.qualified();
  const std::string stuck = "Deleted " + plural + " are stuck in Terminating";
  const std::string effect = "Their names cannot be used again, and their namespaces cannot be deleted.";
  const json::Array& finalizers = json::list_at_path(object, {"metadata", "finalizers"});
  if (!finalizers.empty() && finalizers[0].is_string()) {
    const std::string& finalizer = finalizers[0].as_string();
    const bool is_protection = finalizer.ends_with("-protection") || finalizer == "foregroundDeletion";
    out.problem({stuck + " because of the finalizer " + plain_name(finalizer) + ".", effect,
                 is_protection ? "Delete the objects that still use them or belong to them. See " +
                                     describe_command(plain_name(plural), object) + "."
                               : "Start the controller of that finalizer. If it is gone for good, remove the "
                                 "finalizer, which skips its clean-up: `kubectl edit " +
                                     plain_name(plural) + " " + arguments_for(object) + "`.",
                 key_text(object)});
  } else if (plural == "namespaces") {
    std::vector<std::string> reasons;
    for (const Value& condition : json::list_at_path(object, {"status", "conditions"}))
      if (condition.get_string("status") == "True") reasons.push_back(condition.get_string("message"));
    out.problem(
        {"The namespace " + meta(object, "name") + " is stuck in Terminating.",
         "Its name cannot be used again.",
         "Solve the findings about APIServices, the controller-manager and the objects in this namespace.",
         "", join(reasons, "; ")});
  } else if (plural == "pods") {
    out.problem({stuck + " on the node " + plain_name(object.get_string_path({"spec", "nodeName"})) + ".",
                 effect, "Repair the kubelet of that node. If the machine is gone for good, delete its Node.",
                 key_text(object)});
  }
}

std::string required_service(const Value& webhook) {
  const Value* service = webhook.find_path({"clientConfig", "service"});
  if (service == nullptr || webhook.get_string("failurePolicy") == "Ignore") return "";
  return client::object_key(service->get_string("namespace"), service->get_string("name"));
}

const Value* conversion_webhook(const Value& definition) {
  if (json::list_at_path(definition, {"spec", "versions"}).size() < 2) return nullptr;
  return definition.find_path({"spec", "conversion", "webhook"});
}

std::map<std::string, std::int64_t> failed_webhooks(const std::string& metrics) {
  std::map<std::string, std::int64_t> failed;
  for (const std::string& line : split(metrics, '\n')) {
    if (!line.starts_with("webhook_seconds_since_failure{")) continue;
    const std::vector<std::string> parts = split(line, '"');
    const std::optional<std::int64_t> seconds = parse_int64(line.substr(line.rfind(' ') + 1));
    if (parts.size() == 3 && seconds) failed[parts[1]] = std::clamp<std::int64_t>(*seconds, 0, INT32_MAX);
  }
  return failed;
}

}  // namespace coxswain::cli::doctor
