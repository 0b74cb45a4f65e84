// Measures work without the time in which its thread waited.
#pragma once

#include <cstdint>
#include <ctime>

namespace coxswain {

// The CPU time that the calling thread has used. Each call is a system call.
inline std::int64_t thread_cpu_us() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return time.tv_sec * 1'000'000 + time.tv_nsec / 1000;
}

}  // namespace coxswain
