// The policies of a Job: what a failed pod means (podFailurePolicy), and when the Job has succeeded early
// (successPolicy). Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/types/batch_v1.h"
#include "libs/api/rules/job_indexes.h"
#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {

enum class FailureAction { kCount, kIgnore, kFailIndex, kFailJob };

struct Failure {
  FailureAction action = FailureAction::kCount;
  std::string message;  // set only for kFailJob
};

// The first rule that matches the failed pod decides. If no rule matches, the failure counts.
Failure judge_failure(const api::batch::v1::Job& job, const PodView& pod);

// Returns the condition's message if the succeeded indexes satisfy a rule.
std::optional<std::string> early_success(const api::batch::v1::Job& job,
                                         const std::vector<api::IndexRange>& succeeded);

}  // namespace coxswain::controllers
