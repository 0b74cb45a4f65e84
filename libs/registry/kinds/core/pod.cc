// Pods.
#include <algorithm>
#include <map>
#include <set>

#include "libs/api/meta/human_duration.h"
#include "libs/api/rules/mirror_pod.h"
#include "libs/api/rules/pod_amounts.h"
#include "libs/api/rules/qos.h"
#include "libs/api/rules/sidecar.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/kinds/core/pod_app_armor.h"
#include "libs/registry/kinds/core/pod_label_keys.h"
#include "libs/registry/kinds/core/pod_update_rules.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/validation/pod_annotations.h"
#include "libs/registry/validation/pod_resources.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

// A missing request defaults to the limit.
void default_requests(json::Value& container) {
  const json::Value* limits = container.find_path({"resources", "limits"});
  if (limits == nullptr || !limits->is_object()) return;
  json::Value requests = json::Value::object();
  if (json::Value* asked = container.find_path({"resources", "requests"});
      asked != nullptr && asked->is_object())
    requests = std::move(*asked);
  requests.as_object().reserve(std::max(requests.as_object().size(), limits->as_object().size()));
  for (const json::Member& limit : limits->as_object()) {
    if (requests.find(limit.first) == nullptr) requests.as_object().append(limit.first, limit.second);
  }
  container["resources"].set("requests", std::move(requests));
}

// The number of pod-level "requests" or "limits".
std::size_t count_of(const json::Value& spec, const char* list) {
  const json::Value* amounts = spec.find_path({"resources", list});
  return amounts != nullptr && amounts->is_object() ? amounts->as_object().size() : 0;
}

// Huge pages cannot be overcommitted, so a pod with resources of its own gets the limits of its containers.
void default_pod_pages(json::Value& spec) {
  for (const auto& [name, amount] : api::container_amounts(spec, "limits")) {
    if (name.starts_with("hugepages-") && spec.find_path({"resources", "requests", name}) == nullptr &&
        spec.find_path({"resources", "limits", name}) == nullptr &&
        count_of(spec, "limits") <= kMostPodResources)
      spec["resources"]["limits"].set(name, amount.to_string());
  }
}

// With pod-level limits, the pod-level requests default to the containers' requests, or else to the limits.
void default_pod_resources(json::Value& spec) {
  const std::size_t requests = count_of(spec, "requests"), limits = count_of(spec, "limits");
  if (requests + limits == 0) return;
  if (std::max(requests, limits) > kMostPodResources) return;  // the validation refuses this pod
  default_pod_pages(spec);
  if (count_of(spec, "limits") == 0) return;
  const api::Amounts sum = api::container_amounts(spec, "requests");
  for (const char* name : {"cpu", "memory"}) {
    const auto found = sum.find(name);
    if (found != sum.end() && spec.find_path({"resources", "requests", name}) == nullptr)
      spec["resources"]["requests"].set(name, found->second.to_string());
  }
  default_requests(spec);
}

// In the host's network a container port is a host port.
void default_host_ports(json::Value& container) {
  json::Value* ports = container.find("ports");
  if (ports == nullptr || !ports->is_array()) return;
  for (json::Value& port : ports->as_array()) {
    if (port.is_object() && port.get_int("hostPort") == 0)
      port.set("hostPort", port.get_int("containerPort"));
  }
}

// podIP and podIPs[0] are two names for one value. If they differ, podIP wins, as in Kubernetes.
void default_pod_ips(json::Value& status) {
  const std::string ip = status.get_string("podIP");
  const json::Array& all = list_at(status, "podIPs");
  const std::string first = all.empty() ? "" : all[0].get_string("ip");
  if (ip == first) return;
  if (ip.empty())
    status.set("podIP", first);
  else
    status.set("podIPs", json::Value::array({json::Value::object({{"ip", ip}})}));
}

