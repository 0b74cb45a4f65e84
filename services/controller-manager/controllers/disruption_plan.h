// How many pods of a PodDisruptionBudget may be evicted. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "api/types/policy_v1.h"
#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {

using api::policy::v1::PodDisruptionBudget;

// Whether the budget depends on how many pods there should be, which only their owners know.
bool needs_scale(const PodDisruptionBudget& budget);

struct DisruptionPlan {
  api::policy::v1::PodDisruptionBudgetStatus status;
  std::int64_t recheck_ms = -1;  // when the next unused eviction expires; -1: never
};
// `pods` are all pods that the budget selects. `expected` is the desired pod count, if needs_scale() is true.
DisruptionPlan plan_disruption(const PodDisruptionBudget& budget, const std::vector<PodPointer>& pods,
                               std::int64_t expected, std::int64_t now_unix_ms);

// Returns the status for a budget whose pods cannot be counted. This status allows no evictions.
api::policy::v1::PodDisruptionBudgetStatus uncounted(const PodDisruptionBudget& budget,
                                                     const std::string& why, std::int64_t now_unix_ms);

}  // namespace coxswain::controllers
