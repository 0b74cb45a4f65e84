// One lock for each key, for work that another party can make hang. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <set>
#include <string>

namespace coxswain {

class KeyedLocks {
 public:
  using Lock = std::shared_ptr<const void>;  // it must not outlive this object

  // Returns null if another thread keeps the key for longer than `timeout_ms`.
  Lock lock(const std::string& key, std::int64_t timeout_ms) {
    std::unique_lock guard(mutex_);
    if (!freed_.wait_for(guard, std::chrono::milliseconds(timeout_ms), [&] { return !held_.contains(key); }))
      return nullptr;
    const auto held = held_.insert(key).first;
    guard.unlock();
    return Lock(this, [this, held](const void*) {
      const std::lock_guard again(mutex_);
      held_.erase(held);
      freed_.notify_all();
    });
  }

 private:
  std::mutex mutex_;
  std::condition_variable freed_;
  std::set<std::string> held_;  // guarded by mutex_
};

}  // namespace coxswain
