// An object that is loaded from files and reloaded when they change, such as a certificate that is renewed
// while a daemon runs.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/file_stamp.h"
#include "libs/common/base/result.h"

namespace coxswain {

// Thread-safe.
template <typename T>
class Reloaded {
 public:
  using Clock = std::chrono::steady_clock;
  using Make = std::function<Result<std::shared_ptr<T>>()>;

  // Fails if `make` fails. After `max_age`, the object is reloaded even if the files are unchanged.
  static Result<std::unique_ptr<Reloaded>> open(std::vector<std::string> paths, Make make,
                                                Clock::duration max_age = Clock::duration::max()) {
    std::unique_ptr<Reloaded> out(new Reloaded(std::move(paths), std::move(make), max_age));
    COX_ASSIGN_OR_RETURN(out->current_, out->make_());
    return out;
  }

  // Checks the files at most once a second. If they cannot be loaded, for example during a write, get() keeps
  // the old object and retries a second later.
  std::shared_ptr<T> get() {
    std::shared_ptr<T> old;  // destruction may be slow, so it happens outside the lock
    const std::lock_guard lock(mutex_);
    const auto now = Clock::now();
    if (now < look_at_) return current_;
    look_at_ = now + kLookEvery;
    std::string found = stamp_of_files(paths_);
    if (found == stamp_ && now - made_at_ < max_age_) return current_;
    Result<std::shared_ptr<T>> fresh = make_();
    if (!fresh.ok()) return current_;
    stamp_ = std::move(found);
    made_at_ = now;
    old = std::exchange(current_, *std::move(fresh));
    return current_;
  }

 private:
  static constexpr std::chrono::seconds kLookEvery{1};

  // The stamp is taken before the files are read: a change in between is noticed later.
  Reloaded(std::vector<std::string> paths, Make make, Clock::duration max_age)
      : paths_(std::move(paths)), make_(std::move(make)), max_age_(max_age), stamp_(stamp_of_files(paths_)) {}

  const std::vector<std::string> paths_;
  const Make make_;
  const Clock::duration max_age_;
  std::mutex mutex_;
  // The stamp of the files that current_ was loaded from. mutex_ guards this field and the following fields.
  std::string stamp_;
  std::shared_ptr<T> current_;
  Clock::time_point made_at_ = Clock::now();
  Clock::time_point look_at_ = made_at_ + kLookEvery;
};

}  // namespace coxswain
