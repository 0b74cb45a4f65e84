// A mutex that is held for about a microsecond at a time. A thread that finds it locked tries again briefly
// before it sleeps, because sleeping and waking take much longer than that.
#pragma once

#include <pthread.h>

namespace coxswain {

class BriefMutex {
 public:
  BriefMutex() = default;
  BriefMutex(const BriefMutex&) = delete;
  BriefMutex& operator=(const BriefMutex&) = delete;

  void lock() { ::pthread_mutex_lock(&mutex_); }
  void unlock() { ::pthread_mutex_unlock(&mutex_); }

 private:
  pthread_mutex_t mutex_ = PTHREAD_ADAPTIVE_MUTEX_INITIALIZER_NP;
};

}  // namespace coxswain
