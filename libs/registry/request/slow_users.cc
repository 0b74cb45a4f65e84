#include "libs/registry/request/slow_users.h"

#include <algorithm>

namespace coxswain::registry {

// After a request of 5 ms, the user's requests go to workers for 100 ms. Slower requests extend this, up to
// kMemoryMs. A long fixed penalty would hit every busy user, because on a virtual machine even a cheap
// request sometimes seems to take milliseconds.
constexpr std::int64_t kPenaltyFactor = 20;

void SlowUsers::add(const std::string& user, std::int64_t took_us, std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  std::erase_if(uses_, [now_ms](const auto& each) {
    return each.second.window_ends_ms <= now_ms && each.second.slow_until_ms <= now_ms;
  });
  Use& use = uses_[user];
  if (use.window_ends_ms <= now_ms) use = {now_ms + kWindowMs, 0, use.slow_until_ms};
  use.took_us += took_us;
  if (took_us < kSlowUs && use.took_us < kMostUs) return;
  const std::int64_t until_ms = now_ms + std::min(kMemoryMs, use.took_us * kPenaltyFactor / 1000);
  use.slow_until_ms = std::max(use.slow_until_ms, until_ms);
  last_until_ms_.store(std::max(last_until_ms_.load(std::memory_order_relaxed), until_ms),
                       std::memory_order_relaxed);
}

bool SlowUsers::contains(const std::string& user, std::int64_t now_ms) {
  if (now_ms >= last_until_ms_.load(std::memory_order_relaxed)) return false;
  const std::lock_guard lock(mutex_);
  const auto at = uses_.find(user);
  return at != uses_.end() && now_ms < at->second.slow_until_ms;
}

}  // namespace coxswain::registry
