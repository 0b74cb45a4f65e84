// Remembers users whose small requests took long on I/O threads, and so delayed other clients. The next
// requests of such a user are handled by workers, which serve users round-robin. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {

class SlowUsers {
 public:
  // CPU time thresholds. A request below kLittleUs is ignored. kSlowUs limits one request, and kMostUs all
  // requests in a window.
  static constexpr std::int64_t kLittleUs = 500, kSlowUs = 5'000, kMostUs = 20'000;
  static constexpr std::int64_t kWindowMs = 100, kMemoryMs = 10'000;

  // Records the CPU time of one request of this user.
  void add(const std::string& user, std::int64_t took_us, std::int64_t now_ms);
  bool contains(const std::string& user, std::int64_t now_ms);

 private:
  struct Use {
    std::int64_t window_ends_ms = 0;
    std::int64_t took_us = 0;  // the CPU time used in the current window
    std::int64_t slow_until_ms = 0;
  };
  // No user is slow after this time. It is usually in the past, and then contains() needs no lock.
  std::atomic<std::int64_t> last_until_ms_{0};
  std::mutex mutex_;
  TextMap<Use> uses_;  // guarded by mutex_
};

}  // namespace coxswain::registry
