// Computes the status of a pod: phase, conditions and container statuses. Pure.
#pragma once

#include <map>
#include <string>

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

struct StatusInput {
  const v1::Pod& pod;  // includes the status from the API, whose transition times are kept
  const ObservedPod& observed;
  const PodMemory& memory;
  std::string host_ip;
  std::int64_t unix_ms;
};

v1::PodStatus compute_status(const StatusInput& input);

// The error for a log request: why a container that has not run yet is waiting.
std::string why_no_logs(const v1::PodStatus& status, const std::string& container);

// Whether the container's last run has ended and no restart follows.
bool has_ended(const v1::PodStatus& status, const std::string& container);

// The ids of the containers with the logs of the last run and of the previous run; "" if there is no such
// run.
struct LoggedRuns {
  std::string latest, previous;
};
std::map<std::string, LoggedRuns> logged_runs(const ObservedPod& observed, const v1::PodStatus& status);

inline bool is_over(const v1::PodStatus& status) {
  return status.phase == "Succeeded" || status.phase == "Failed";
}

}  // namespace coxswain::kubelet
