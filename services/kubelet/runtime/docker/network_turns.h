// Before version 23, Docker can deadlock when two containers leave a network at the same moment
// (moby/moby#46661). Then no pod starts or ends until Docker is restarted. Only sandboxes are in a network.
// A sandbox leaves it before Docker answers a kill request or a failed start request, so these requests are
// serialized.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/base/turns.h"

namespace coxswain::kubelet {

// Thread-safe.
class NetworkTurns {
 public:
  static constexpr int kFirstFixedDocker = 23;

  // A request that hangs holds up the next one only for `longest_turn`. `longest_wait` also limits how long
  // the kubelet takes to stop.
  explicit NetworkTurns(std::chrono::milliseconds longest_turn = std::chrono::seconds(10),
                        std::chrono::milliseconds longest_wait = std::chrono::seconds(30))
      : longest_turn_(longest_turn), longest_wait_(longest_wait) {}

  // Calls `request` after the earlier ones of its group, and returns its result. Groups are served
  // round-robin. Returns kResourceExhausted if the wait times out.
  Result<void> run(std::string_view group, const std::function<Result<void>()>& request);

 private:
  using Clock = std::chrono::steady_clock;

  const std::chrono::milliseconds longest_turn_, longest_wait_;
  std::mutex mutex_;
  std::condition_variable changed_;
  // guarded by mutex_
  Turns<std::uint64_t> waiting_;  // the numbers of the callers
  std::uint64_t callers_ = 0, holder_ = 0;
  Clock::time_point turn_ends_;
};

}  // namespace coxswain::kubelet
