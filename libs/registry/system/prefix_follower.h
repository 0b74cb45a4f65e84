// A thread that keeps in-memory state in sync with a key prefix of the store, including the writes of other
// api-servers.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string_view>
#include <thread>

#include "libs/common/base/result.h"
#include "libs/registry/system/wake.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class PrefixFollower {
 public:
  // When to read the keys again.
  struct Next {
    std::int64_t earliest_ms = 0;     // the minimum delay, even after a change
    std::int64_t latest_ms = 60'000;  // the delay if nothing changes
  };
  // Reads the keys with the prefix. It runs when the thread starts and after each change, and soon again
  // after an error or an exception.
  using Look = std::function<Result<Next>(const std::stop_token& stop)>;

  // The store and the text of the prefix must outlive this object.
  PrefixFollower(store::Store& store, std::string_view prefix, Look look);

  // Call it from one thread at a time, even after stop(). The destructor stops the thread.
  void start();
  void stop();
  void wake() { wake_->wake(); }  // acts like a change of the keys; any thread

 private:
  void run(const std::stop_token& stop);
  bool arm();

  store::Store& store_;
  const std::string_view prefix_;
  const Look look_;
  const std::shared_ptr<Wake> wake_ = std::make_shared<Wake>();
  std::unique_ptr<store::Watcher> watcher_;
  std::jthread thread_;  // last, because it uses the other members
};

}  // namespace coxswain::registry
