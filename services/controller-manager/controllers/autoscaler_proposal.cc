#include "services/controller-manager/controllers/autoscaler_proposal.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "libs/api/rules/pod_amounts.h"
#include "libs/api/rules/sidecar.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"

namespace coxswain::controllers {
namespace {

// Containers use a lot of CPU while they start. These start-up periods are Kubernetes' defaults.
constexpr std::int64_t kCpuStartMs = 300'000;
constexpr std::int64_t kFirstReadinessMs = 30'000;
// API timestamps have whole seconds, so a metric's measurement window can seem to begin this much later than
// it did.
constexpr std::int64_t kRoundingMs = 1'000;

ScaledPod::Requests requests_in(const api::Amounts& amounts) {
  ScaledPod::Requests out;
  for (const auto& [name, amount] : amounts) out[name] = static_cast<double>(amount.milli_value());
  return out;
}

std::int64_t unix_ms_of(const std::string& text) {
  std::int64_t ms = 0;
  return parse_rfc3339(text, &ms) ? ms : 0;
}

std::string quantity_text(double thousandths, const std::string& resource = "") {
  using Format = api::Quantity::Format;
  return api::Quantity::from_milli(static_cast<std::int64_t>(std::clamp(thousandths, -9e18, 9e18)),
                                   resource == "memory" ? Format::kBinarySi : Format::kDecimalSi)
      .to_string();
}

bool is_tolerated(double ratio, const Tolerance& tolerance) {
  return 1 - tolerance.down <= ratio && ratio <= 1 + tolerance.up;
}

// A pod that was ready once and is overloaded now still counts.
bool is_warming_up(const ScaledPod& pod, const MetricReading::OfPod& reading, std::int64_t now_ms) {
  if (pod.ready.empty() || pod.started_ms == 0) return true;
  if (now_ms < pod.started_ms + kCpuStartMs)
    return pod.ready == "False" || reading.window_began_ms <= pod.ready_changed_ms + kRoundingMs;
  return pod.ready == "False" && pod.ready_changed_ms < pod.started_ms + kFirstReadinessMs;
}

// The target value of a per-pod metric.
struct PodsGoal {
  std::string resource;   // "": a custom metric
  std::string container;  // "": all containers
  double target = 0;
  bool in_percent = false;  // whether `target` is a percentage of the requests, or an amount per pod
};

Result<double, std::string> request_of(const ScaledPod& pod, const PodsGoal& goal) {
  if (goal.container.empty() && !pod.of_whole_pod.empty()) {
    const auto request = pod.of_whole_pod.find(goal.resource);
    if (request != pod.of_whole_pod.end()) return request->second;
    return "missing pod-level request for " + goal.resource + " in Pod " + pod.name;
  }
  if (!goal.container.empty() && !pod.containers.contains(goal.container))
    return "container " + goal.container + " not found in Pod " + pod.name;
  double sum = 0;
  for (const auto& [name, requests] : pod.containers) {
    if (!goal.container.empty() && name != goal.container) continue;
    const auto request = requests.find(goal.resource);
    if (request == requests.end())
      return "missing request for " + goal.resource + " in container " + name + " of Pod " + pod.name;
    sum += request->second;
  }
  return sum;
}

struct PodSums {
  double pods = 0;
  double requests = 0;
  double usage = 0;

