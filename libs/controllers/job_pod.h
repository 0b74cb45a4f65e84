// The pod fields that the Job controller reads in addition to those in pod_view.h. Only pods that belong to a
// Job have it: the rest of the cluster's pods need no memory for it.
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

  bool tracked = false;       // has the finalizer
  std::int32_t index = -1;    // of an Indexed Job; -1: none
  std::int32_t failures = 0;  // of earlier pods with its index
  std::int32_t ignored_failures = 0;
  std::int64_t finished_ms = 0;  // only right when it has ended, or is being deleted
  std::int64_t restarts = 0;     // of all containers
  std::vector<Exit> exits;       // containers that have failed, those of the init phase last
  std::vector<Condition> conditions;
};

// Returns null if no Job controls the pod and it has no Job finalizer.
std::shared_ptr<const JobPod> read_job_pod(const json::Value& pod);

}  // namespace coxswain::controllers
