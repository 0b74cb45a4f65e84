// The pods of this node, and the kubelet's state for each. One worker at a time owns a pod and changes its
// entry. Other threads post their changes to the pod's inbox, which the worker reads at the start of the
// pod's next sync. A pod can block its worker for minutes, so the inbox keeps only the latest change of each
// topic.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libs/controllers/work_queue.h"
#include "services/kubelet/core/container_spec.h"
#include "services/kubelet/core/model.h"
#include "services/kubelet/core/status.h"

namespace coxswain::kubelet {

struct Footprint;

struct PodEntry {
  using Change = std::function<void(PodEntry&)>;
  using Inbox = std::vector<std::pair<std::string, Change>>;  // pairs of topic and change
  struct Removal {
    std::int64_t pause_ms = 0;
    std::int64_t retry_at_ms = 0;
  };

  // Records why a container cannot start, and when to retry.
  void start_failed(const std::string& container, const std::string& reason, const std::string& message,
                    std::int64_t retry_at_ms);

  // Takes a version of the pod from the API. The pod keeps the size of `allocated` until the node has
  // capacity for the size of `wanted`.
  void set_pod(std::shared_ptr<const v1::Pod> wanted, const v1::Pod& allocated);

  std::mutex inbox_mutex;
  Inbox inbox;                  // guarded by inbox_mutex
  std::set<std::string> dirty;  // container ids to inspect; guarded by inbox_mutex
  // By container name; nullopt: before the first status. Guarded by inbox_mutex.
  std::optional<std::map<std::string, LoggedRuns>> logged;
  std::shared_ptr<const Footprint> footprint;  // null: before the first status; guarded by inbox_mutex
  // When the pod was evicted, by PodManagerOptions::clock. Its worker may not know yet. Guarded by
  // inbox_mutex.
  std::optional<std::int64_t> evicted_ms;
  // When the deletion's grace period ends, by the same clock; guarded by inbox_mutex.
  std::optional<std::int64_t> grace_ends_ms;
  // Only the worker that has the pod uses the fields below.
  std::shared_ptr<const v1::Pod> pod;      // the pod with its allocated resources (core/resize.h)
  std::shared_ptr<const v1::Pod> resized;  // the pod in the API, if its size differs; else null
  bool sizes_unknown = false;              // an earlier kubelet may have resized its containers
  ObservedPod observed;
  PodMemory memory;
  // The size of each container's latest attempt, by container name; "" is the sandbox.
  std::map<std::string, ProgramSize> programs;
  // The id of the image that the pod may use, for each note in the state ImageStep::kPresent. The tag may
  // point to another image by the time the container starts.
  std::map<std::string, std::string> image_ids;
  std::map<std::string, Removal> removals;  // failed removals, by container id
  std::int64_t rests_until_ms = 0;  // the end of the pauses after containers with a faulty configuration
  std::int64_t log_reading_ms = 0;  // see LogKeeper::keep()
  bool forgetting = false;          // containers are being removed: no more statuses
  bool keeps_status = false;        // like `forgetting`, until the API has the final status
  bool watching = false;
  std::int64_t volumes_rest_until_ms = 0;            // no volume refresh before this time of system_clock()
  bool volumes_are_usable = false;                   // the volumes were prepared for the current sandbox
  int sandbox_failures = 0;                          // consecutive failures in the runtime
  std::optional<std::int64_t> address_wait_ends_ms;  // see PodManager::waits_for_address()
  int volume_failures = 0;                           // consecutive failures
  bool volumes_are_old = false;                      // a refresh is due at volumes_rest_until_ms
  std::int64_t tokens_until_ms = 0;  // when to check the tokens in the volumes again; 0: there are none
};

// Thread-safe.
class PodEntries {
 public:
  using EntryPtr = std::shared_ptr<PodEntry>;

  PodEntries();

  // --- What the API has ---------------------------------------------------------------------------------
  void set_pod(std::shared_ptr<const v1::Pod> pod);  // creates an entry for a new pod
  void pod_gone(const std::string& uid);             // its entry stays until erase()
  std::vector<std::shared_ptr<const v1::Pod>> pods() const;
  std::shared_ptr<const v1::Pod> pod(const std::string& uid) const;  // null: the API has none

  // --- What this node has -------------------------------------------------------------------------------
  EntryPtr find(const std::string& uid) const;  // null: there is none
  std::map<std::string, EntryPtr> all() const;  // by pod uid
  void erase(const std::string& uid);
  std::size_t gone_pods(const std::string& ns) const;  // counts entries whose pod has left the API
  // Both do nothing for a pod without an entry. A change replaces a pending change with the same topic.
  void post(const std::string& uid, const std::string& topic, PodEntry::Change change);
  void mark_dirty(const std::string& uid, const std::string& container_id);

  // The uids of pods that need a sync. Namespaces are served round-robin.
  WorkQueue& queue() { return queue_; }

 private:
  std::string namespace_of(const std::string& uid) const;

  WorkQueue queue_;
  mutable std::mutex mutex_;                 // queue_ locks it, so do not use queue_ while you hold it
  std::map<std::string, EntryPtr> entries_;  // by pod uid; guarded by mutex_
  std::map<std::string, std::shared_ptr<const v1::Pod>> wanted_;  // the API's pods; guarded by mutex_
  std::map<std::string, std::string> gone_;  // the namespaces of deleted pods, by uid; guarded by mutex_
};

}  // namespace coxswain::kubelet
