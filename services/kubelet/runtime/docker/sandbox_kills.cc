#include "services/kubelet/runtime/docker/sandbox_kills.h"

namespace coxswain::kubelet {

Result<void> SandboxKills::in_turn(const std::function<Result<void>()>& kill) {
  using Clock = std::chrono::steady_clock;
  std::unique_lock lock(mutex_);
  const std::uint64_t earlier = arrived_++;
  changed_.wait(lock, [&] { return begun_ == earlier; });
  while (Clock::now() < turn_ends_) changed_.wait_until(lock, Clock::time_point(turn_ends_));
  ++begun_;
  turn_ends_ = Clock::now() + longest_turn_;
  changed_.notify_all();
  lock.unlock();

  Result<void> result = kill();

  lock.lock();
  if (begun_ == earlier + 1) turn_ends_ = {};  // otherwise a later kill has the turn already
  changed_.notify_all();
  return result;
}

}  // namespace coxswain::kubelet
