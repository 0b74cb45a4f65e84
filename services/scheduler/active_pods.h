// The pods that are to be tried now, in their order:
//
//   - Pods of a higher priority come first.
//   - Within a priority, namespaces take turns, and so do new pods and those that have failed before.
//   - In a namespace, new pods are tried by their age, and the others by their last attempt.
//
// A user can have thousands of pods with a high priority that fail again and again. So after some retries in
// a row, a new pod is tried, whatever its priority is. Likewise, after some new pods of the highest priority,
// a new pod of a lower priority is tried. Pure; not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <tuple>

#include "libs/common/base/text_map.h"
#include "libs/common/base/turns.h"

namespace coxswain::scheduler {

class ActivePods {
 public:
  static constexpr int kRetriesInARow = 16;
  static constexpr int kFirstInARow = 16;  // new pods of the highest priority

  struct Pod {
    std::string ns, key;
    std::int32_t priority = 0;
    std::int64_t queued_ms = 0;
    std::int64_t failed_ms = 0;  // 0 for a pod that has not failed yet
    friend bool operator==(const Pod&, const Pod&) = default;
  };

  void set(const Pod& pod);  // a known pod keeps its queue position if these fields are unchanged
  void erase(const std::string& key);
  // Removes the next pod, and returns its key. There must be at least one pod.
  std::string pop();
  bool empty() const { return pods_.empty(); }

 private:
  struct Turn {
    std::int64_t failed_ms = 0, queued_ms = 0;
    std::uint64_t number = 0;
    std::string key;
    bool operator<(const Turn& o) const {
      return std::tie(failed_ms, queued_ms, number) < std::tie(o.failed_ms, o.queued_ms, o.number);
    }
  };
  using Lane = std::map<std::int32_t, Turns<Turn>, std::greater<>>;  // non-empty queues, by priority
  struct Known {
    Pod pod;
    std::uint64_t number = 0;
  };
  Lane& lane_of(const Pod& pod) { return pod.failed_ms == 0 ? new_ : failed_; }
  bool new_pod_is_next() const;
  Lane::iterator next_new();  // returns an iterator into new_

  TextMap<Known> pods_;  // by key
  Lane new_, failed_;    // each pod of pods_ is in one of these lanes
  std::uint64_t number_ = 0;
  int retries_ = 1;         // retries since the last new pod; starts at 1 so that a new pod goes first
  int first_ = 0;           // new pods of the highest priority that were tried in a row
  std::int32_t other_ = 0;  // the lower priority that was served last
};

}  // namespace coxswain::scheduler