void default_object(json::Value& object) {
  if (json::Value* status = object.find("status")) default_pod_ips(*status);
  json::Value* spec = object.find("spec");
  // Treat a missing spec as `{}`, so that only fields without a default are reported as missing.
  if (spec == nullptr || spec->is_null()) {
    object.set("spec", json::Value::object());
    spec = object.find("spec");
  }
  if (!spec->is_object()) return;
  default_pod_spec(*spec);
  if (spec->get_int("terminationGracePeriodSeconds") < 0) spec->set("terminationGracePeriodSeconds", 1);
  if (spec->find("enableServiceLinks") == nullptr) spec->set("enableServiceLinks", true);
  for (const char* list : {"initContainers", "containers"}) {
    json::Value* containers = spec->find(list);
    if (containers == nullptr || !containers->is_array()) continue;
    for (json::Value& container : containers->as_array()) {
      if (!container.is_object()) continue;
      default_requests(container);
      if (spec->get_bool("hostNetwork")) default_host_ports(container);
    }
  }
  default_pod_resources(*spec);
}

// Pod-level requests are derived from the containers' requests, to which a LimitRange can add.
bool has_pod_limits(const json::Value& pod) { return count_of(spec_of(pod), "limits") != 0; }

void prepare_create(const Context& context, json::Value& object) {
  if (object.find("spec") == nullptr) object.set("spec", json::Value::object());
  default_pod_resources(*object.find("spec"));
  merge_label_keys(object);
  copy_app_armor_annotations(context, object);
  const char* qos = api::qos_class(*object.find("spec"));
  object.set("status", json::Value::object({{"phase", "Pending"}, {"qosClass", qos}}));
  // This reference is taken last, because adding members to the object invalidates it.
  json::Value& spec = object["spec"];
  if (!list_at(spec, "schedulingGates").empty()) {
    object.find("status")->set(
        "conditions", json::Value::array({json::Value::object(
                          {{"type", "PodScheduled"},
                           {"status", "False"},
                           {"lastProbeTime", nullptr},
                           {"lastTransitionTime", format_rfc3339(context.now_unix_ms)},
                           {"reason", "SchedulingGated"},
                           {"message", "Scheduling is blocked due to non-empty scheduling gates"}})}));
  }
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  const api::NameErrors as_host = api::check_dns1123_label(object.get_string_path({"metadata", "name"}));
  if (!as_host.empty()) {
    add_warning(context,
                "metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; "
                "a DNS label is recommended: [" +
                    join(as_host, " ") + "]");
  }
  warn_of_pod(context, &object, "");
  FieldErrors errors(out);
  validate_new_pod(object, errors);
  const json::Value* mirror = api::mirror_annotation(object);
  if (mirror != nullptr && object.get_string_path({"spec", "nodeName"}).empty())
    errors.invalid(api::kMirrorAnnotationField, *mirror,
                   "must set spec.nodeName if mirror pod annotation is set");
}

// Kubelets do not run mirror pods, so a pod can neither become a mirror pod nor stop being one.
void validate_mirror_update(const json::Value& old, const json::Value& object, FieldErrors& errors) {
  const json::Value *was_mirror = api::mirror_annotation(old), *mirror = api::mirror_annotation(object);
  if (was_mirror == nullptr && mirror != nullptr)
    errors.forbidden(api::kMirrorAnnotationField, "may not add mirror pod annotation");
  if (was_mirror != nullptr && (mirror == nullptr || *mirror != *was_mirror))
    errors.forbidden(api::kMirrorAnnotationField, "may not remove or update mirror pod annotation");
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_pod(object, errors);
  validate_app_armor_annotation_update(old, object, errors);
  validate_mirror_update(old, object, errors);
  const json::Value* before = old.find("spec");
  const json::Value* now = object.find("spec");
  if (before != nullptr && now != nullptr) validate_pod_update(*before, *now, errors);
}

