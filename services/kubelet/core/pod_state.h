// Derives the state of a pod from the API and the runtime: which containers have ended permanently, and how
// long each must wait for its next attempt. Both the plan and the status use these functions. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "libs/api/rules/resources.h"
#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

inline constexpr std::int64_t kBackoffFirstMs = 10'000;
inline constexpr std::int64_t kBackoffMaxMs = 300'000;
inline constexpr std::int64_t kBackoffResetMs = 600'000;  // a run of this length resets the back-off

// Limits for one pod. A larger pod would harm the others, because the runtime has processes per container.
inline constexpr std::size_t kMostContainers = 100;
inline constexpr std::size_t kMostVolumes = 500;
inline constexpr std::size_t kMostVolumeMounts = 1'000;
inline constexpr std::size_t kMostSubPaths = 500;    // each is a mount on the host, too
inline constexpr std::size_t kMostFolders = 10'000;  // the runtime creates them before the pod's limits apply

// Converts seconds from a pod's spec to milliseconds. The result is between 0 and a thousand years, so that
// sums cannot overflow.
inline std::int64_t to_ms(std::int64_t seconds) {
  return std::clamp<std::int64_t>(seconds, 0, 31'536'000'000) * 1000;
}

// The pod's deletionGracePeriodSeconds if it is set, otherwise its terminationGracePeriodSeconds.
inline std::int64_t deletion_grace_ms(const v1::Pod& pod) {
  return to_ms(
      pod.metadata.deletionGracePeriodSeconds.value_or(pod.spec.terminationGracePeriodSeconds.value_or(30)));
}

const v1::Container* find_container(const v1::Pod& pod, const std::string& name, bool* init = nullptr);
const v1::EphemeralContainer* find_ephemeral(const v1::Pod& pod, const std::string& name);
// Converts an ephemeral container to a container. Only its target is lost.
v1::Container as_container(const v1::EphemeralContainer& container);
// How many of the pod's ephemeral containers this kubelet starts. The pod keeps running if it has more.
std::size_t most_ephemeral(const v1::Pod& pod);
using api::is_sidecar;
std::string container_hash(const v1::Container& container);
// Whether the restart policy restarts the container after this exit code.
bool restarts(const v1::Pod& pod, const v1::Container& container, bool init, int exit_code);
// Also true when the kubelet has stopped the container for a restart, even if it exited with code 0.
bool starts_again(const v1::Pod& pod, const v1::Container& container, bool init,
                  const ObservedContainer& dead, const PodMemory& memory);
// The container's status in the API; null: there is none yet. It is the only record when the runtime has lost
// the container, as after `./dev down`.
const v1::ContainerStatus* reported(const v1::Pod& pod, const std::string& name);
// How the last run of a lost container ended; nullopt: it never ran.
api::Box<v1::ContainerStateTerminated> lost_end(const v1::ContainerStatus& status);
// The restart count of the next container with this name. `latest` is the newest attempt in the runtime, or
// null.
int next_attempt(const v1::Pod& pod, const std::string& name, const ObservedContainer* latest);
std::int64_t owed_backoff_ms(const ObservedContainer& dead);  // the delay before the next attempt
// Returns the remaining back-off of the container. A container with a new image starts without a back-off.
std::int64_t backoff_left_ms(const v1::Container& container, const ObservedContainer& dead,
                             std::int64_t unix_ms);
std::int64_t next_backoff_ms(const ObservedContainer* dead);  // the back-off to record in the next attempt

// The action RestartAllContainers begins a new round, in which the pod starts from the beginning in the same
// sandbox. The runtime stores the round of each container, so a new kubelet continues an interrupted restart.
struct Round {
  int number = 0;            // the containers of earlier rounds must run again
  bool is_pending = false;   // a rule has matched, and this round has no container yet
  std::int64_t wait_ms = 0;  // the remaining back-off of the container whose rule has matched first
  bool reruns_lost = false;  // the rule of a lost container has matched, so all lost containers run again
};
inline constexpr const char* kRestartingAll = "RestartingAllContainers";  // a reason in container statuses
bool may_restart_all(const v1::Pod& pod);
Round current_round(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory,
                    std::int64_t unix_ms);
// Whether this exit was the first in its round to match a rule. The restart itself causes later ones.
bool ended_its_round(const v1::Pod& pod, const ObservedPod& observed, const ObservedContainer& dead);
// Whether an application container that the runtime has lost must not start again.
bool ended_before_loss(const v1::Pod& pod, const v1::Container& container, const Round& round);

bool initialized(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory, int round);
bool is_started(const v1::Container& container, const ObservedContainer* observed, const PodMemory& memory);
bool init_failed(const v1::Pod& pod, const ObservedPod& observed, int round);  // failed, with no retry
// Whether all containers have ended and none will restart.
bool containers_finished(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory,
                         const Round& round);
bool deadline_exceeded(const v1::Pod& pod, const PodMemory& memory, std::int64_t unix_ms);
std::string refusal(const v1::Pod& pod);  // why this kubelet refuses to run the pod; empty: it may run
std::int64_t start_time_ms(const v1::Pod& pod, const PodMemory& memory);

}  // namespace coxswain::kubelet
