#include "services/controller-manager/controllers/disruption_plan.h"

#include <algorithm>

#include "libs/api/rules/int_or_percent.h"
#include "libs/controllers/conditions.h"

namespace coxswain::controllers {
namespace {

using Status = api::policy::v1::PodDisruptionBudgetStatus;

// The api-server records each eviction that it allows. A pod that has not been deleted after this time is
// assumed to stay.
constexpr std::int64_t kDeletionMs = 2 * 60 * 1000;

std::int32_t clamped(std::int64_t number) {
  return static_cast<std::int32_t>(std::clamp<std::int64_t>(number, 0, INT32_MAX));
}

void set_allowed(Status& status, bool allowed, std::string reason, std::string message,
                 std::int64_t now_unix_ms) {
  api::meta::v1::Condition condition;
  condition.type = "DisruptionAllowed";
  condition.status = allowed ? "True" : "False";
  condition.observedGeneration = status.observedGeneration;
  condition.reason = std::move(reason);
  condition.message = std::move(message);
  set_condition(status.conditions, std::move(condition), now_unix_ms);
}

std::int64_t scaled(const api::IntOrString& value, std::int64_t expected) {
  const auto number = api::scaled_value(value, expected, true);
  return number.ok() ? *number : 0;  // the api-server has validated the value
}

std::int64_t healthy_wanted(const PodDisruptionBudget& budget, std::int64_t expected) {
  if (const auto& most = budget.spec.maxUnavailable) return expected - scaled(*most, expected);
  if (const auto& least = budget.spec.minAvailable) return scaled(*least, expected);
  return 0;
}

}  // namespace

bool needs_scale(const PodDisruptionBudget& budget) {
  if (budget.spec.maxUnavailable) return true;
  return budget.spec.minAvailable && !budget.spec.minAvailable->is_int;
}

DisruptionPlan plan_disruption(const PodDisruptionBudget& budget, const std::vector<PodPointer>& pods,
                               std::int64_t expected, std::int64_t now_unix_ms) {
  DisruptionPlan plan;
  Status& status = plan.status;
  status.conditions = budget.status.conditions;
  status.observedGeneration = budget.metadata.generation;
  if (!needs_scale(budget)) expected = budget.spec.minAvailable ? static_cast<std::int64_t>(pods.size()) : 0;
  std::int64_t healthy = 0;
  for (const PodPointer& pod : pods) {
    if (pod->metadata.deleting) continue;
    const auto evicted = budget.status.disruptedPods.find(pod->metadata.name);
    if (evicted != budget.status.disruptedPods.end() && evicted->second.unix_ms + kDeletionMs > now_unix_ms) {
      status.disruptedPods.insert(*evicted);
      const std::int64_t left_ms = evicted->second.unix_ms + kDeletionMs - now_unix_ms;
      plan.recheck_ms = plan.recheck_ms < 0 ? left_ms : std::min(plan.recheck_ms, left_ms);
    } else if (pod->ready) {
      ++healthy;
    }
  }
  status.expectedPods = clamped(expected);
  status.currentHealthy = clamped(healthy);
  status.desiredHealthy = clamped(healthy_wanted(budget, expected));
  // A budget without pods allows no evictions, because the first pods may appear before they are counted.
  status.disruptionsAllowed = expected <= 0 ? 0 : clamped(healthy - status.desiredHealthy);
  const bool allowed = status.disruptionsAllowed > 0;
  set_allowed(status, allowed, allowed ? "SufficientPods" : "InsufficientPods", "", now_unix_ms);
  return plan;
}

Status uncounted(const PodDisruptionBudget& budget, const std::string& why, std::int64_t now_unix_ms) {
  Status status = budget.status;
  status.disruptionsAllowed = 0;
  set_allowed(status, false, "SyncFailed", why, now_unix_ms);
  return status;
}

}  // namespace coxswain::controllers
