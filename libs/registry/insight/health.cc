#include "libs/registry/insight/health.h"

#include "libs/api/meta/group_version.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"

namespace coxswain::registry::insight {
namespace {

using enum Level;
using json::member_or_null;
using json::Value;

// Returns null unless the condition has this status.
const Value* condition_with(const Value& object, std::string_view type, std::string_view status) {
  for (const Value& condition : json::list_at_path(object, {"status", "conditions"})) {
    if (condition.get_string("type") == type)
      return condition.get_string("status") == status ? &condition : nullptr;
  }
  return nullptr;
}

// `source` is a condition, a status or the state of a container.
Health explained_by(Level level, const Value& source, std::string_view fallback) {
  const std::string reason = source.get_string("reason");
  return {level, reason.empty() ? std::string(fallback) : reason, source.get_string("message")};
}

Health of_container(const Value& status) {
  const Value& state = member_or_null(status, "state");
  const std::string waiting = state.get_string_path({"waiting", "reason"});
  if (!waiting.empty() && waiting != "ContainerCreating" && waiting != "PodInitializing")
    return explained_by(kFailing, member_or_null(state, "waiting"), "");
  const Value& ended = member_or_null(state, "terminated");
  if (ended.get_int("exitCode") == 0) return {};
  return {
      kFailing, ended.get_string("reason", "Error"),
      "container " + status.get_string("name") + " exited with " + std::to_string(ended.get_int("exitCode"))};
}

Health of_pod(const Value& pod) {
  const Value& status = member_or_null(pod, "status");
  const std::string phase = status.get_string("phase");
  if (phase == "Succeeded") return {kHealthy, "Completed"};
  if (phase == "Failed" && !status.get_string("reason").empty()) return explained_by(kFailing, status, "");
  for (const char* list : {"initContainerStatuses", "containerStatuses"}) {
    for (const Value& container : json::list_at(status, list)) {
      if (Health health = of_container(container); health.level == kFailing) return health;
    }
  }
  if (phase == "Failed" || phase == "Unknown") return explained_by(kFailing, status, phase);
  if (const Value* unbound = condition_with(pod, "PodScheduled", "False"))
    return explained_by(unbound->get_string("reason") == "SchedulingGated" ? kProgressing : kFailing,
                        *unbound, "Unschedulable");
  if (phase != "Running") return {kProgressing, "Pending"};
  if (condition_with(pod, "Ready", "True") != nullptr) return {kHealthy, "Running"};
  const Value* unready = condition_with(pod, "Ready", "False");
  return {kProgressing, "NotReady", unready == nullptr ? "" : unready->get_string("message")};
}

Health of_workload(const Value& object, std::int64_t wanted, std::int64_t ready, bool is_updated) {
  const Value* failure = condition_with(object, "ReplicaFailure", "True");
  if (failure == nullptr) failure = condition_with(object, "Progressing", "False");
  if (failure != nullptr) return explained_by(kFailing, *failure, "Failed");
  const std::string count = std::to_string(ready) + " of " + std::to_string(wanted) + " pods are ready";
  if (ready < wanted) return {kProgressing, "NotReady", count};
  const bool is_seen = member_or_null(object, "status").get_int("observedGeneration") >=
                       member_or_null(object, "metadata").get_int("generation");
  if (!is_seen || !is_updated) return {kProgressing, "Updating", count};
  return wanted == 0 ? Health{kHealthy, "ScaledToZero"} : Health{kHealthy, "Ready", count};
}

Health of_replicas(const Value& object) {
  const Value &spec = member_or_null(object, "spec"), &status = member_or_null(object, "status");
  const std::string kind = object.get_string("kind");
  const std::int64_t wanted = spec.get_int("replicas", 1);
  // A StatefulSet may keep old pods on purpose.
  const Value& strategy = member_or_null(spec, "updateStrategy");
  const bool rolls =
      kind == "Deployment" || (kind == "StatefulSet" && strategy.get_string("type") != "OnDelete");
  const std::int64_t kept = member_or_null(strategy, "rollingUpdate").get_int("partition");
  const std::int64_t updated = status.get_int("updatedReplicas");
  // The old pods of a Deployment stay ready while its new ones do not start.
  const bool has_old_pods = kind == "Deployment" && status.get_int("replicas") > updated;
  return of_workload(object, wanted, status.get_int("readyReplicas"),
                     !rolls || (updated >= wanted - kept && !has_old_pods));
}

Health of_daemon_set(const Value& object) {
  const Value& status = member_or_null(object, "status");
  const std::int64_t wanted = status.get_int("desiredNumberScheduled");
  return of_workload(object, wanted, status.get_int("numberReady"),
                     status.get_int("updatedNumberScheduled") >= wanted ||
                         object.get_string_path({"spec", "updateStrategy", "type"}) == "OnDelete");
}

Health of_job(const Value& job) {
  if (const Value* failed = condition_with(job, "Failed", "True"))
    return explained_by(kFailing, *failed, "Failed");
  if (condition_with(job, "Complete", "True") != nullptr) return {kHealthy, "Complete"};
  return member_or_null(job, "spec").get_bool("suspend") ? Health{kHealthy, "Suspended"}
                                                         : Health{kProgressing, "Running"};
}

Health of_node(const Value& node) {
  for (const char* status : {"False", "Unknown"}) {
    if (const Value* ready = condition_with(node, "Ready", status))
      return {kFailing, "NotReady", ready->get_string("message")};
  }
  for (const char* type : {"MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable"}) {
    if (const Value* trouble = condition_with(node, type, "True"))
      return {kFailing, type, trouble->get_string("message")};
  }
  if (condition_with(node, "Ready", "True") == nullptr) return {kProgressing, "NotReady"};
  return {kHealthy, member_or_null(node, "spec").get_bool("unschedulable") ? "Cordoned" : "Ready"};
}

Health of_phase(const Value& object) {
  const Value& status = member_or_null(object, "status");
  const std::string phase = status.get_string("phase", "Pending");
  const Level level = phase == "Lost" || phase == "Failed" ? kFailing
                      : phase == "Pending"                 ? kProgressing
                                                           : kHealthy;
  return {level, phase, status.get_string("message")};
}

Health of_service(const Value& service) {
  if (service.get_string_path({"spec", "type"}) != "LoadBalancer") return {};
  if (!json::list_at_path(service, {"status", "loadBalancer", "ingress"}).empty()) return {kHealthy, "Ready"};
  return {kProgressing, "Pending", "the load balancer has no address yet"};
}

Health of_autoscaler(const Value& object) {
  for (const char* type : {"AbleToScale", "ScalingActive"}) {
    const Value* stopped = condition_with(object, type, "False");
    if (stopped != nullptr && stopped->get_string("reason") != "ScalingDisabled")
      return explained_by(kFailing, *stopped, type);
  }
  return condition_with(object, "ScalingActive", "True") != nullptr ? Health{kHealthy, "Active"} : Health{};
}

Health of_conditions(const Value& object) {
  for (const char* type : {"Failed", "Degraded", "Stalled"}) {
    if (const Value* bad = condition_with(object, type, "True")) return explained_by(kFailing, *bad, type);
  }
  for (const char* type : {"Ready", "Available", "Established"}) {
    if (condition_with(object, type, "True") != nullptr) return {kHealthy, type};
    if (const Value* bad = condition_with(object, type, "False"))
      return explained_by(kFailing, *bad, std::string("Not") + type);
    if (const Value* open = condition_with(object, type, "Unknown"))
      return explained_by(kProgressing, *open, std::string("Not") + type);
  }
  return {};
}

struct HealthRule {
  std::string_view group, kind;
  Health (*judge)(const Value&);
};

constexpr HealthRule kHealthRules[] = {{"", "Pod", of_pod},
                                       {"", "Node", of_node},
                                       {"", "Namespace", of_phase},
                                       {"", "PersistentVolume", of_phase},
                                       {"", "PersistentVolumeClaim", of_phase},
                                       {"", "ReplicationController", of_replicas},
                                       {"", "Service", of_service},
                                       {"apps", "DaemonSet", of_daemon_set},
                                       {"apps", "Deployment", of_replicas},
                                       {"apps", "ReplicaSet", of_replicas},
                                       {"apps", "StatefulSet", of_replicas},
                                       {"autoscaling", "HorizontalPodAutoscaler", of_autoscaler},
                                       {"batch", "Job", of_job}};

}  // namespace

Health health_of(const Value& object) {
  if (object.find_path({"metadata", "deletionTimestamp"}) != nullptr) return {kProgressing, "Terminating"};
  const std::string kind = object.get_string("kind"), version = object.get_string("apiVersion");
  for (const auto& rule : kHealthRules) {
    if (rule.kind == kind && rule.group == api::split_api_version(version).group) return rule.judge(object);
  }
  return of_conditions(object);
}

Value describe_health(const Health& health) {
  Value out = Value::object({{"level", name_of_level(health.level)}});
  if (!health.reason.empty()) out.set("reason", utf8_start(health.reason, 64));
  if (!health.message.empty()) out.set("message", utf8_start(health.message, 300));
  return out;
}

Value LevelCounts::to_json() const {
  Value out;
  for (std::size_t i = 0; i < counts.size(); ++i) out.set(kLevelNames[i], counts[i]);
  return out;
}

}  // namespace coxswain::registry::insight
