// Limits how fast each account, which is a user in one namespace, stores large objects (decision 0114). Every
// watcher of a kind must read each new version whole, however small the patch was, and a daemon that falls
// behind delays all users. Times are milliseconds of one clock. Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {

class WritePacer {
 public:
  // The first kFreeBytes of each object cost nothing. After a pause, an account may store kBurstBytes at
  // once.
  static constexpr std::size_t kFreeBytes = 8 << 10, kBytesPerSecond = 4 << 20, kBurstBytes = 16 << 20;
  // Once a watch of the controller-manager is kLagMs behind, no bytes are free for kStrictMs.
  static constexpr std::int64_t kLagMs = 250, kStrictMs = 30'000;

  void report_lag(std::int64_t lag_ms, std::int64_t now_ms);
  std::size_t free_bytes(std::int64_t now_ms) const;  // of each object

  // Charges the account, and returns how long its write must wait. Returns nothing, and charges nothing, if
  // that would be longer than `most_wait_ms`.
  std::optional<std::int64_t> charge(const std::string& account, std::size_t bytes, std::int64_t most_wait_ms,
                                     std::int64_t now_ms);

 private:
  std::atomic<std::int64_t> strict_until_ms_{INT64_MIN};
  std::mutex mutex_;
  // guarded by mutex_
  TextMap<std::int64_t> paid_until_us_;  // by account: when the rate has caught up with its writes
  std::int64_t next_cleaning_us_ = 0;
};

}  // namespace coxswain::registry
