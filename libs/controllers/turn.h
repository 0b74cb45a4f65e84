// Limits how long a controller works on one object, because its few workers serve all namespaces. A
// controller that must change thousands of objects for one owner stops when its time slice (a Turn) is over,
// and continues after the other keys.
#pragma once

#include <cstdint>

#include "libs/common/base/clock.h"

namespace coxswain::controllers {

class Turn {
 public:
  explicit Turn(Clock& clock = system_clock()) : clock_(clock), began_ms_(clock.now_ms()) {}
  bool over() const { return clock_.now_ms() - began_ms_ >= kMostMs; }

 private:
  static constexpr std::int64_t kMostMs = 100;
  Clock& clock_;
  const std::int64_t began_ms_;
};

}  // namespace coxswain::controllers
