#include "libs/registry/flow/write_pacer.h"

#include <algorithm>

namespace coxswain::registry {
namespace {

constexpr std::int64_t us_to_store(std::size_t bytes) {
  return static_cast<std::int64_t>(bytes * 1'000'000 / WritePacer::kBytesPerSecond);
}

}  // namespace

void WritePacer::report_lag(std::int64_t lag_ms, std::int64_t now_ms) {
  if (lag_ms >= kLagMs) strict_until_ms_.store(now_ms + kStrictMs, std::memory_order_relaxed);
}

std::size_t WritePacer::free_bytes(std::int64_t now_ms) const {
  return now_ms < strict_until_ms_.load(std::memory_order_relaxed) ? 0 : kFreeBytes;
}

std::optional<std::int64_t> WritePacer::charge(const std::string& account, std::size_t bytes,
                                               std::int64_t most_wait_ms, std::int64_t now_ms) {
  constexpr std::int64_t kBurstUs = us_to_store(kBurstBytes);
  const std::int64_t now_us = now_ms * 1000;
  const std::lock_guard lock(mutex_);
  if (now_us >= next_cleaning_us_) {
    std::erase_if(paid_until_us_, [now_us](const auto& each) { return each.second <= now_us; });
    next_cleaning_us_ = now_us + kBurstUs;
  }
  std::int64_t& paid_until_us = paid_until_us_[account];
  const std::int64_t until_us = std::max(paid_until_us, now_us) + us_to_store(bytes);
  const std::int64_t wait_ms = std::max<std::int64_t>(0, until_us - kBurstUs - now_us) / 1000;
  if (wait_ms > most_wait_ms) return std::nullopt;
  paid_until_us = until_us;
  return wait_ms;
}

}  // namespace coxswain::registry
