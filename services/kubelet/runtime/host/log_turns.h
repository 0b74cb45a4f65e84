// Shares the work on logs between namespaces. A few readers work at a time, and namespaces are served
// round-robin. So many readers cannot take the CPU time that the rest of the kubelet and other tenants need.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <stop_token>
#include <string_view>
#include <utility>

#include "libs/common/base/turns.h"

namespace coxswain::kubelet {

// Thread-safe.
class LogTurns {
 public:
  LogTurns();  // with a slot for every second core
  explicit LogTurns(std::size_t slots) : free_(slots) {}

  // Waits for a free slot. Returns false if `stop` was requested first.
  bool enter(std::string_view pod_namespace, std::stop_token stop);
  void leave();
  std::size_t waiting();

 private:
  // Each reader has its own condition variable, because hundreds may wait, and a turn is short.
  struct Reader {
    std::condition_variable_any woken;
    bool has_slot = false;
  };

  std::mutex mutex_;
  // Guarded by mutex_.
  std::size_t free_;  // 0 while a reader waits
  std::uint64_t arrivals_ = 0;
  Turns<std::pair<std::uint64_t, Reader*>> waiting_;
};

}  // namespace coxswain::kubelet
