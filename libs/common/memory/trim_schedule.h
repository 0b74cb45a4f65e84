// Decides when a process gives its free memory back to the system. Pure.
#pragma once

#include <cstdint>

namespace coxswain::memory {

// A burst of work leaves free memory in the heap. Returning it during the burst would only cause page faults,
// so it is returned when the process has become quiet. A process that is never quiet returns it once a
// minute.
class TrimSchedule {
 public:
  static constexpr std::int64_t kTickMs = 1000;

  // Call it once a tick, with the totals of the process.
  bool is_due(std::int64_t processor_ms, std::int64_t page_faults) {
    quiet_ticks_ = processor_ms - processor_ms_ < kTickMs / 10 ? quiet_ticks_ + 1 : 0;
    processor_ms_ = processor_ms;
    const bool has_grown = page_faults - page_faults_ >= kFaultsOfBurst;
    if (++ticks_ < kMostTicks && !(has_grown && quiet_ticks_ >= kQuietTicks)) return false;
    ticks_ = quiet_ticks_ = 0;
    page_faults_ = page_faults;
    return true;
  }

 private:
  static constexpr std::int64_t kFaultsOfBurst = 512;  // 2 MiB
  static constexpr int kQuietTicks = 2;                // the caches of the store and of threads expire before
  static constexpr int kMostTicks = 60;

  int ticks_ = 0, quiet_ticks_ = 0;  // since the last trim
  std::int64_t processor_ms_ = 0;    // at the last tick
  std::int64_t page_faults_ = 0;     // at the last trim
};

}  // namespace coxswain::memory
