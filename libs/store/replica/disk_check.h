// Reads all files of the engine in a thread of its own. A running member rarely reads them otherwise, so a
// bad block would show only at the next startup, when the copy in memory is gone. Used by one thread.
#pragma once

#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <thread>

#include "libs/store/engine/engine.h"

namespace coxswain::store {

class DiskCheck {
 public:
  static constexpr std::int64_t kIntervalMs = 3'600'000;

  explicit DiskCheck(std::shared_ptr<Engine> engine);  // begins at once; the destructor cancels the check

  // Returns nullopt if the check still runs after `patience`. The outcome can be taken once.
  std::optional<Result<void>> take_outcome(std::chrono::milliseconds patience = {});

 private:
  std::promise<Result<void>> promise_;
  std::future<Result<void>> outcome_ = promise_.get_future();
  std::jthread thread_;
};

}  // namespace coxswain::store
