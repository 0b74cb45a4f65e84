#include "services/controller-manager/controllers/autoscaler_plan.h"

#include <algorithm>
#include <cmath>

#include "libs/controllers/conditions.h"

namespace coxswain::controllers {
namespace {

using Scaler = scaling::HorizontalPodAutoscaler;

constexpr std::int32_t kDownWindowSeconds = 300;      // the default scale-down stabilization window
constexpr std::int64_t kLongestPolicyMs = 1'800'000;  // the longest policy period that the API allows

void put_condition(ScalingPlan& plan, const char* type, bool holds, const std::string& reason,
                   const std::string& message) {
  scaling::HorizontalPodAutoscalerCondition condition;
  condition.type = type;
  condition.status = holds ? "True" : "False";
  condition.reason = reason;
  condition.message = message;
  auto& all = plan.status.conditions;
  const auto known = std::ranges::find_if(all, [&](const auto& other) { return other.type == type; });
  (known == all.end() ? all.emplace_back() : *known) = std::move(condition);
}

// Sets the times of the conditions that put_condition() has created.
void date_conditions(ScalingPlan& plan, const Scaler& scaler, std::int64_t now_unix_ms) {
  auto dated = scaler.status.conditions;
  for (const auto& condition : plan.status.conditions) set_condition(dated, condition, now_unix_ms);
  plan.status.conditions = std::move(dated);
}

const scaling::HPAScalingRules* rules_of(const Scaler& scaler, bool up) {
  if (!scaler.spec.behavior) return nullptr;
  const auto& rules = up ? scaler.spec.behavior->scaleUp : scaler.spec.behavior->scaleDown;
  return rules ? &*rules : nullptr;
}

Tolerance tolerance_of(const Scaler& scaler) {
  Tolerance out;
  for (const bool up : {true, false}) {
    const scaling::HPAScalingRules* rules = rules_of(scaler, up);
    if (rules == nullptr || !rules->tolerance) continue;
    (up ? out.up : out.down) = thousandths_of(*rules->tolerance).value_or(0) / 1000;
  }
  return out;
}

// Returns the largest replica count that a metric proposes. Returns nullopt if there is no proposal, or if a
// metric that failed might have required more replicas.
std::optional<ReplicaProposal> best_proposal(const Scaler& scaler, const ScalerObservation& seen,
                                             ScalingPlan& plan) {
  const auto& metrics = scaler.spec.metrics;
  std::optional<ReplicaProposal> best;
  std::vector<PlannedEvent> failures;
  for (std::size_t i = 0; i < std::min(metrics.size(), kMostScalerMetrics + 1); ++i) {
    Result<ReplicaProposal, std::string> proposal =
        "only the first " + std::to_string(kMostScalerMetrics) + " metrics are read: remove the others";
    if (i < seen.readings.size() && !seen.readings[i].ok())
      proposal = seen.readings[i].error();
    else if (i < seen.readings.size())
      proposal = propose_replicas(metrics[i], *seen.readings[i], seen.target, tolerance_of(scaler),
                                  seen.now_unix_ms);
    plan.status.currentMetrics.push_back(proposal.ok() ? proposal->status : scaling::MetricStatus());
    if (!proposal.ok())
      failures.push_back({true, "FailedGet" + metrics[i].type + "Metric", proposal.error()});
    else if (!best || proposal->replicas > best->replicas)
      best = *std::move(proposal);
  }
  plan.events = failures;
  if (failures.empty() || (best && best->replicas >= seen.target.replicas)) return best;
  const PlannedEvent& first = failures.front();
  put_condition(plan, "ScalingActive", false, first.reason,
                "the HPA was unable to compute the replica count: " + first.message);
  plan.events.push_back({true, "FailedComputeMetricsReplicas",
                         "invalid metrics (" + std::to_string(failures.size()) + " invalid out of " +
                             std::to_string(metrics.size()) + "), first error is: " + first.message});
  return std::nullopt;
}

// Applies the stabilization windows: scales up or down only as far as all recent recommendations agree.
// Without spec.behavior, the highest recent recommendation applies, as in Kubernetes.
std::int64_t stabilized(const Scaler& scaler, std::int64_t replicas, std::int64_t recommended,
                        std::int64_t now_ms, std::vector<ScalingHistory::Entry>& recommendations) {
  const auto window_ms = [&](bool up, std::int32_t usual) {
    const scaling::HPAScalingRules* rules = rules_of(scaler, up);
    return std::int64_t{1000} *
           (rules == nullptr ? usual : rules->stabilizationWindowSeconds.value_or(usual));
  };
  const std::int64_t up_ms = window_ms(true, 0), down_ms = window_ms(false, kDownWindowSeconds);
  std::int64_t lowest = recommended, highest = recommended;
  for (const ScalingHistory::Entry& earlier : recommendations) {
    if (now_ms - earlier.at_ms < up_ms) lowest = std::min(lowest, earlier.replicas);
    if (now_ms - earlier.at_ms < down_ms) highest = std::max(highest, earlier.replicas);
  }
  std::erase_if(recommendations, [&](const ScalingHistory::Entry& earlier) {
    return earlier.replicas == recommended || now_ms - earlier.at_ms >= std::max(up_ms, down_ms);
  });
  recommendations.push_back({now_ms, recommended});
  return scaler.spec.behavior ? std::clamp(replicas, lowest, highest) : highest;
}

// How far the policies allow scaling in one direction now.
std::int64_t rate_limit(const Scaler& scaler, bool up, std::int64_t replicas, std::int64_t now_ms,
                        const std::vector<ScalingHistory::Entry>& changes) {
  const scaling::HPAScalingRules* rules = rules_of(scaler, up);
  if (rules == nullptr) return up ? std::max<std::int64_t>(2 * replicas, 4) : 0;
  if (rules->selectPolicy == "Disabled") return replicas;
  const bool takes_highest = up == (rules->selectPolicy != "Min");
  std::optional<std::int64_t> limit;
  for (const scaling::HPAScalingPolicy& policy : rules->policies) {
    auto at_start = static_cast<double>(replicas);  // replicas at the start of the policy's period
    for (const ScalingHistory::Entry& change : changes) {
      if (now_ms - change.at_ms < policy.periodSeconds * std::int64_t{1000})
        at_start -= static_cast<double>(change.replicas);
    }
    const double step = std::ceil(policy.type == "Percent" ? at_start * policy.value / 100 : policy.value);
    const std::int64_t allowed = whole_replicas(up ? at_start + step : at_start - step);
    if (!limit || (allowed > *limit) == takes_highest) limit = allowed;
  }
  return up ? std::max(limit.value_or(replicas), replicas) : std::min(limit.value_or(replicas), replicas);
}

std::int32_t within_limits(const Scaler& scaler, const ScalerObservation& seen, std::int64_t wanted,
                           ScalingPlan& plan) {
  const std::int64_t least = scaler.spec.minReplicas.value_or(1), most = scaler.spec.maxReplicas;
  const bool up = wanted > seen.target.replicas;
  const std::int64_t rate = rate_limit(scaler, up, seen.target.replicas, seen.now_ms, plan.history.changes);
  const std::int64_t allowed = up ? std::min({wanted, rate, most}) : std::max({wanted, rate, least});
  const auto limited = [&](const char* reason, const std::string& how) {
    put_condition(plan, "ScalingLimited", true, reason, "the desired replica count is " + how);
  };
  if (allowed == wanted)
    put_condition(plan, "ScalingLimited", false, "DesiredWithinRange",
                  "the desired count is within the acceptable range");
  else if (up && allowed == most)
    limited("TooManyReplicas", "more than the maximum replica count");
  else if (up)
    limited("ScaleUpLimit", "increasing faster than the maximum scale rate");
  else if (allowed == least)
    limited("TooFewReplicas", "less than the minimum replica count");
  else
    limited("ScaleDownLimit", "decreasing faster than the maximum scale rate");
  return static_cast<std::int32_t>(allowed);
}

void follow_metrics(const Scaler& scaler, const ScalerObservation& seen, ScalingPlan& plan) {
  if (const PlannedEvent& problem = seen.problem_with_pods; !problem.reason.empty()) {
    plan.events.push_back(problem);
    return put_condition(plan, "ScalingActive", false, problem.reason, problem.message);
  }
  const std::optional<ReplicaProposal> best = best_proposal(scaler, seen, plan);
  if (!best) return;
  put_condition(plan, "ScalingActive", true, "ValidMetricFound",
                "the HPA was able to successfully calculate a replica count from " + best->metric);
  const std::int32_t replicas = seen.target.replicas;
  const std::int64_t wanted =
      stabilized(scaler, replicas, best->replicas, seen.now_ms, plan.history.recommendations);
  if (wanted == best->replicas) {
    put_condition(plan, "AbleToScale", true, "ReadyForNewScale", "recommended size matches current size");
  } else if (wanted < best->replicas) {
    put_condition(
        plan, "AbleToScale", true, "ScaleUpStabilized",
        "recent recommendations were lower than current one, applying the lowest recent recommendation");
  } else {
    put_condition(
        plan, "AbleToScale", true, "ScaleDownStabilized",
        "recent recommendations were higher than current one, applying the highest recent recommendation");
  }
  plan.replicas = plan.status.desiredReplicas = within_limits(scaler, seen, wanted, plan);
  plan.reason = plan.replicas > replicas ? best->metric + " above target" : "All metrics below target";
}

}  // namespace

bool needs_metrics(const Scaler& scaler, std::int32_t replicas) {
  return replicas > 0 && replicas >= scaler.spec.minReplicas.value_or(1) &&
         replicas <= scaler.spec.maxReplicas;
}

ScalingPlan plan_scaling(const Scaler& scaler, const ScalerObservation& seen, ScalingHistory history) {
  const std::int32_t replicas = seen.target.replicas;
  ScalingPlan plan{replicas, "", scaler.status, {}, std::move(history)};
  plan.status.currentReplicas = replicas;
  plan.status.currentMetrics.clear();
  if (plan.history.recommendations.empty()) plan.history.recommendations.push_back({seen.now_ms, replicas});
  std::erase_if(plan.history.changes, [&](const ScalingHistory::Entry& change) {
    return seen.now_ms - change.at_ms >= kLongestPolicyMs;
  });
  put_condition(plan, "AbleToScale", true, "SucceededGetScale",
                "the HPA controller was able to get the target's current scale");
  if (needs_metrics(scaler, replicas)) {
    follow_metrics(scaler, seen, plan);
  } else if (replicas <= 0) {
    plan.status.desiredReplicas = 0;
    put_condition(plan, "ScalingActive", false, "ScalingDisabled",
                  "scaling is disabled since the replica count of the target is zero");
  } else {
    const bool above = replicas > scaler.spec.maxReplicas;
    plan.replicas = plan.status.desiredReplicas =
        above ? scaler.spec.maxReplicas : scaler.spec.minReplicas.value_or(1);
    plan.reason = std::string("Current number of replicas ") +
                  (above ? "above Spec.MaxReplicas" : "below Spec.MinReplicas");
  }
  date_conditions(plan, scaler, seen.now_unix_ms);
  return plan;
}

ScalingPlan plan_without_scale(const Scaler& scaler, const std::string& error, ScalingHistory history,
                               std::int64_t now_unix_ms) {
  ScalingPlan plan{0, "", scaler.status, {{true, "FailedGetScale", error}}, std::move(history)};
  put_condition(plan, "AbleToScale", false, "FailedGetScale",
                "the HPA controller was unable to get the target's current scale: " + error);
  date_conditions(plan, scaler, now_unix_ms);
  return plan;
}

void note_rescale(const Scaler& scaler, const ScalerObservation& seen, const std::string& error,
                  ScalingPlan& plan) {
  const std::string size = std::to_string(plan.replicas),
                    what = "New size: " + size + "; reason: " + plan.reason;
  if (error.empty()) {
    put_condition(plan, "AbleToScale", true, "SucceededRescale",
                  "the HPA controller was able to update the target scale to " + size);
    plan.events.push_back({false, "SuccessfulRescale", what});
    plan.status.lastScaleTime = api::Time{seen.now_unix_ms};
    plan.history.changes.push_back({seen.now_ms, std::int64_t{plan.replicas} - seen.target.replicas});
  } else {
    put_condition(plan, "AbleToScale", false, "FailedUpdateScale",
                  "the HPA controller was unable to update the target scale: " + error);
    plan.events.push_back({true, "FailedRescale", what + "; error: " + error});
    plan.status.desiredReplicas = scaler.status.desiredReplicas;
  }
  date_conditions(plan, scaler, seen.now_unix_ms);
}

}  // namespace coxswain::controllers
