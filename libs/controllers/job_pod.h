// The pod fields that the Job controller reads in addition to those in pod_view.h. Only pods that belong to a
// Job store these fields, which saves memory.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::controllers {

// Keeps a pod until its Job has counted it.
inline constexpr std::string_view kJobFinalizer = "batch.kubernetes.io/job-tracking";
inline constexpr std::string_view kJobIndex = "batch.kubernetes.io/job-completion-index";
inline constexpr std::string_view kJobIndexFailures = "batch.kubernetes.io/job-index-failure-count";
inline constexpr std::string_view kJobIndexIgnored = "batch.kubernetes.io/job-index-ignored-failure-count";

struct JobPod {
  struct Exit {
    std::string container;
    std::int32_t code = 0;
  };
  struct Condition {
    std::string type;
    std::string status;
  };

  bool tracked = false;       // the pod has the Job finalizer
  std::int32_t index = -1;    // the completion index in an Indexed Job, or -1
  std::int32_t failures = 0;  // the failures of earlier pods with the same index
  std::int32_t ignored_failures = 0;
  std::int64_t finished_ms = 0;  // valid only if the pod has ended or is being deleted
  std::int64_t restarts = 0;     // the sum over all containers
  std::vector<Exit> exits;       // the failed containers; init containers come last
  std::vector<Condition> conditions;
};

// Returns null if no Job controls the pod and it has no Job finalizer.
std::shared_ptr<const JobPod> read_job_pod(const json::Value& pod);

}  // namespace coxswain::controllers
