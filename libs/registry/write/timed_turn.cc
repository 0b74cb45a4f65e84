#include "libs/registry/write/timed_turn.h"

#include <utility>

namespace coxswain::registry {

std::shared_ptr<TimedTurn> TimedTurn::begin(WriteTurns::Turn turn, http::Exchange& exchange) {
  auto timed = std::make_shared<TimedTurn>();
  timed->turn_ = std::move(turn);
  // The exchange destroys the task in any case: after it has run, or when the client is gone.
  std::shared_ptr<void> expiry(nullptr, [weak = std::weak_ptr(timed)](void*) {
    if (const auto held = weak.lock()) held->expire();
  });
  exchange.post(kLongestMs, [expiry = std::move(expiry)]() mutable { expiry.reset(); });
  return timed;
}

bool TimedTurn::has_expired() const {
  const std::lock_guard lock(mutex_);
  return turn_ == nullptr;
}

void TimedTurn::expire() {
  // Destroying the Turn wakes the next write, so that happens after the mutex is released.
  WriteTurns::Turn released;
  const std::lock_guard lock(mutex_);
  released = std::move(turn_);
}

}  // namespace coxswain::registry