  // Returns the usage in the same unit as the goal's target.
  double level(const PodsGoal& goal) const {
    return std::trunc(goal.in_percent ? usage * 100 / requests : usage / pods);
  }
  void add(const PodSums& other, double its_usage) {
    pods += other.pods;
    requests += other.requests;
    usage += its_usage;
  }
};

struct PodGroups {
  PodSums measured, unready, missing;
};

Result<PodGroups, std::string> group_pods(const PodsGoal& goal, const MetricReading& reading,
                                          const ScaleTarget& target, std::int64_t now_ms) {
  if (target.pods.empty()) return std::string("no pods returned by selector while calculating replica count");
  PodGroups groups;
  for (const ScaledPod& pod : target.pods) {
    if (pod.deleting || pod.phase == "Failed") continue;
    PodSums one{.pods = 1};
    if (goal.in_percent) {
      COX_ASSIGN_OR_RETURN(one.requests, request_of(pod, goal));
    }
    const auto found = reading.pods.find(pod.name);
    const bool is_read = found != reading.pods.end();
    if (pod.phase == "Pending" ||
        (is_read && goal.resource == "cpu" && is_warming_up(pod, found->second, now_ms)))
      groups.unready.add(one, 0);
    else
      (is_read ? groups.measured : groups.missing).add(one, is_read ? found->second.value : 0);
  }
  if (groups.measured.pods == 0)
    return std::string("did not receive metrics for targeted pods (pods might be unready)");
  if (goal.in_percent && groups.measured.requests <= 0)
    return "the pods request no " + goal.resource + ": set a request above zero, or use averageValue";
  return groups;
}

// For pods without a metric, assume the value that most reduces the proposed scaling.
std::int32_t replicas_for_groups(const PodsGoal& goal, const PodGroups& groups, std::int32_t replicas,
                                 const Tolerance& tolerance) {
  const double ratio = groups.measured.level(goal) / goal.target;
  PodSums all = groups.measured;
  if (ratio > 1) {
    all.add(groups.missing, 0);
    all.add(groups.unready, 0);
  } else if (ratio < 1) {
    all.add(groups.missing, goal.in_percent ? groups.missing.requests * std::max(goal.target, 100.0) / 100
                                            : groups.missing.pods * goal.target);
  }
  const double careful = all.level(goal) / goal.target;
  if (is_tolerated(careful, tolerance) || (ratio > 1) != (careful > 1)) return replicas;
  const std::int32_t wanted = whole_replicas(careful * all.pods);
  if (all.pods == groups.measured.pods) return wanted;
  return careful > 1 ? std::max(wanted, replicas) : std::min(wanted, replicas);
}

// The calculation that all metric types share.
struct Proposer {
  const MetricReading& reading;
  const ScaleTarget& target;
  const Tolerance& tolerance;
  const std::int64_t now_ms;

  Result<std::int32_t, std::string> of_pods(PodsGoal goal, const scaling::MetricTarget& wanted,
                                            scaling::MetricValueStatus& current) const {
    goal.in_percent = !wanted.averageValue && !goal.resource.empty();
    goal.target = goal.in_percent ? wanted.averageUtilization.value_or(0)
                                  : thousandths_of(wanted.averageValue.value_or("")).value_or(0);
    if (goal.target <= 0) return std::string("the metric has no target above zero");
    COX_ASSIGN_OR_RETURN(const PodGroups groups, group_pods(goal, reading, target, now_ms));
    current.averageValue = quantity_text(groups.measured.usage / groups.measured.pods, goal.resource);
    if (goal.in_percent) current.averageUtilization = whole_replicas(groups.measured.level(goal));
    return replicas_for_groups(goal, groups, target.replicas, tolerance);
  }

