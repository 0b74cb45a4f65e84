// Limits a rate, and allows a burst. Tokens are measured by the time in which they come back: for 100
// requests a second and a burst of 500, a request costs 10 ms, and the bucket holds 5,000 ms. Pure, and not
// thread-safe.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace coxswain {

class TokenBucket {
 public:
  explicit TokenBucket(double capacity_ms) : capacity_ms_(capacity_ms) {}  // it begins full

  // Takes nothing, and returns false, if the bucket holds too little.
  bool try_take(double cost_ms, std::int64_t now_ms) {
    if (missing_ms(now_ms) + cost_ms > capacity_ms_) return false;
    take(cost_ms, now_ms);
    return true;
  }
  // Takes the tokens even if that leaves a debt.
  void take(double cost_ms, std::int64_t now_ms) {
    full_at_ms_ = static_cast<double>(now_ms) + missing_ms(now_ms) + cost_ms;
  }
  // Returns the time until the debt is repaid; 0 if there is none.
  std::int64_t debt_ms(std::int64_t now_ms) const {
    return static_cast<std::int64_t>(std::ceil(std::max(0.0, missing_ms(now_ms) - capacity_ms_)));
  }
  // A full bucket is the same as a new one, so its owner can drop it.
  bool is_full(std::int64_t now_ms) const { return missing_ms(now_ms) == 0; }

 private:
  double missing_ms(std::int64_t now_ms) const {
    return std::max(0.0, full_at_ms_ - static_cast<double>(now_ms));
  }

  double capacity_ms_;
  double full_at_ms_ = 0;
};

}  // namespace coxswain
