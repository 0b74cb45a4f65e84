#include "services/kubelet/runtime/host/end_process.h"

#include <catch2/catch.hpp>

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

using namespace coxswain::kubelet;

namespace {

// A shell with a script. It and everything that it starts hold the end of a pipe, which closes when all have
// ended.
struct Family {
  explicit Family(const char* script) {
    int ends[2];
    REQUIRE(::pipe2(ends, O_CLOEXEC) == 0);
    pid = ::fork();
    if (pid == 0) {
      ::setpgid(0, 0);
      ::dup2(ends[1], 1);
      ::execl("/bin/sh", "sh", "-c", script, nullptr);
      ::_exit(127);
    }
    ::close(ends[1]);
    life = ends[0];
    char byte;
    REQUIRE(::read(life, &byte, 1) == 1);  // the script reports that all processes have started
  }
  ~Family() {
    ::kill(-pid, SIGKILL);  // the whole group
    ::waitpid(pid, nullptr, 0);
    ::close(life);
  }
  Family(const Family&) = delete;
  Family& operator=(const Family&) = delete;
  bool has_ended(int within_ms) const {
    pollfd pipe{life, 0, 0};
    return ::poll(&pipe, 1, within_ms) == 1;
  }
  pid_t pid = 0;
  int life = -1;
};

}  // namespace

TEST_CASE("a process ends with its children and their children") {
  const Family family("sleep 100 & sh -c 'sleep 100 & echo; wait' & wait");
  CHECK_FALSE(family.has_ended(50));
  CHECK(end_process(family.pid, [](pid_t) { return true; }));
  CHECK(family.has_ended(10'000));
}

TEST_CASE("an unrelated process with a reused PID is not killed") {
  const Family family("sleep 100 & echo; wait");
  CHECK_FALSE(end_process(family.pid, [](pid_t) { return false; }));
  CHECK_FALSE(family.has_ended(50));
  CHECK(end_process(family.pid, [&](pid_t pid) { return pid == family.pid; }));
  CHECK_FALSE(family.has_ended(50));  // its child is in another container
  CHECK_FALSE(end_process(1 << 30, [](pid_t) { return true; }));
}

TEST_CASE("the control groups of a process name its container") {
  CHECK_FALSE(in_container(::getpid(), "4b1dc3c60a5f4d1f9a0c7f3f2a6f8e9d0b1c2d3e4f5a6b7c8d9e0f1a2b3c4d5e"));
  CHECK_FALSE(in_container(::getpid(), ""));
  CHECK_FALSE(in_container(1 << 30, "/"));
  CHECK(in_container(::getpid(), "/"));
  for (const std::string& none : {std::string(), std::string("/"), std::string(64, 'a')})
    CHECK_FALSE(end_container(none));
}
