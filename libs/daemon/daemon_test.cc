#include "libs/daemon/daemon.h"

#include <catch2/catch.hpp>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

using namespace coxswain;  // NOLINT: a test

namespace {

constexpr int kBodyReturned = 1, kGraceEnded = 0;

// Runs a daemon in a child process. If `body` returns, the daemon fails, so that the exit codes differ.
int exit_code_of(std::int64_t grace_ms, const std::function<void(Daemon&)>& body) {
  const pid_t child = fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    alarm(20);
    _exit(run_daemon({.name = "test", .stop_grace_ms = grace_ms}, [&](Daemon& daemon) -> Result<void> {
      body(daemon);
      return make_error(ErrorCode::kInternal, "the body has returned");
    }));
  }
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  REQUIRE(WIFEXITED(status));
  return WEXITSTATUS(status);
}

}  // namespace

TEST_CASE("a daemon ends with its body, without a signal") {
  CHECK(exit_code_of(60'000, [](Daemon&) {}) == kBodyReturned);
}

TEST_CASE("a signal asks the body to stop") {
  const int signal = GENERATE(SIGTERM, SIGINT);
  const auto body = [&](Daemon& daemon) {
    kill(getpid(), signal);
    wait_for_stop(daemon.stop_token());
  };
  CHECK(exit_code_of(60'000, body) == kBodyReturned);
}

TEST_CASE("a daemon that hangs after a stop ends when its grace period is over") {
  const bool by_signal = GENERATE(true, false);
  const auto body = [&](Daemon& daemon) {
    if (by_signal)
      kill(getpid(), SIGTERM);
    else
      daemon.request_stop();
    for (;;) pause();
  };
  CHECK(exit_code_of(50, body) == kGraceEnded);
}