  Result<std::int32_t, std::string> of_total(const scaling::MetricTarget& wanted, bool is_average,
                                             scaling::MetricValueStatus& current) const {
    const double goal =
        thousandths_of((is_average ? wanted.averageValue : wanted.value).value_or("")).value_or(0);
    if (goal <= 0) return std::string("the metric has no target above zero");
    const double ratio = reading.total / goal;
    if (is_average) {
      const std::int32_t present = target.present_replicas;
      current.averageValue = quantity_text(std::ceil(reading.total / std::max(present, 1)));
      return present > 0 && is_tolerated(ratio / present, tolerance) ? present : whole_replicas(ratio);
    }
    current.value = quantity_text(reading.total);
    if (is_tolerated(ratio, tolerance)) return target.replicas;
    if (target.pods.empty())
      return std::string("no pods returned by selector while calculating replica count");
    const auto is_ready = [](const ScaledPod& pod) { return pod.phase == "Running" && pod.ready == "True"; };
    return whole_replicas(ratio * static_cast<double>(std::ranges::count_if(target.pods, is_ready)));
  }
};

}  // namespace

std::optional<double> thousandths_of(const std::string& quantity) {
  const Result<api::Quantity> parsed = api::Quantity::parse(quantity);
  if (!parsed.ok()) return std::nullopt;
  return static_cast<double>(parsed->milli_value());
}

std::int32_t whole_replicas(double replicas) {
  constexpr double kMost = std::numeric_limits<std::int32_t>::max();
  return replicas > 0 ? static_cast<std::int32_t>(std::min(std::ceil(replicas), kMost)) : 0;
}

ScaledPod read_scaled_pod(const json::Value& pod) {
  ScaledPod out;
  out.name = pod.get_string_path({"metadata", "name"});
  out.deleting = !pod.get_string_path({"metadata", "deletionTimestamp"}).empty();
  out.phase = pod.get_string_path({"status", "phase"});
  out.started_ms = unix_ms_of(pod.get_string_path({"status", "startTime"}));
  for (const json::Value& condition : json::list_at_path(pod, {"status", "conditions"})) {
    if (condition.get_string("type") != "Ready") continue;
    out.ready = condition.get_string("status");
    out.ready_changed_ms = unix_ms_of(condition.get_string("lastTransitionTime"));
    break;  // as in PodView, the first one counts
  }
  for (const std::string_view list : {"containers", "initContainers"}) {
    for (const json::Value& container : json::list_at_path(pod, {"spec", list})) {
      if (list == "initContainers" && !api::is_sidecar(container)) continue;
      out.containers[container.get_string("name")] =
          requests_in(api::amounts_of(container.find_path({"resources", "requests"})));
    }
  }
  if (!api::amounts_of(pod.find_path({"spec", "resources", "requests"})).empty())
    out.of_whole_pod = requests_in(api::pod_amounts_with_overhead(*pod.find("spec"), "requests"));
  return out;
}

Result<ReplicaProposal, std::string> propose_replicas(const scaling::MetricSpec& metric,
                                                      const MetricReading& reading, const ScaleTarget& target,
                                                      const Tolerance& tolerance, std::int64_t now_unix_ms) {
  const Proposer propose{reading, target, tolerance, now_unix_ms};
  constexpr const char* kPercent = " utilization (percentage of request)";
  ReplicaProposal out;
  out.status.type = metric.type;
  if (metric.type == "Resource" && metric.resource) {
    auto& status = out.status.resource.emplace();
    status.name = metric.resource->name;
    COX_ASSIGN_OR_RETURN(out.replicas,
                         propose.of_pods({status.name, ""}, metric.resource->target, status.current));
    out.metric = status.name + " resource" + (status.current.averageUtilization ? kPercent : "");
  } else if (metric.type == "ContainerResource" && metric.containerResource) {
    auto& status = out.status.containerResource.emplace();
    status.name = metric.containerResource->name;
    status.container = metric.containerResource->container;
    COX_ASSIGN_OR_RETURN(out.replicas, propose.of_pods({status.name, status.container},
                                                       metric.containerResource->target, status.current));
    out.metric = status.name + " container resource" + (status.current.averageUtilization ? kPercent : "");
  } else if (metric.type == "Pods" && metric.pods) {
    auto& status = out.status.pods.emplace();
    status.metric = metric.pods->metric;
    COX_ASSIGN_OR_RETURN(out.replicas, propose.of_pods({}, metric.pods->target, status.current));
    out.metric = "pods metric " + status.metric.name;
  } else if (metric.type == "Object" && metric.object) {
    auto& status = out.status.object.emplace();
    status.metric = metric.object->metric;
    status.describedObject = metric.object->describedObject;
    const scaling::MetricTarget& wanted = metric.object->target;
    COX_ASSIGN_OR_RETURN(out.replicas,
                         propose.of_total(wanted, wanted.type == "AverageValue", status.current));
    out.metric = status.describedObject.kind + " metric " + status.metric.name;
  } else if (metric.type == "External" && metric.external) {
    auto& status = out.status.external.emplace();
    status.metric = metric.external->metric;
    const scaling::MetricTarget& wanted = metric.external->target;
    COX_ASSIGN_OR_RETURN(out.replicas,
                         propose.of_total(wanted, wanted.averageValue.has_value(), status.current));
    out.metric = "external metric " + status.metric.name;
  } else {
    return "unknown metric source type " + json::write(metric.type);
  }
  return out;
}

}  // namespace coxswain::controllers
