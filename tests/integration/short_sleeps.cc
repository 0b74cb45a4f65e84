// A library for LD_PRELOAD that lets a test see the later rounds of an hourly loop. A sleep of
// $SHORTENED_SLEEP_S seconds ends early, and the clocks of that thread move forward by as much.
#include <dlfcn.h>
#include <pthread.h>

#include <cerrno>
#include <cstdlib>
#include <ctime>

namespace {

constexpr long kSecondNs = 1'000'000'000, kSpeed = 20'000;
thread_local std::time_t skipped_s = 0;

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* now) noexcept {
  static const auto real = reinterpret_cast<decltype(&clock_gettime)>(dlsym(RTLD_NEXT, "clock_gettime"));
  const int result = real(clock, now);
  now->tv_sec += skipped_s;
  return result;
}

extern "C" int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                                      const timespec* until) {
  static const auto real =
      reinterpret_cast<decltype(&pthread_cond_clockwait)>(dlsym(RTLD_NEXT, "pthread_cond_clockwait"));
  static const long shortened_s = std::atol(std::getenv("SHORTENED_SLEEP_S"));
  timespec now{}, end = *until;
  clock_gettime(clock, &now);
  // On a busy machine, seconds may have passed since the caller read the clock.
  const bool is_shortened = std::labs(end.tv_sec - now.tv_sec - shortened_s) < 5;
  if (is_shortened) {
    const long ns = now.tv_nsec + shortened_s * (kSecondNs / kSpeed);
    end = {now.tv_sec + ns / kSecondNs, ns % kSecondNs};
  }
  end.tv_sec -= skipped_s;
  const int result = real(condition, mutex, clock, &end);
  if (is_shortened && result == ETIMEDOUT) skipped_s += shortened_s;
  return result;
}
