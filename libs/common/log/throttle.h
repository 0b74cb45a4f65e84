// Limits how often a repeated message is logged.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>

#include "libs/common/base/clock.h"

namespace coxswain {

// Thread-safe.
class LogThrottle {
 public:
  explicit LogThrottle(std::int64_t pause_ms, const Clock& clock = system_clock())
      : pause_ms_(pause_ms), clock_(clock) {}

  // Whether to write the message: the first time, and then again after each pause. `what` tells messages
  // apart.
  bool due(const std::string& what = {}) {
    constexpr std::size_t kMost = 64;
    const std::int64_t now_ms = clock_.now_ms();
    const std::lock_guard lock(mutex_);
    if (written_ms_.size() >= kMost) written_ms_.clear();
    const auto [at, is_new] = written_ms_.try_emplace(what, now_ms);
    if (!is_new && now_ms - at->second < pause_ms_) return false;
    at->second = now_ms;
    return true;
  }

 private:
  const std::int64_t pause_ms_;
  const Clock& clock_;
  std::mutex mutex_;
  std::map<std::string, std::int64_t> written_ms_;  // by `what`; guarded by mutex_
};

}  // namespace coxswain