// Clients that are older than `observedGeneration` drop it when they send a status back.
void keep_observed_generations(const json::Value& old, json::Value& status) {
  constexpr const char* kField = "observedGeneration";
  const auto keep = [&](std::int64_t stored, json::Value& holder) {
    if (stored != 0 && holder.is_object() && holder.get_int(kField) == 0) holder.set(kField, stored);
  };
  keep(old.get_int(kField), status);
  json::Value* conditions = status.find("conditions");
  if (conditions == nullptr || !conditions->is_array()) return;
  TextMap<std::int64_t> by_type;
  for (json::Value& condition : conditions->as_array()) {
    if (condition.get_int(kField) != 0) continue;
    if (by_type.empty())
      for (const json::Value& stored : list_at(old, "conditions"))
        by_type.emplace(stored.get_string("type"), stored.get_int(kField));
    if (const auto found = by_type.find(condition.get_string("type")); found != by_type.end())
      keep(found->second, condition);
  }
}

// A status update may omit qosClass, which is immutable.
void prepare_status(const Context&, const json::Value& old, json::Value& object) {
  const std::string qos = old.get_string_path({"status", "qosClass"});
  if (!qos.empty() && object.get_string_path({"status", "qosClass"}).empty())
    object["status"].set("qosClass", qos);
  if (json::Value* status = object.find("status")) keep_observed_generations(status_of(old), *status);
}

void validate_status(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_mirror_update(old, object, errors);
  if (part_of(part_of(old, "metadata"), "annotations") != part_of(part_of(object, "metadata"), "annotations"))
    validate_pod_annotations(object, "", errors);
  validate_pod_status(old, object, errors);
}

std::int64_t grace_period_seconds(const json::Value& object, std::optional<std::int64_t> requested) {
  const std::string phase = object.get_string_path({"status", "phase"});
  if (object.get_string_path({"spec", "nodeName"}).empty() || phase == "Failed" || phase == "Succeeded")
    return 0;
  if (requested) return *requested;
  const json::Value* spec = object.find("spec");
  return spec->get_int("terminationGracePeriodSeconds", 30);
}

struct Counts {
  std::int64_t ready = 0;
  std::int64_t total = 0;
  std::int64_t restarts = 0;
  std::string reason;
  std::int64_t last_restart_unix_ms = 0;
};

const json::Value* state(const json::Value& status, const char* name) {
  const json::Value* value = status.find_path({"state", name});
  return value != nullptr && value->is_object() ? value : nullptr;
}

// "Error", "Signal:9" or "ExitCode:1".
std::string end_of(const json::Value& terminated) {
  const std::string reason = terminated.get_string("reason");
  if (!reason.empty()) return reason;
  const std::int64_t signal = terminated.get_int("signal");
  return signal != 0 ? "Signal:" + std::to_string(signal)
                     : "ExitCode:" + std::to_string(terminated.get_int("exitCode"));
}

void count_restarts(const json::Value& status, Counts& counts) {
  counts.restarts += status.get_int("restartCount");
  std::int64_t finished = 0;
  if (parse_rfc3339(status.get_string_path({"lastState", "terminated", "finishedAt"}), &finished))
    counts.last_restart_unix_ms = std::max(counts.last_restart_unix_ms, finished);
}

bool has_condition(const json::Value& object, std::string_view type) {
  for (const json::Value& condition : list_at_path(object, {"status", "conditions"})) {
    if (condition.get_string("type") == type && condition.get_string("status") == "True") return true;
  }
  return false;
}

// The first init container that has not finished determines the pod's state. Returns "" if all have finished.
// `sidecars` gets the restarts of the init containers that keep running with the pod.
std::string count_init(const json::Value& object, Counts& counts, Counts& sidecars) {
  const std::set<std::string> names = sidecars_of(object);
  std::size_t index = 0;
  for (const json::Value& status : list_at_path(object, {"status", "initContainerStatuses"})) {
    const std::size_t place = index++;
    const bool restartable = names.count(status.get_string("name")) != 0;
    count_restarts(status, counts);
    if (restartable) count_restarts(status, sidecars);
    const json::Value* terminated = state(status, "terminated");
    if (terminated != nullptr && terminated->get_int("exitCode") == 0) continue;
    if (restartable && status.get_bool("started")) {
      if (status.get_bool("ready")) ++counts.ready;
      continue;
    }
    if (terminated != nullptr) return "Init:" + end_of(*terminated);
    const std::string waiting = status.get_string_path({"state", "waiting", "reason"});
    if (!waiting.empty() && waiting != "PodInitializing") return "Init:" + waiting;
    return "Init:" + std::to_string(place) + "/" +
           std::to_string(list_at_path(object, {"spec", "initContainers"}).size());
  }
  return {};
}

