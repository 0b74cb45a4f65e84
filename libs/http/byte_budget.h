// Bounds the memory that clients make a server hold: in total, and for each payer (payer.h). Thread-safe.
//
// Unauthenticated clients are refused once a quarter of the total is in use, users at three quarters, and
// nodes at seven eighths. So each rank has reserved memory that lower ranks cannot take. A payer holds at
// most the per-payer limit, and at most as much as it leaves free for its rank. So a few payers cannot starve
// the others of their rank.
//
// A payer's only answer may take more, because large answers would be impossible otherwise. This excess needs
// free memory, but it does not count against payers that stay within their limits. So the memory can reach
// the total plus the excess, which is below twice the total unless one answer alone is larger.
#pragma once

#include <array>
#include <cstddef>
#include <mutex>

#include "libs/common/base/text_map.h"
#include "libs/http/payer.h"

namespace coxswain::http {

class ByteBudget {
 public:
  // `share` is the limit for each authenticated payer. `strangers_share` is the limit for each source address
  // of unauthenticated clients.
  ByteBudget(std::size_t total, std::size_t share, std::size_t strangers_share);
  // Returns false, and takes nothing, if the budget is exhausted. `before` is what the same request or answer
  // already holds.
  bool take(const Payer& payer, std::size_t bytes, std::size_t before = 0);
  void give(const Payer& payer, std::size_t bytes) noexcept;
  std::size_t held() const;

 private:
  struct Held {
    std::size_t bytes = 0;
    std::size_t excess = 0;  // the part of `bytes` that was taken beyond the limits of payers
  };
  struct Part {
    std::size_t limit = 0;  // this rank is refused once all ranks together hold this much
    std::size_t share = 0;
    Held held = {};
    TextMap<Held> by_payer = {};  // payers that hold nothing have no entry
  };
  std::size_t held_against(Rank rank) const;
  std::size_t held_within_limits() const;

  mutable std::mutex mutex_;
  std::array<Part, kRanks> parts_;  // by rank; guarded by mutex_
};

// The memory that one request or answer holds. Its first kFree bytes are not charged to the budget. The
// connection limit bounds the total of these uncharged bytes.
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

  // Sets the held amount to `bytes`. Returns false, and changes nothing, if the budget is exhausted. `budget`
  // and `payer` must stay the same until release().
  bool resize(ByteBudget& budget, const Payer& payer, std::size_t bytes);
  void release() noexcept;

 private:
  void swap(HeldBytes& other) noexcept;
  ByteBudget* budget_ = nullptr;
  Payer payer_;
  std::size_t counted_ = 0;
};

}  // namespace coxswain::http
