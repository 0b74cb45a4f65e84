#include "services/kubelet/runtime/docker/network_turns.h"

#include <algorithm>

namespace coxswain::kubelet {

Result<void> NetworkTurns::run(std::string_view group, const std::function<Result<void>()>& request) {
  const Clock::time_point last = Clock::now() + longest_wait_;
  std::unique_lock lock(mutex_);
  const std::uint64_t caller = ++callers_;
  waiting_.insert(group, caller);
  const auto is_next = [&] { return waiting_.next() == caller; };
  const auto has_turn = [&] { return is_next() && Clock::now() >= turn_ends_; };
  while (!has_turn() && Clock::now() < last)
    changed_.wait_until(lock, Clock::time_point(is_next() ? std::min(last, turn_ends_) : last));
  const bool is_late = !has_turn();
  if (is_late)
    waiting_.erase(group, caller);
  else
    waiting_.pop();
  changed_.notify_all();
  if (is_late) {
    return make_error(ErrorCode::kResourceExhausted,
                      "Docker is still busy with the network of other pods: the kubelet will try again");
  }
  holder_ = caller;
  turn_ends_ = Clock::now() + longest_turn_;
  lock.unlock();

  Result<void> result = request();

  lock.lock();
  if (holder_ == caller) turn_ends_ = {};
  changed_.notify_all();
  return result;
}

}  // namespace coxswain::kubelet
