// For tests that check how much processor time something takes.
#pragma once

#include <ctime>

namespace coxswain {

// Returns a limit for differences of std::clock(). Sanitizers have made such tests 15 times slower.
constexpr std::clock_t processor_time_limit(int seconds) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  seconds *= 20;
#endif
  return seconds * CLOCKS_PER_SEC;
}

}  // namespace coxswain
