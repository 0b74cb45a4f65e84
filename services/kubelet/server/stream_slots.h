// The slots for open logs, exec, attach and port-forward. A pod can keep such a thread waiting after its
// client has gone, and the api-server then no longer counts it for any user. So each namespace may hold only
// as many slots as are still free, which is half of all slots if it is alone. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace coxswain::kubelet {

class StreamSlots {
 public:
  using Slot = std::shared_ptr<const void>;  // it must not outlive this object

  explicit StreamSlots(int total) : free_(total) {}

  // Returns null if the namespace has its share.
  Slot take(const std::string& ns) {
    std::unique_lock lock(mutex_);
    const auto known = held_.find(ns);
    if ((known == held_.end() ? 0 : known->second) >= free_) return nullptr;
    const auto held = held_.try_emplace(ns).first;
    ++held->second;
    --free_;
    lock.unlock();
    return Slot(this, [this, held](const void*) {
      const std::lock_guard again(mutex_);
      ++free_;
      if (--held->second == 0) held_.erase(held);
    });
  }

 private:
  std::mutex mutex_;
  // Guarded by mutex_.
  std::map<std::string, int> held_;  // by namespace
  int free_;
};

}  // namespace coxswain::kubelet
