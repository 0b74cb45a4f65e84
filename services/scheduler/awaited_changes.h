// Tracks which pods wait for which cluster events. Each event is checked against the pods that wait for its
// kind. Users control the number of pods and events, so each namespace has a budget of comparisons. Once the
// budget is spent, the namespace's pods are retried a little later, whether or not the events help them.
// Pure: time is passed in. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/text_map.h"

namespace coxswain::scheduler {

class AwaitedChanges {
 public:
  static constexpr std::int64_t kComparisonUs = 10;  // the time charged for one comparison
  static constexpr std::int64_t kInAdvanceUs = 1'000'000;
  static constexpr std::int64_t kRetryMs = 10'000;

  // `events` are ClusterEvents.
  void insert(unsigned events, const std::string& ns, const std::string& key);
  void erase(unsigned events, const std::string& ns, const std::string& key);
  // Calls `compare` with the keys of the pods that wait for any of these events. It must not change this
  // object.
  void for_each(unsigned events, std::int64_t now_ms, const std::function<void(const std::string&)>& compare);
  // Returns the pods that must be retried because their comparisons were skipped.
  std::vector<std::string> take_due(std::int64_t now_ms);
  // Returns when take_due() may next return pods, or -1 for never.
  std::int64_t next_due_ms() const { return due_.empty() ? -1 : due_.begin()->first; }

 private:
  struct Namespace {
    std::size_t pods = 0;
    std::int64_t busy_until_us = 0;  // when the time charged for comparisons ends
    unsigned missed = 0;             // the events that were not compared
    std::int64_t due_ms = 0;         // when the pods that missed these events are retried
  };
  bool may_compare(const std::string& ns, std::size_t pods, unsigned events, std::int64_t now_ms);

  std::map<unsigned, std::map<std::string, std::set<std::string>>> pods_;  // events -> namespace -> keys
  TextMap<Namespace> namespaces_;                                          // the namespaces with waiting pods
  std::set<std::pair<std::int64_t, std::string>> due_;  // the namespaces that have missed events
};

}  // namespace coxswain::scheduler
