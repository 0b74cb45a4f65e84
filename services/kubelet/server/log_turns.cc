#include "services/kubelet/server/log_turns.h"

namespace coxswain::kubelet {

bool LogTurns::enter(const std::string& pod, std::stop_token stop) {
  std::unique_lock lock(mutex_);
  const std::uint64_t me = next_++;
  waiting_.insert(pod, me);
  const bool mine = changed_.wait(lock, stop, [&] { return free_ > 0 && waiting_.next() == me; });
  if (mine) {
    waiting_.pop();
    --free_;
  } else {
    waiting_.erase(pod, me);
  }
  changed_.notify_all();  // the next request may be able to start at once
  return mine;
}

void LogTurns::leave() {
  const std::lock_guard lock(mutex_);
  ++free_;
  changed_.notify_all();
}

std::size_t LogTurns::waiting() {
  const std::lock_guard lock(mutex_);
  return waiting_.size();
}

}  // namespace coxswain::kubelet
