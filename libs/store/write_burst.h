// Lets several writes of one thread share a sync of the log (decision 0057).
#pragma once

#include <condition_variable>

namespace coxswain::store {

// While this object lives, the writes of its thread do not wake the built-in store, which would otherwise
// sync the first one alone. The thread must not wait for the store meanwhile, and the store must stay open.
class WriteBurst {
 public:
  WriteBurst() { current_ = this; }
  WriteBurst(const WriteBurst&) = delete;
  WriteBurst& operator=(const WriteBurst&) = delete;
  ~WriteBurst() {
    current_ = nullptr;
    if (sleeper_ != nullptr) sleeper_->notify_one();
  }

  // Notifies the store's thread now, or at the end of the calling thread's burst.
  static void wake(std::condition_variable& store) {
    if (current_ != nullptr && current_->sleeper_ == nullptr)
      current_->sleeper_ = &store;
    else
      store.notify_one();
  }

 private:
  static inline thread_local WriteBurst* current_ = nullptr;
  std::condition_variable* sleeper_ = nullptr;
};

}  // namespace coxswain::store