void count_containers(const json::Value& object, Counts& counts) {
  bool running = false;
  std::string failure;
  const json::Array& statuses = list_at_path(object, {"status", "containerStatuses"});
  for (auto status = statuses.rbegin(); status != statuses.rend(); ++status) {
    count_restarts(*status, counts);
    const std::string waiting = status->get_string_path({"state", "waiting", "reason"});
    if (!waiting.empty()) {
      counts.reason = waiting;
    } else if (const json::Value* terminated = state(*status, "terminated")) {
      counts.reason = end_of(*terminated);
      if (terminated->get_int("exitCode") != 0) failure = counts.reason;
    } else if (status->get_bool("ready") && state(*status, "running") != nullptr) {
      running = true;
      ++counts.ready;
    }
  }
  if (counts.reason != "Completed") return;
  if (running && has_condition(object, "Ready"))
    counts.reason = "Running";
  else if (!failure.empty())
    counts.reason = failure;
  else if (running)
    counts.reason = "NotReady";
}

Counts count(const json::Value& object) {
  Counts counts;
  counts.total = static_cast<std::int64_t>(list_at_path(object, {"spec", "containers"}).size());
  for (const json::Value& container : list_at_path(object, {"spec", "initContainers"}))
    counts.total += api::is_sidecar(container) ? 1 : 0;
  const std::string phase = object.get_string_path({"status", "phase"});
  const std::string why = object.get_string_path({"status", "reason"});
  counts.reason = why.empty() ? phase : why;
  for (const json::Value& condition : list_at_path(object, {"status", "conditions"})) {
    if (condition.get_string("type") == "PodScheduled" && condition.get_string("reason") == "SchedulingGated")
      counts.reason = "SchedulingGated";
  }
  Counts sidecars;
  const std::string init = count_init(object, counts, sidecars);
  if (!init.empty()) counts.reason = init;
  if (init.empty() || has_condition(object, "Initialized")) {
    counts.restarts = sidecars.restarts;
    counts.last_restart_unix_ms = sidecars.last_restart_unix_ms;
    count_containers(object, counts);
  }
  if (object.find_path({"metadata", "deletionTimestamp"}) != nullptr) {
    if (why == "NodeLost")
      counts.reason = "Unknown";
    else if (phase != "Succeeded" && phase != "Failed")
      counts.reason = "Terminating";
  }
  return counts;
}

// Returns how many readiness gates are true, as in "1/2".
json::Value readiness_gates(const json::Value& object) {
  const json::Value* spec = object.find("spec");
  if (spec == nullptr || list_at(*spec, "readinessGates").empty()) return "<none>";
  const json::Array& gates = list_at(*spec, "readinessGates");
  std::map<std::string, bool> conditions;  // the first condition of each type counts
  for (const json::Value& condition : list_at_path(object, {"status", "conditions"}))
    conditions.emplace(condition.get_string("type"), condition.get_string("status") == "True");
  std::size_t open = 0;
  for (const json::Value& gate : gates) {
    const auto condition = conditions.find(gate.get_string("conditionType"));
    open += condition != conditions.end() && condition->second ? 1 : 0;
  }
  return std::to_string(open) + "/" + std::to_string(gates.size());
}

json::Value or_none(std::string text) { return text.empty() ? "<none>" : text; }

