#include "services/kubelet/runtime/host/log_turns.h"

#include <algorithm>
#include <thread>

namespace coxswain::kubelet {

LogTurns::LogTurns() : LogTurns(std::max(std::thread::hardware_concurrency() / 2, 1u)) {}

bool LogTurns::enter(std::string_view pod_namespace, std::stop_token stop) {
  std::unique_lock lock(mutex_);
  if (free_ > 0) {
    --free_;
    return true;
  }
  Reader me;
  const std::pair place(arrivals_++, &me);
  waiting_.insert(pod_namespace, place);
  if (me.woken.wait(lock, stop, [&] { return me.has_slot; })) return true;
  waiting_.erase(pod_namespace, place);
  return false;
}

void LogTurns::leave() {
  const std::lock_guard lock(mutex_);
  if (waiting_.empty()) {
    ++free_;
    return;
  }
  Reader& next = *waiting_.pop().second;
  next.has_slot = true;
  next.woken.notify_one();
}

std::size_t LogTurns::waiting() {
  const std::lock_guard lock(mutex_);
  return waiting_.size();
}

}  // namespace coxswain::kubelet
