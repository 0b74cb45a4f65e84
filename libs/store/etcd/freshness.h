// Keeps the reads that wait until the copy has reached a certain revision of etcd.
//
// The watch delivers only events below the store's prefix. If another program wrote a revision, no event
// arrives for it, so the copy cannot tell that it is up to date. The store then writes a dummy key, the "tick
// key": when that event arrives, all earlier events have arrived, too. Pure. Used by one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "libs/store/store.h"

namespace coxswain::store::etcd {

class Freshness {
 public:
  using Then = std::function<void(Result<void>)>;

  // kCertain: the watch will have an event of this revision. kSoon: the event comes soon or never.
  // kAfterReplay: the same, but a new watch has to repeat older events first.
  enum class Ours { kCertain, kSoon, kAfterReplay };
  // `then` runs in reached() or expire().
  void wait(Revision revision, Ours ours, std::int64_t now_ms, std::int64_t deadline_ms, Then then);
  // Records that the copy has reached this revision.
  void reached(Revision applied);
  // Reads that have waited until their deadline get kUnavailable.
  void expire(std::int64_t now_ms);

  // When to write the tick key; nullopt: there is no need to.
  std::optional<std::int64_t> tick_at_ms() const;
  void tick_began() { ticking_ = true; }
  // The tick key was written at `revision`; 0: the write failed.
  void tick_ended(Revision revision, std::int64_t now_ms);

 private:
  struct Waiter {
    std::int64_t deadline_ms;
    Then then;
  };
  std::multimap<Revision, Waiter> waiters_;
  Revision unsure_ = 0;  // the latest revision with a waiting read that may belong to another program
  Revision ticked_ = 0;  // the latest revision at which the tick key was written
  std::int64_t tick_at_ms_ = 0;
  bool ticking_ = false;
};

}  // namespace coxswain::store::etcd
