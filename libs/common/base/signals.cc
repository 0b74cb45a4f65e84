#include "libs/common/base/signals.h"

#include <cstring>

namespace coxswain {

sigset_t block_stop_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  return signals;
}

std::optional<int> signal_number(const std::string& name) {
  if (name == "SIGCLD") return SIGCHLD;
  if (name == "SIGIO") return SIGIO;
  if (name == "SIGIOT") return SIGABRT;
  if (name == "SIGRTMIN") return SIGRTMIN;
  if (name == "SIGRTMAX") return SIGRTMAX;
  for (int number = 1; number < SIGRTMAX; ++number) {
    const char* known = ::sigabbrev_np(number);
    if (known && name == std::string("SIG") + known) return number;
    if (number > SIGRTMIN && (name == "SIGRTMIN+" + std::to_string(number - SIGRTMIN) ||
                              name == "SIGRTMAX-" + std::to_string(SIGRTMAX - number)))
      return number;
  }
  return std::nullopt;
}

}  // namespace coxswain
