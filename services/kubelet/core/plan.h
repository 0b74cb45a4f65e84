// The kubelet's decisions: what to do next for one pod. Pure: the same input gives the same actions.
//
// Actions are steps of a level-triggered loop: the worker executes them, observes the pod and plans again
// until nothing is left. Doing an action twice is harmless, so a kubelet may die between any two of them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/kubelet/core/model.h"
#include "services/kubelet/core/pod_state.h"

namespace coxswain::kubelet {

enum class ActionKind {
  kPrepareVolumes,
  kCreateSandbox,    // attempt (each comment lists the Action fields that are used)
  kEnsureImage,      // container: its name, or image_note_name() of a volume
  kStartContainer,   // container, attempt, backoff_ms, round
  kResizeContainer,  // container, id
  kBeginKill,        // id, grace_ms, reason, message: hook, then SIGTERM
  kSendTerm,         // id
  kSendKill,         // id
  kStopSandbox,      // id
  kRemoveContainer,  // id: a dead container or sandbox that is not needed any more
  kRemoveEmptyDirs,  // the pod has ended, so its emptyDir volumes are deleted
  kTearDownVolumes,
  kDeleteObject,  // everything is gone: the API may drop the pod
};

struct Action {
  ActionKind kind;
  std::string container;
  std::string id;
  int attempt = 0;
  std::int64_t backoff_ms = 0;
  int round = 0;
  std::int64_t grace_ms = 0;
  std::string message;
  bool restart = false;   // kBeginKill: the container restarts regardless of its exit code
  bool ends_pod = false;  // kBeginKill: the whole pod is terminating
};

struct Plan {
  std::vector<Action> actions;
  std::int64_t wake_at_ms = 0;  // the latest Now::ms for the next plan; 0: only after a change
};

inline constexpr std::int64_t kMinimumGraceMs = 2'000;  // the minimum time between SIGTERM and SIGKILL

Plan make_plan(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory, Now now);

}  // namespace coxswain::kubelet
