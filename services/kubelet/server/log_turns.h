// Limits concurrent log requests with a start time. They are expensive, because the container runtime reads
// and skips all older lines. A few of them run at a time, and pods are served round-robin.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <stop_token>
#include <string>

#include "libs/common/base/turns.h"

namespace coxswain::kubelet {

// Thread-safe.
class LogTurns {
 public:
  explicit LogTurns(std::size_t places) : free_(places) {}

  // Waits for a free slot. Returns false if `stop` was requested first.
  bool enter(const std::string& pod, std::stop_token stop);
  void leave();
  std::size_t waiting();

 private:
  std::mutex mutex_;
  std::condition_variable_any changed_;
  // Guarded by mutex_.
  std::size_t free_;
  std::uint64_t next_ = 0;
  Turns<std::uint64_t> waiting_;
};

}  // namespace coxswain::kubelet
