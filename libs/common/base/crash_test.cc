#include <catch2/catch.hpp>

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <stdexcept>
#include <string>
#include <thread>

#include "libs/common/base/check.h"
#include "libs/common/base/crash.h"

using namespace coxswain;

#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
namespace {

struct End {
  int signal = 0;
  std::string log;
};

// Runs `act` in a child process, and returns how the child ended and its log.
End crash(void (*act)()) {
  // noexcept keeps the test framework from catching the exception.
  const auto uncaught = [act]() noexcept { act(); };
  int pipe_ends[2];
  REQUIRE(pipe(pipe_ends) == 0);
  const pid_t child = fork();
  if (child == 0) {
    dup2(pipe_ends[1], STDERR_FILENO);
    install_crash_report("daemon");
    uncaught();
    _exit(0);
  }
  close(pipe_ends[1]);
  End end;
  char buffer[4096];
  for (ssize_t n = 0; (n = read(pipe_ends[0], buffer, sizeof(buffer))) > 0;) end.log.append(buffer, n);
  close(pipe_ends[0]);
  int status = 0;
  waitpid(child, &status, 0);
  end.signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  return end;
}

int overflow(int depth) {
  volatile char room[4096] = {};
  return depth == 0 ? 0 : overflow(depth + 1) + room[0];
}

void fail() { throw std::runtime_error("nobody expected this"); }

}  // namespace

TEST_CASE("a crash logs its reason and stack, and the process dies from the original signal") {
  const struct {
    const char* name;
    void (*act)();
    int signal;
    const char* says;
  } rows[] = {
      {"exception", [] { throw std::length_error("field \"value\"\ntoo large"); }, SIGABRT,
       R"(signal="SIGABRT" reason="std::length_error: field  value  too large")"},
      {"exception on another thread", [] { std::thread([] { throw 7; }).join(); }, SIGABRT,
       R"(reason="int")"},
      {"long message", [] { throw std::runtime_error(std::string(1 << 20, 'x')); }, SIGABRT, "xxxxx\"\n"},
      {"noexcept", []() noexcept { fail(); }, SIGABRT, "nobody expected this"},
      {"invariant", [] { COX_CHECK(1 > 2); }, SIGABRT, "invariant does not hold: 1 > 2\""},
      {"abort", [] { std::abort(); }, SIGABRT, "signal=\"SIGABRT\"\n"},
      {"memory", [] { *static_cast<volatile int*>(nullptr) = 1; }, SIGSEGV, "signal=\"SIGSEGV\"\n"},
      {"stack overflow", [] { overflow(1); }, SIGSEGV, "signal=\"SIGSEGV\"\n"},
      {"stack overflow on another thread",
       [] {
         std::thread([] {
           coxswain::report_stack_overflows();
           overflow(1);
         }).join();
       },
       SIGSEGV, "signal=\"SIGSEGV\"\n"},
      {"many threads at once",
       [] {
         std::thread others[4];
         for (std::thread& thread : others) thread = std::thread([] { std::abort(); });
         for (std::thread& thread : others) thread.join();
       },
       SIGABRT, "signal=\"SIGABRT\"\n"},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    const End end = crash(row.act);
    INFO(end.log.substr(0, 4000));
    CHECK(end.signal == row.signal);
    const std::size_t first_line = end.log.find('\n');
    REQUIRE(first_line != std::string::npos);
    CHECK(first_line < 2100);
    CHECK(end.log.find("Z E crashed program=\"daemon\"") == 23);
    CHECK(end.log.substr(0, first_line + 1).contains(row.says));
    CHECK(end.log.find("crashed", first_line) == std::string::npos);  // one report
    CHECK(end.log.find("common_test(", first_line) != std::string::npos);
  }
}
#endif
