// A lock of WriteTurns that expires. Its holder may wait for webhooks and worker threads, and a hostile
// client can prolong both. An expired lock is safe, because the store still refuses a write of an outdated
// object.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>

#include "libs/http/server.h"
#include "libs/registry/write/turns.h"

namespace coxswain::registry {

// Thread-safe. Its destruction releases the lock.
class TimedTurn {
 public:
  static constexpr std::int64_t kLongestMs = 2'000;
  // The lock also expires when `exchange` ends or its client disconnects.
  static std::shared_ptr<TimedTurn> begin(WriteTurns::Turn turn, http::Exchange& exchange);
  bool has_expired() const;

 private:
  void expire();

  mutable std::mutex mutex_;
  WriteTurns::Turn turn_;  // guarded by mutex_
};

}  // namespace coxswain::registry
