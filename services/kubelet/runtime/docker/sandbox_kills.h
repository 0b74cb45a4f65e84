// Before version 23, Docker can deadlock when two containers leave a network at the same moment
// (moby/moby#46661). Then no pod starts or ends until Docker is restarted. Only sandboxes are in a network,
// and Docker answers a kill after the container has left it. So sandboxes are killed one after the other.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// Thread-safe.
class SandboxKills {
 public:
  static constexpr int kFirstFixedDocker = 23;

  // A kill that hangs holds up the next one only for `longest_turn`.
  explicit SandboxKills(std::chrono::milliseconds longest_turn = std::chrono::seconds(3))
      : longest_turn_(longest_turn) {}

  // Calls `kill` after the kills of all earlier callers, and returns its result.
  Result<void> in_turn(const std::function<Result<void>()>& kill);

 private:
  const std::chrono::milliseconds longest_turn_;
  std::mutex mutex_;
  std::condition_variable changed_;
  // guarded by mutex_
  std::uint64_t arrived_ = 0, begun_ = 0;  // numbers of kills
  std::chrono::steady_clock::time_point turn_ends_;
};

}  // namespace coxswain::kubelet
