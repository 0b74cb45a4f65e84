// Serves watches. All watchers share one ring of recent events, and each has a cursor into it. There is a
// wake list per prefix, so an event costs time only for the watchers that wait for it. A watcher that falls
// behind the ring reads from the engine's history until it has caught up.
//
// Threads: publish(), expire() and trim() belong to the store's thread; everything else is for any thread.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/store/change_flags.h"
#include "libs/store/mvcc/history.h"
#include "libs/store/mvcc/state.h"

namespace coxswain::store {

class Hub : public std::enable_shared_from_this<Hub> {
 public:
  using Wakes = std::vector<std::function<void()>>;

  Hub(std::size_t max_events, std::size_t max_bytes) : max_events_(max_events), max_bytes_(max_bytes) {}

  // Start-up: the ring is empty and history is in the engine up to `revision`. Without a history, a watcher
  // that falls behind the ring gets kCompacted.
  void start(std::shared_ptr<const History> history, Revision revision, Revision compacted);
  // Call it when the state was replaced by a later one. All watchers continue from the new history, or get
  // kCompacted if there is no history. `before_wakes` runs when the hub knows the new state.
  void restart(Revision revision, Revision compacted, const std::function<void()>& before_wakes = nullptr);
  // Makes all watchers return kUnavailable from now on, and wakes the armed watchers.
  void close();
  // Like close(), but with the reason `why`. A call with an empty reason ends the refusal.
  void refuse(std::string why);

  // Commits `plan` to `state` and the ring as one step for all readers; a plan without events only advances
  // bookmarks. The caller runs `wakes` later.
  void publish(const State::Plan& plan, State* state, Wakes* wakes);
  // Marks the events up to `revision` as too old for the ring.
  void expire(Revision revision);
  // Drops the events that have expired or exceed the ring's bounds. The engine must have all published
  // events.
  void trim();

  // Finds the keys below `prefix` that changed after `revision` and up to `upto`, and returns their versions
  // as of `revision`. Returns false if the ring does not have all of these events. The keys in `overlay` stay
  // valid as long as `*keep`.
  bool undo(Revision revision, Revision upto, std::string_view prefix, Overlay* overlay,
            std::vector<EventPtr>* keep) const;

  Result<std::unique_ptr<Watcher>> watch(std::string_view prefix, Revision after);
  std::int64_t watchers() const;

  ChangeFlag change_flag(std::string_view key);
  // Sets all change flags and replaces the state, so that no flag can be handed out between these steps.
  void replace_state(State* state, State&& fresh);

 private:
  friend class HubWatcher;
  struct Waiter {
    std::function<void()> wake;  // set while the waiter is armed
    std::size_t position = 0;    // the index in the bucket's list while armed
    std::uint64_t next = 0;      // the sequence number of the first unscanned event
    Revision handed = 0;         // all matching events up to this revision were delivered
  };
  struct Bucket {
    std::vector<Waiter*> armed;
    std::size_t members = 0;
  };
  using Buckets = std::map<std::string, Bucket, std::less<>>;

  std::uint64_t next_sequence() const { return first_ + ring_.size(); }
  std::uint64_t sequence_after(Revision revision) const;
  void wake_key(std::string_view key, std::uint64_t sequence, Revision revision, Wakes* wakes);
  Result<void> check_open() const;
  void set_flag_of(const Event& event);
  void set_all_flags();
  Wakes disarm_all();
  static std::function<void()> disarm(Bucket* bucket, Waiter* waiter);

  const std::size_t max_events_;
  const std::size_t max_bytes_;

  mutable std::mutex mutex_;  // guards everything below
  std::shared_ptr<const History> history_;
  bool closed_ = false;
  std::string refusal_;
  std::deque<EventPtr> ring_;
  std::uint64_t first_ = 1;  // sequence number of ring_.front()
  std::size_t bytes_ = 0;
  Revision floor_ = 0;     // the ring has every event in (floor_, revision_]
  Revision revision_ = 0;  // the latest published revision
  Revision compacted_ = 0;
  Revision expired_ = 0;
  Buckets buckets_;
  std::int64_t watchers_ = 0;
  TextMap<std::shared_ptr<std::atomic<bool>>> flags_;  // the change flags that are not set yet
  std::size_t flags_after_sweep_ = 0;
};

}  // namespace coxswain::store
