// Starts processes, finds them again, and notices when they end. They may be children of this process, or of
// an earlier supervisor.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::supervisor {

// Identifies one process permanently. The process id alone is not enough, because the kernel reuses it after
// the process has ended.
struct ProcessIdentity {
  pid_t pid = 0;
  std::uint64_t started = 0;  // clock ticks since boot
  std::string boot;           // the kernel's boot id

  bool operator==(const ProcessIdentity&) const = default;
};
ProcessIdentity identity_of(pid_t pid);  // pid 0: there is no such process, or it has ended
std::string write_identity(const ProcessIdentity& identity);
ProcessIdentity parse_identity(const std::string& text);  // ignores lines that write_identity() did not write

// A running process. `end` becomes readable when it has ended.
struct Process {
  ProcessIdentity identity;
  Descriptor end;
};
// Takes over a process that an earlier supervisor started. kNotFound: it has ended.
Result<Process> adopt(const ProcessIdentity& identity);

// A child process that runs its command only after go(). Before that, the supervisor records the child's
// Identity. If the supervisor dies first, the child exits, and so no daemon ever runs twice.
struct Child {
  Process process;
  Descriptor gate;
  void go();
};
// Standard output and error go to `log`, an open file. The child leads a session of its own. It gets
// `sockets` as systemd passes them: the descriptors from kFirstPassed on, and their number in LISTEN_FDS.
inline constexpr int kFirstPassed = 3;
Result<Child> prepare(const std::vector<std::string>& command, int log, const std::vector<int>& sockets = {});

// How a child has ended: "exit code 1" or "signal 9 (Killed)". Call it when `end` is readable or SIGKILL was
// sent: it blocks until the child has terminated.
std::string reap(const Process& process);
// Like kill(), but it never reaches another process that has reused the PID. Does nothing when the process
// has ended.
void send_signal(const Process& process, int signal);

}  // namespace coxswain::supervisor
