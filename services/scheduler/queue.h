// Pods that wait for a node. Pure: time is passed in. Not thread-safe.
//
//   active         next to be tried; active_pods.h says in which order
//   back-off       tried and failed; tried again when its time has come (1 s doubling to 10 s)
//   unschedulable  fits nowhere; waits up to 5 min for a change that helps, in the opinion of the plugins
//                  that refused it
//   gated          a plugin holds it back (Plugin::pre_enqueue) until the pod changes
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/scheduling/plugin.h"
#include "services/scheduler/active_pods.h"
#include "services/scheduler/awaited_changes.h"

namespace coxswain::scheduler {

class Queue {
 public:
  explicit Queue(Plugins plugins = scheduler::plugins()) : plugins_(plugins) {}

  struct Entry {
    PodPointer pod;
    int attempts = 0;
    std::int64_t queued_ms = 0;             // when the pod was first seen
    std::int64_t failed_ms = 0;             // when the last attempt failed
    std::vector<const Plugin*> refused_by;  // empty if the cluster had no nodes
  };

  void set(PodPointer pod, std::int64_t now_ms);  // adds or updates a pod
  void remove(const std::string& key);
  // Removes and returns the next pod to try. The functions below put it back.
  std::optional<Entry> pop(std::int64_t now_ms);
  // Queues a pod that fits on no node. There must have been no change of the cluster since pop().
  void add_unschedulable(Entry entry, std::vector<const Plugin*> refused_by, std::int64_t now_ms);
  void add_backoff(Entry entry, std::int64_t now_ms);  // requeues after a transient failure
  // Retries an unschedulable pod without waiting for a cluster event.
  void try_again(const std::string& key, std::int64_t now_ms);
  // Retries the pods that this cluster change may help.
  void on_change(const ClusterChange& change, std::int64_t now_ms);
  // Returns when pop() may have a pod even if nothing else changes, or -1 for never.
  std::int64_t next_due_ms(std::int64_t now_ms) const;
  // Whether a plugin does not let the pod be scheduled yet (Plugin::pre_enqueue).
  bool holds_back(const std::string& key) const {
    const auto at = entries_.find(key);
    return at != entries_.end() && at->second.subqueue == Subqueue::kGated;
  }
  std::size_t size() const { return entries_.size(); }
  bool contains(const std::string& key) const { return entries_.contains(key); }

 private:
  enum class Subqueue { kActive, kBackoff, kUnschedulable, kGated };
  struct Slot {
    Entry entry;
    Subqueue subqueue = Subqueue::kActive;
    std::int64_t due_ms = 0;  // used in kBackoff and kUnschedulable
  };
  void place(Slot slot, Subqueue where, std::int64_t due_ms);
  void unlink(const Slot& slot);
  void move_due(std::int64_t now_ms);
  void retry(const std::string& key, std::int64_t now_ms);

  const Plugins plugins_;
  TextMap<Slot> entries_;
  ActivePods active_;
  std::set<std::pair<std::int64_t, std::string>> timed_;  // back-off and unschedulable by due time
  AwaitedChanges unschedulable_;
};

}  // namespace coxswain::scheduler
