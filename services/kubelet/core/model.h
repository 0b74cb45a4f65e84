// The values that the kubelet's pure core works on: what runs (as the runtime reports it) and what the
// kubelet remembers from one plan to the next. No clock, no I/O. Times are milliseconds; 0 is "never".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/types/core_v1.h"
#include "services/kubelet/runtime/containers.h"

namespace coxswain::kubelet {

namespace v1 = api::core::v1;

// A monotonic time and a wall-clock time. `ms` is not affected when the system clock is set, so the
// kubelet measures all delays with it. `unix_ms` is the time of day, which the API and the runtime use.
struct Now {
  Now(std::int64_t now_ms, std::int64_t now_unix_ms) : ms(now_ms), unix_ms(now_unix_ms) {}
  std::int64_t ms, unix_ms;
};

struct ObservedPod {
  std::vector<ObservedContainer> sandboxes;
  std::vector<ObservedContainer> containers;  // every attempt that still exists

  const ObservedContainer* find(const std::string& id) const;  // also finds sandboxes
  const ObservedContainer* latest(const std::string& name) const;
  const ObservedContainer* previous(const std::string& name) const;  // the attempt before the latest
  const ObservedContainer* sandbox() const;                          // the newest sandbox
  bool any_running() const;                                          // ignores sandboxes
};

// The probe results of one container (by container id). Absent: no verdict yet.
struct ProbeVerdict {
  bool started = false;       // startup probe passed
  bool ready = false;         // readiness probe passed
  bool must_restart = false;  // liveness or startup probe reached its failureThreshold
  std::string message;
  std::optional<std::int64_t> grace_s{};  // the probe's own grace period
};

enum class ImageStep { kUnknown, kPulling, kPresent };

// Why a container has not been started yet (by container name); cleared when it starts. An image volume has
// such a note, too (image_volumes.h).
struct StartNote {
  ImageStep image = ImageStep::kUnknown;
  std::string reason;  // "" or ErrImagePull, CreateContainerConfigError, ...
  std::string message;
  std::int64_t retry_at_ms = 0;  // the earliest time for a retry
  // "repository@sha256:..." once the image is present; empty if it was never pulled.
  std::string image_digest{};
};

// A container that is being stopped (by container id).
enum class KillStage { kHook, kTermSent, kKillSent };
struct KillState {
  KillStage stage = KillStage::kHook;
  std::int64_t since_ms = 0;  // when stopping began: the grace period counts from here
  std::int64_t grace_ms = 0;
  std::int64_t signalled_ms = 0;  // when the last signal was sent
  bool hook_done = false;
};

// The postStart hook of a container. The container does not count as started until the hook has succeeded.
enum class PostStart { kRunning, kFailed };

// The status reason and message for a pod that the kubelet has stopped or never started.
struct Ended {
  std::string reason;
  std::string message;
  bool disruption = false;  // the node is the cause, so the pod gets the condition DisruptionTarget
};

// The reason why a pod's resize is pending.
struct PendingResize {
  std::string reason;  // Deferred: the resize fits once other pods end; Infeasible: it never fits
  std::string message;
  bool operator==(const PendingResize&) const = default;
};

// A container that has not been resized to its allocated resources yet (by container id).
struct OldSize {
  v1::ResourceRequirements has;
  StartNote failure{};  // the error of the last resize attempt
};

struct PodMemory {
  bool admitted = false;       // the pod fits this node, or was running before this kubelet started
  std::optional<Ended> ended;  // set on rejection or eviction; never cleared
  std::map<std::string, ProbeVerdict> probes;
  std::map<std::string, StartNote> notes;
  std::map<std::string, KillState> kills;
  std::set<std::string> to_restart;             // ids of containers that were stopped in order to start again
  std::map<std::string, PostStart> post_start;  // by container id; absent: no hook, or it has succeeded
  std::map<std::string, OldSize> old_sizes;
  std::optional<PendingResize> pending_resize;
  std::optional<std::int64_t> ending_since_ms;  // when the kubelet began to stop the pod's containers
  bool volumes_ready = false;
  bool empty_dirs_removed = false;  // set after the pod has finished
  bool remains_go = false;          // the finished pod's containers are garbage-collected (remains.h)
  bool files_go = false;  // disk space is needed at once, so the containers and the folder are removed
  bool folder_removed = false;
  StartNote volumes;               // why the volumes are not ready
  StartNote sandbox;               // why the sandbox could not be created
  std::int64_t first_seen_ms = 0;  // unix time: startTime when the API has none yet
  bool removed = false;            // the object is gone from the API
  bool object_deleted = false;     // the kubelet has asked the API to delete the object
};

}  // namespace coxswain::kubelet
