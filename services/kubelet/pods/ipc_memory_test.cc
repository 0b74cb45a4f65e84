#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/msg.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>

#include "services/kubelet/pods/footprint.h"

namespace coxswain::kubelet {
namespace {

// Creates new namespaces, and leaves a 4 MiB segment, 2 MiB in /dev/shm and a 1000-byte message in them.
bool leave_shared_memory() {
  if (::unshare(CLONE_NEWIPC | CLONE_NEWNS) != 0 || ::mount("", "/", "", MS_REC | MS_PRIVATE, "") != 0 ||
      ::mount("shm", "/dev/shm", "tmpfs", 0, "") != 0)
    return false;
  void* segment = ::shmat(::shmget(IPC_PRIVATE, 4 << 20, 0600), nullptr, 0);
  ::shmdt(std::memset(segment, 1, 4 << 20));
  const long message[200] = {1};
  return ::fallocate(::creat("/dev/shm/file", 0600), 0, 0, 2 << 20) == 0 &&
         ::msgsnd(::msgget(IPC_PRIVATE, 0600), message, 1000, 0) == 0;
}

}  // namespace

TEST_CASE("shared memory counts for its pod when no container runs any more") {
  const pid_t process = ::fork();
  REQUIRE(process >= 0);
  if (process == 0) ::_exit(leave_shared_memory() ? ::raise(SIGSTOP) : 1);
  int status = 0;
  REQUIRE(::waitpid(process, &status, WUNTRACED) == process);
  if (WIFEXITED(status)) {
    WARN("skipped: this test needs the right to make namespaces");
    return;
  }
  const auto measured = [](pid_t sandbox, bool of_node) {
    v1::Pod pod;
    pod.spec.hostIPC = of_node;
    ObservedPod observed;
    observed.sandboxes.emplace_back().process = sandbox;
    observed.sandboxes.back().state = RunState::kRunning;
    return measure_memory(pod, footprint_of(observed, {}, false), VolumeManager("/nowhere"))
        .folder.memory_bytes;
  };
  CHECK(measured(process, false) == (6 << 20) + 1000 + 64);
  CHECK(measured(process, true) == 0);
  CHECK(measured(::getpid(), false) == 0);
  ::kill(process, SIGKILL);
  ::waitpid(process, &status, 0);
  CHECK(measured(process, false) == 0);
}

}  // namespace coxswain::kubelet
