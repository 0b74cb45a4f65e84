// For tests that depend on the speed of the build.
#pragma once

#include <cstdint>
#include <ctime>

namespace coxswain {

// Returns a limit for differences of std::clock(). Sanitizers have made such tests 15 times slower.
constexpr std::clock_t processor_time_limit(int seconds) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  seconds *= 20;
#endif
  return seconds * CLOCKS_PER_SEC;
}

// Returns how many random cases to try. ThreadSanitizer is very slow, and the other builds try all of them.
constexpr std::uint64_t seeds_to_try(std::uint64_t seeds) {
#ifdef __SANITIZE_THREAD__
  seeds = (seeds + 9) / 10;
#endif
  return seeds;
}

}  // namespace coxswain
