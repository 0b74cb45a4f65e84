// Finds out whether a watch is too far behind the store. A watch that must parse old versions can be slower
// than the writers, and then never catches up. Its client is better served by 410 and a new list. Pure.
#pragma once

#include <cstdint>

#include "libs/store/store.h"

namespace coxswain::registry {

class WatchLag {
 public:
  static constexpr std::int64_t kMostMs = 10'000;

  // The watch has sent all events up to `sent`. Returns for how long it has lacked a revision that was the
  // store's newest at an earlier call.
  std::int64_t measure_ms(store::Revision sent, store::Revision newest, std::int64_t now_ms) {
    if (sent >= goal_) {
      goal_ = newest;
      since_ms_ = now_ms;
    }
    return now_ms - since_ms_;
  }

  bool is_too_long(store::Revision sent, store::Revision newest, std::int64_t now_ms) {
    return measure_ms(sent, newest, now_ms) > kMostMs;
  }

 private:
  store::Revision goal_ = 0;
  std::int64_t since_ms_ = 0;
};

}  // namespace coxswain::registry
