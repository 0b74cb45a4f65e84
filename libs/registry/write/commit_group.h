// Collects the writes of an I/O thread, so that they pass each step together, and share one sync of the log
// (decision 0057).
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>

#include "libs/http/server.h"
#include "libs/registry/write/seen_objects.h"

namespace coxswain::registry {

// With larger groups, the thread would run out of requests while all of its clients wait for the disk.
inline constexpr std::size_t kCommitsOfGroup = 8;

// Decides whether a thread collects its writes into groups. With few clients, grouping would only leave the
// disk idle.
class GroupingRule {
 public:
  // Grouping is suspended after this many consecutive groups that are less than half full.
  static constexpr int kMisses = 6;
  static constexpr int kSingles = 128;  // the number of ungrouped writes before grouping resumes

  bool groups_next_write() {
    if (singles_ == 0) return true;
    --singles_;
    return false;
  }
  void group_closed(std::size_t writes) {
    misses_ = writes >= kCommitsOfGroup / 2 ? 0 : std::min(misses_ + 1, kMisses);
    if (misses_ == kMisses) singles_ = kSingles;
  }

 private:
  int misses_ = 0;
  int singles_ = kSingles;
};

// Whether this thread should put its next write into a group.
bool groups_next_write();

// The writes of a group share the objects that their admission plugins read. All these writes have arrived
// before the first read, so each one sees every change that was acknowledged before it was sent.
using GroupStep = std::function<bool(SeenObjects&)>;

// Calls `next_step` until it returns false, alternating with the other writes of the group. That begins after
// this thread has read the other requests that have already arrived. `next_step` must not throw.
void run_in_group(const std::shared_ptr<http::Exchange>& exchange, GroupStep next_step);

}  // namespace coxswain::registry
