#include "libs/client/confined.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>
#include <thread>
#include <utility>
#include <variant>

#include "libs/common/base/reloaded.h"
#include "libs/common/base/signals.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/kubeconfig/kubeconfig.h"

namespace coxswain::client {
namespace {

constexpr int kLookEveryMs = 1'000;

// Its get() writes the copy again when the original has changed.
using Refresher = Reloaded<std::monostate>;

// The daemon's side of the child process.
struct Copier {
  pid_t pid;
  Descriptor copy;      // a file in memory, which the daemon can only read
  Descriptor lifeline;  // the child ends when this is closed, and so also when the daemon is killed
};

Error cannot_copy() {
  return make_error(ErrorCode::kIo, std::string("cannot copy the kubeconfig: ") + std::strerror(errno));
}

std::string path_of_descriptor(const Descriptor& file) {
  return "/proc/self/fd/" + std::to_string(file.get());
}

// The copy includes the files that the original names. A daemon that reads half of it misses the last line,
// current-context, so it keeps its old client and tries again.
Result<std::shared_ptr<std::monostate>> write_copy(const std::string& original, int copy) {
  COX_ASSIGN_OR_RETURN(const kubeconfig::Config config, kubeconfig::load(original));
  const std::string text = kubeconfig::format(config, "coxswain");
  if (::ftruncate(copy, 0) != 0 || ::pwrite(copy, text.data(), text.size(), 0) != std::ssize(text))
    return cannot_copy();
  return std::make_shared<std::monostate>();
}

// This is the child. It must never read anything that the daemon can write.
[[noreturn]] void keep_copy_current(Refresher& refresher, int copy, int lifeline) {
  ::prctl(PR_SET_NAME, "kubeconfig-copy");
  keep_only_capabilities({});
  ::dup2(lifeline, STDIN_FILENO);
  // The other descriptors include the sockets of the daemon, which its successor will want to bind.
  ::close_range(STDERR_FILENO + 1, static_cast<unsigned>(copy) - 1, 0);
  ::close_range(static_cast<unsigned>(copy) + 1, ~0U, 0);
  pollfd hangup{.fd = STDIN_FILENO, .events = 0, .revents = 0};
  while (::poll(&hangup, 1, kLookEveryMs) <= 0) refresher.get();
  ::_exit(0);
}

Result<Copier> start_copier(const std::string& original) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return cannot_copy();
  Descriptor childs_end(ends[0]), lifeline(ends[1]);
  const Descriptor writable(::memfd_create("kubeconfig", MFD_CLOEXEC));
  // Only a process that may trace the daemon or the child can reach the file, so the mode reveals nothing.
  if (!writable || ::fchmod(writable.get(), 0444) != 0) return cannot_copy();
  Descriptor copy(::open(path_of_descriptor(writable).c_str(), O_RDONLY | O_CLOEXEC));
  if (!copy) return cannot_copy();
  const auto write = [&] { return write_copy(original, writable.get()); };
  // The files that the original names are read again once a day, as in make_renewing_client().
  COX_ASSIGN_OR_RETURN(const auto refresher, Refresher::open({original}, write, std::chrono::hours(24)));
  block_stop_signals();  // a signal to the whole process group must not end the child first
  const pid_t pid = ::fork();
  if (pid < 0) return cannot_copy();
  if (pid > 0) return Copier{pid, std::move(copy), std::move(lifeline)};
  lifeline = Descriptor();
  keep_copy_current(*refresher, writable.get(), childs_end.get());
}

// Without the child, the certificate would expire unnoticed months later. So the daemon ends with it.
Result<void> run_beside(Copier& copier, Daemon& daemon, const ConfinedBody& body) {
  int status = 0;
  std::jthread waiter([&] {
    while (::waitpid(copier.pid, &status, 0) < 0 && errno == EINTR) continue;
    if (status != 0) daemon.request_stop();
  });
  const Result<void> result = body(daemon, path_of_descriptor(copier.copy));
  copier.lifeline = Descriptor();
  waiter.join();
  if (status == 0) return result;
  return make_error(ErrorCode::kUnavailable,
                    "the process kubeconfig-copy, which passes on renewed certificates, was killed: start "
                    "this daemon again");
}

}  // namespace

int run_confined_daemon(DaemonOptions options, const std::string& kubeconfig, const ConfinedBody& body) {
  if (::geteuid() != 0) return run_daemon(options, [&](Daemon& daemon) { return body(daemon, kubeconfig); });
  Result<Copier> copier = start_copier(kubeconfig);
  options.leaves_root = true;
  return run_daemon(options, [&](Daemon& daemon) -> Result<void> {
    if (!copier.ok()) return copier.error();
    return run_beside(*copier, daemon, body);
  });
}

}  // namespace coxswain::client
