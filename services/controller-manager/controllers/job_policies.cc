#include "services/controller-manager/controllers/job_policies.h"

#include <algorithm>

#include "libs/controllers/job_pod.h"

namespace coxswain::controllers {
namespace {

using api::IndexRange;
using api::batch::v1::Job;
using api::batch::v1::PodFailurePolicyRule;

FailureAction action_of(const PodFailurePolicyRule& rule) {
  if (rule.action == "Ignore") return FailureAction::kIgnore;
  if (rule.action == "FailIndex") return FailureAction::kFailIndex;
  if (rule.action == "FailJob") return FailureAction::kFailJob;
  return FailureAction::kCount;
}

const JobPod::Exit* fitting_exit(const PodFailurePolicyRule& rule, const JobPod& pod) {
  const auto& wanted = *rule.onExitCodes;
  for (const JobPod::Exit& exit : pod.exits) {
    if (wanted.containerName && *wanted.containerName != exit.container) continue;
    const bool listed = std::ranges::contains(wanted.values, exit.code);
    if (listed == (wanted.operator_ == "In")) return &exit;
  }
  return nullptr;
}

const JobPod::Condition* fitting_condition(const PodFailurePolicyRule& rule, const JobPod& pod) {
  for (const JobPod::Condition& condition : pod.conditions) {
    for (const auto& pattern : rule.onPodConditions) {
      if (pattern.type == condition.type && pattern.status == condition.status) return &condition;
    }
  }
  return nullptr;
}

std::int64_t count_common(const std::vector<IndexRange>& a, const std::vector<IndexRange>& b) {
  std::int64_t count = 0;
  std::size_t i = 0, j = 0;
  while (i < a.size() && j < b.size()) {
    const std::int64_t last = std::min(a[i].last, b[j].last);
    count += std::max<std::int64_t>(0, last - std::max(a[i].first, b[j].first) + 1);
    if (a[i].last == last) ++i;
    if (b[j].last == last) ++j;
  }
  return count;
}

}  // namespace

Failure judge_failure(const Job& job, const PodView& pod) {
  if (!job.spec.podFailurePolicy || !pod.job) return {};
  const std::string name = pod.metadata.namespace_ + "/" + pod.metadata.name;
  std::size_t index = 0;
  for (const PodFailurePolicyRule& rule : job.spec.podFailurePolicy->rules) {
    std::string what;
    if (rule.onExitCodes) {
      if (const auto* exit = fitting_exit(rule, *pod.job))
        what = "Container " + exit->container + " for pod " + name + " failed with exit code " +
               std::to_string(exit->code);
    } else if (const auto* condition = fitting_condition(rule, *pod.job)) {
      what = "Pod " + name + " has condition " + condition->type;
    }
    if (!what.empty())
      return {action_of(rule), what + " matching " + rule.action + " rule at index " + std::to_string(index)};
    ++index;
  }
  return {};
}

std::optional<std::string> early_success(const Job& job, const std::vector<IndexRange>& succeeded) {
  if (!job.spec.successPolicy || succeeded.empty()) return std::nullopt;
  std::size_t index = 0;
  for (const auto& rule : job.spec.successPolicy->rules) {
    const std::int64_t enough = rule.succeededCount.value_or(INT32_MAX);
    bool met = false;
    if (rule.succeededIndexes) {
      const auto wanted = api::known_job_indexes(*rule.succeededIndexes, job.spec.completions.value_or(0));
      const std::int64_t found = count_common(wanted, succeeded);
      met = !wanted.empty() && (found == api::count_job_indexes(wanted) || found >= enough);
    } else {
      met = rule.succeededCount && api::count_job_indexes(succeeded) >= enough;
    }
    if (met) return "Matched rules at index " + std::to_string(index);
    ++index;
  }
  return std::nullopt;
}

}  // namespace coxswain::controllers
