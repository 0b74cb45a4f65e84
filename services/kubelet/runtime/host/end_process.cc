#include "services/kubelet/runtime/host/end_process.h"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kMostProcesses = 256;  // each needs a descriptor for a moment
constexpr std::size_t kIdBytes = 64;         // the length of a container id

std::string read_proc(pid_t pid, const std::string& file) {
  return read_file("/proc/" + std::to_string(pid) + "/" + file).value_or("");
}

// Returns no children on kernels without CONFIG_PROC_CHILDREN.
std::vector<pid_t> children_of(pid_t pid) {
  std::vector<pid_t> out;
  std::error_code gone;
  std::filesystem::directory_iterator threads("/proc/" + std::to_string(pid) + "/task", gone), end;
  while (!gone && threads != end) {
    std::istringstream list(read_proc(pid, "task/" + threads->path().filename().string() + "/children"));
    for (pid_t child = 0; list >> child;) out.push_back(child);
    threads.increment(gone);
  }
  return out;
}

bool send(const Descriptor& process, int signal) {
  return ::syscall(SYS_pidfd_send_signal, process.get(), signal, nullptr, 0) == 0;
}

}  // namespace

bool end_process(pid_t pid, const std::function<bool(pid_t)>& is_ours) {
  std::vector<pid_t> numbers{pid};
  std::vector<Descriptor> held;
  for (std::size_t i = 0; i < numbers.size() && held.size() < kMostProcesses; ++i) {
    Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, numbers[i], 0)));
    // A stopped process cannot create more children.
    if (process && is_ours(numbers[i]) && send(process, SIGSTOP)) {
      const std::vector<pid_t> children = children_of(numbers[i]);
      numbers.insert(numbers.end(), children.begin(), children.end());
      held.push_back(std::move(process));
    } else if (i == 0) {
      return false;
    }
  }
  bool killed = true;
  // Some may have ended already: when a parent ends, the kernel sends SIGHUP to its stopped children.
  for (const Descriptor& process : held) killed = (send(process, SIGKILL) || errno == ESRCH) && killed;
  return killed;
}

bool end_container(std::string_view container_id) {
  if (container_id.size() != kIdBytes) return false;
  bool ended = false;
  std::error_code gone;
  std::filesystem::directory_iterator processes("/proc", gone), end;
  for (; !gone && processes != end; processes.increment(gone)) {
    const auto pid = static_cast<pid_t>(parse_int64(processes->path().filename().string()).value_or(0));
    if (pid <= 0 || !in_container(pid, container_id)) continue;
    const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
    // Check again, because the kernel may have reused the PID.
    if (process && in_container(pid, container_id)) ended = send(process, SIGKILL) || ended;
  }
  return ended;
}

bool in_container(pid_t pid, std::string_view container_id) {
  return !container_id.empty() && read_proc(pid, "cgroup").contains(container_id);
}

}  // namespace coxswain::kubelet
