// Bounds the memory that clients make a server hold: in all, and for each client. Thread-safe.
#pragma once

#include <cstddef>
#include <mutex>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::http {

class ByteBudget {
 public:
  ByteBudget(std::size_t total, std::size_t share) : total_(total), share_(share) {}
  // Returns false, and takes nothing, if there is no room. `before` is what the same request or answer
  // already holds. A holder that has nothing else may exceed its share when there is room, because large
  // answers would be impossible otherwise.
  bool take(const std::string& holder, std::size_t bytes, std::size_t before = 0);
  void give(const std::string& holder, std::size_t bytes) noexcept;
  std::size_t held() const;

 private:
  const std::size_t total_;
  const std::size_t share_;
  mutable std::mutex mutex_;
  std::size_t held_ = 0;            // guarded by mutex_, like the next
  TextMap<std::size_t> by_holder_;  // no zeros
};

// What one request or one answer holds. The first kFree bytes of each are not counted: many small ones cost
// nothing, and their sum is bounded because the number of connections is.
class HeldBytes {
 public:
  static constexpr std::size_t kFree = 16 * 1024;

  HeldBytes() = default;
  HeldBytes(HeldBytes&& other) noexcept { swap(other); }
  HeldBytes& operator=(HeldBytes&& other) noexcept {
    HeldBytes(std::move(other)).swap(*this);
    return *this;
  }
  ~HeldBytes() { release(); }

  // Changes what is held to `bytes`. False: there is no room for more, and nothing has changed. `budget` and
  // `holder` must stay the same until release().
  bool resize(ByteBudget& budget, const std::string& holder, std::size_t bytes);
  void release() noexcept;

 private:
  void swap(HeldBytes& other) noexcept;
  ByteBudget* budget_ = nullptr;
  std::string holder_;
  std::size_t counted_ = 0;
};

}  // namespace coxswain::http
