// Lets a cache find out with one memory access whether a key has changed (decision 0074).
#pragma once

#include <atomic>
#include <memory>
#include <string_view>

#include "libs/store/store.h"

namespace coxswain::store {

// Becomes true when its key is updated or deleted, before a read can see that change. It also becomes true
// when the store replaces its state or stops serving reads. Creating the key does not set it.
using ChangeFlag = std::shared_ptr<const std::atomic<bool>>;

class ChangeFlags {
 public:
  // Get the flag first, and then read the key. Null: the key must be read each time.
  virtual ChangeFlag change_flag(std::string_view key) = 0;

 protected:
  ~ChangeFlags() = default;
};

inline ChangeFlag change_flag_of(Store& store, std::string_view key) {
  auto* flags = dynamic_cast<ChangeFlags*>(&store);
  return flags != nullptr ? flags->change_flag(key) : nullptr;
}

}  // namespace coxswain::store