constexpr std::string_view kTableFields[] = {"metadata.name",
                                             "metadata.creationTimestamp",
                                             "metadata.deletionTimestamp",
                                             "spec.containers.name",
                                             "spec.initContainers.name",
                                             "spec.initContainers.restartPolicy",
                                             "spec.nodeName",
                                             "spec.readinessGates",
                                             "status.conditions.reason",
                                             "status.conditions.status",
                                             "status.conditions.type",
                                             "status.containerStatuses.lastState",
                                             "status.containerStatuses.ready",
                                             "status.containerStatuses.restartCount",
                                             "status.containerStatuses.state",
                                             "status.initContainerStatuses",
                                             "status.nominatedNodeName",
                                             "status.phase",
                                             "status.podIP",
                                             "status.podIPs",
                                             "status.reason"};

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t now_unix_ms) {
  if (column == "Ready") {
    const Counts counts = count(object);
    return std::to_string(counts.ready) + "/" + std::to_string(counts.total);
  }
  if (column == "Status") return count(object).reason;
  if (column == "Restarts") {
    const Counts counts = count(object);
    std::string text = std::to_string(counts.restarts);
    if (counts.restarts > 0 && counts.last_restart_unix_ms > 0) {
      text += " (" + api::human_duration(now_unix_ms - counts.last_restart_unix_ms) + " ago)";
    }
    return text;
  }
  if (column == "IP") {
    const json::Array& ips = list_at_path(object, {"status", "podIPs"});
    return or_none(ips.empty() ? object.get_string_path({"status", "podIP"}) : ips[0].get_string("ip"));
  }
  if (column == "Node") return or_none(object.get_string_path({"spec", "nodeName"}));
  if (column == "Readiness Gates") return readiness_gates(object);
  if (column == "Nominated Node") return or_none(object.get_string_path({"status", "nominatedNodeName"}));
  return nullptr;
}

void selectable_fields(const json::Value& object, FieldValues& out) {
  constexpr std::string_view kTexts[] = {
      "spec.nodeName", "spec.restartPolicy", "spec.schedulerName",      "spec.serviceAccountName",
      "status.phase",  "status.podIP",       "status.nominatedNodeName"};
  out.reserve(std::size(kTexts) + 1);
  for (const std::string_view path : kTexts) {
    const std::size_t dot = path.find('.');
    out.emplace_back(path, object.get_string_path({path.substr(0, dot), path.substr(dot + 1)}));
  }
  const json::Value* spec = object.find("spec");
  out.emplace_back("spec.hostNetwork", spec != nullptr && spec->get_bool("hostNetwork") ? "true" : "false");
}

constexpr std::string_view kStatusAddressFields[] = {"status.podIPs[].ip", "status.hostIPs[].ip"};

}  // namespace

Kind core_pod() {
  return {"",
          "Pod",
          {.has_generation = true,
           .deletion_returns_object = true,
           .default_object = default_object,
           .prepares_after_mutation = has_pod_limits,
           .prepare_create = prepare_create,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .prepare_status_update = prepare_status,
           .validate_status_update = validate_status,
           .grace_period_seconds = grace_period_seconds,
           .selectable_fields = selectable_fields,
           .table_cell = table_cell,
           .table_fields = kTableFields,
           .status_address_fields = kStatusAddressFields},
          {{"io.k8s.api.core.v1.Container", 5},
           {"io.k8s.api.core.v1.EphemeralContainer", 5},
           {"io.k8s.api.core.v1.ContainerPort", 2},
           {"io.k8s.api.core.v1.Probe", 4},
           {"io.k8s.api.core.v1.HTTPGetAction", 2},
           {"io.k8s.api.core.v1.ObjectFieldSelector", 1},
           {"io.k8s.api.core.v1.Volume", 1},
           {"io.k8s.api.core.v1.ConfigMapVolumeSource", 1},
           {"io.k8s.api.core.v1.SecretVolumeSource", 1},
           {"io.k8s.api.core.v1.ProjectedVolumeSource", 1},
           {"io.k8s.api.core.v1.DownwardAPIVolumeSource", 1},
           {"io.k8s.api.core.v1.HostPathVolumeSource", 1},
           {"io.k8s.api.core.v1.ImageVolumeSource", 1},
           {"io.k8s.api.core.v1.ServiceAccountTokenProjection", 1}}};
}

}  // namespace coxswain::registry
