#include "libs/client/confined.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <map>
#include <memory>
#include <thread>
#include <utility>
#include <variant>

#include "libs/common/base/reloaded.h"
#include "libs/common/base/signals.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/kubeconfig/kubeconfig.h"
#include "libs/daemon/kept_descriptors.h"

namespace coxswain::client {
namespace {

constexpr int kLookEveryMs = 1'000;
constexpr const char* kProcess = "copier";     // a pidfd of the child
constexpr const char* kLifeline = "lifeline";  // the child ends when this is closed, or the daemon is killed

// Its get() writes the copies again when an original has changed.
using Refresher = Reloaded<std::monostate>;

// The daemon's side of the child process: kProcess, kLifeline, and the copies, by the names of
// name_of_copy(). A copy is a file in memory, which the daemon can only read.
using Copier = std::map<std::string, Descriptor>;

std::string name_of_copy(std::size_t index) { return "copy " + std::to_string(index); }

Error cannot_copy() {
  return make_error(ErrorCode::kIo, std::string("cannot copy the credentials: ") + std::strerror(errno));
}

// The copy includes the files that the original names. A daemon that reads half of it misses the last line,
// current-context, so it keeps its old client and tries again.
Result<std::string> flatten_kubeconfig(const std::string& path) {
  COX_ASSIGN_OR_RETURN(const kubeconfig::Config config, kubeconfig::load(path));
  return kubeconfig::format(config, "coxswain");
}

// The first original is the kubeconfig. If one of the others is removed later, its copy becomes empty: an
// administrator who removes a signing key expects that signing stops.
Result<std::shared_ptr<std::monostate>> write_copies(const std::vector<std::string>& originals,
                                                     const std::vector<Descriptor>& copies, bool is_first) {
  for (std::size_t i = 0; i < originals.size(); ++i) {
    const Result<std::string> read = (i == 0 ? flatten_kubeconfig : read_file)(originals[i]);
    if (!read.ok() && (i == 0 || is_first)) return read.error();
    const std::string text = read.value_or("");
    const int copy = copies[i].get();
    if (::ftruncate(copy, 0) != 0 || ::pwrite(copy, text.data(), text.size(), 0) != std::ssize(text))
      return cannot_copy();
  }
  return std::make_shared<std::monostate>();
}

// This is the child. It must never read anything that the daemon can write.
[[noreturn]] void keep_copies_current(Refresher& refresher, const std::vector<Descriptor>& copies,
                                      int lifeline) {
  ::prctl(PR_SET_NAME, "kubeconfig-copy");
  keep_only_capabilities({});
  ::dup2(lifeline, STDIN_FILENO);
  // The other descriptors include the sockets of the daemon, which its successor will want to bind.
  unsigned first = STDERR_FILENO + 1;
  for (const Descriptor& copy : copies) {  // their numbers ascend
    ::close_range(first, static_cast<unsigned>(copy.get()) - 1, 0);
    first = static_cast<unsigned>(copy.get()) + 1;
  }
  ::close_range(first, ~0U, 0);
  pollfd hangup{.fd = STDIN_FILENO, .events = 0, .revents = 0};
  while (::poll(&hangup, 1, kLookEveryMs) <= 0) refresher.get();
  ::_exit(0);
}

Result<Copier> start_copier(const std::vector<std::string>& originals) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return cannot_copy();
  const Descriptor childs_end(ends[0]);
  Copier copier;
  copier[kLifeline] = Descriptor(ends[1]);
  std::vector<Descriptor> writable;
  for (std::size_t i = 0; i < originals.size(); ++i) {
    const Descriptor& file = writable.emplace_back(::memfd_create("credentials", MFD_CLOEXEC));
    // Only a process that may trace the daemon or the child can reach the file, so the mode reveals nothing.
    if (!file || ::fchmod(file.get(), 0444) != 0) return cannot_copy();
    Descriptor copy(::open(path_of_descriptor(file).c_str(), O_RDONLY | O_CLOEXEC));
    if (!copy) return cannot_copy();
    copier[name_of_copy(i)] = std::move(copy);
  }
  bool is_first = true;
  const auto write = [&] { return write_copies(originals, writable, std::exchange(is_first, false)); };
  // The files that the kubeconfig names are read again once a day, as in make_renewing_client().
  COX_ASSIGN_OR_RETURN(const auto refresher, Refresher::open(originals, write, std::chrono::hours(24)));
  block_stop_signals();  // a signal to the whole process group must not end the child first
  const pid_t pid = ::fork();
  if (pid < 0) return cannot_copy();
  if (pid == 0) {
    copier.clear();
    keep_copies_current(*refresher, writable, childs_end.get());
  }
  copier[kProcess] = Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  if (!copier[kProcess]) return cannot_copy();
  for (const auto& [name, descriptor] : copier) keep_across_restart(name, descriptor);
  return copier;
}

// Takes over the child that this process has started before restart_process().
Copier adopt_copier(std::map<std::string, int> kept, std::size_t copies) {
  Copier copier;
  for (const char* name : {kProcess, kLifeline}) copier[name] = Descriptor(kept[name]);
  for (std::size_t i = 0; i < copies; ++i) copier[name_of_copy(i)] = Descriptor(kept[name_of_copy(i)]);
  return copier;
}

// Without the child, the certificate would expire unnoticed months later. So the daemon ends with it.
Result<void> run_beside(Copier& copier, Daemon& daemon, const std::function<Result<void>(Daemon&)>& body) {
  siginfo_t end{};
  std::jthread waiter([&, process = static_cast<id_t>(copier[kProcess].get())] {
    while (::waitid(P_PIDFD, process, &end, WEXITED) < 0 && errno == EINTR) continue;
    if (end.si_status != 0) daemon.request_stop();
  });
  const Result<void> result = body(daemon);
  copier.erase(kLifeline);
  waiter.join();
  if (end.si_status == 0) return result;
  return make_error(ErrorCode::kUnavailable,
                    "the process kubeconfig-copy, which passes on renewed certificates, was killed: start "
                    "this daemon again");
}

// The user knows only the paths of the originals.
Error naming_originals(Error error, const std::vector<std::string*>& copies,
                       const std::vector<std::string>& originals) {
  for (std::size_t i = 0; i < copies.size(); ++i) {
    if (const std::size_t at = error.message.find(*copies[i]); at != std::string::npos)
      error.message.replace(at, copies[i]->size(), originals[i]);
  }
  return error;
}

}  // namespace

int run_confined_daemon(DaemonOptions options, std::string& kubeconfig,
                        const std::function<Result<void>(Daemon&)>& body,
                        const std::vector<std::string*>& other_files) {
  const std::map<std::string, int> kept = kept_descriptors();
  const bool has_restarted = kept.contains(kProcess);
  if (::geteuid() != 0 && !has_restarted) return run_daemon(options, body);
  std::vector<std::string*> paths{&kubeconfig};
  std::vector<std::string> originals{kubeconfig};
  for (std::string* path : other_files) {
    if (path->empty()) continue;
    paths.push_back(path);
    originals.push_back(*path);
  }
  Result<Copier> copier = has_restarted ? adopt_copier(kept, paths.size()) : start_copier(originals);
  options.leaves_root = true;
  return run_daemon(options, [&](Daemon& daemon) -> Result<void> {
    if (!copier.ok()) return copier.error();
    for (std::size_t i = 0; i < paths.size(); ++i) *paths[i] = path_of_descriptor((*copier)[name_of_copy(i)]);
    const Result<void> result = run_beside(*copier, daemon, body);
    return result.ok() ? result : naming_originals(result.error(), paths, originals);
  });
}

}  // namespace coxswain::client
