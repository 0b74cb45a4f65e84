// Lets many watches with selectors sleep through the events that they would discard (decision 0107). One
// thread reads the events of a key prefix once, and wakes only the watches that wait for a label or field of
// the changed object. A woken watch reads from the store as usual, but starts at that event.
//
// Thread-safe. The router must outlive its watchers.
#pragma once

#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "libs/common/base/text_map.h"
#include "libs/store/sieve.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class WatchRouter : public std::enable_shared_from_this<WatchRouter> {
 public:
  // Fewer watchers of one prefix wait in the store, which wakes them a little sooner.
  static constexpr std::size_t kLeastWatchers = 16;
  static constexpr std::size_t kMostDescribedBytes = 16 << 10;  // a larger object wakes all watchers

  explicit WatchRouter(store::Store& store);

  // Like Store::watch(), but the watcher may leave out an event if `sieve` wants neither state of its entry.
  // What `sieve.describe` uses must outlive the watcher.
  Result<std::unique_ptr<store::Watcher>> watch(const std::string& prefix, store::Revision after,
                                                const store::Sieve& sieve);
  // Ends the thread. Watchers that sleep are not woken after this.
  void stop() { thread_ = {}; }

 private:
  struct Group;
  class RoutedWatcher;

  void enqueue(std::weak_ptr<Group> group);
  void run(const std::stop_token& stop);

  store::Store& store_;
  std::mutex mutex_;
  std::condition_variable_any has_work_;
  TextMap<std::shared_ptr<Group>> groups_;  // guarded by mutex_
  std::deque<std::weak_ptr<Group>> ready_;  // guarded by mutex_; the groups with unread events
  std::jthread thread_;                     // last, because it uses the other members
};

}  // namespace coxswain::registry
