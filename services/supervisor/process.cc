#include "services/supervisor/process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::supervisor {
namespace {

// Makes the OOM killer choose pods before the cluster's daemons. Kubernetes' kubelet and kube-proxy use the
// same score. Without the required privilege, the score stays unchanged.
constexpr int kDaemonOomScore = -999;

Error failed(const std::string& what) {
  return make_error(ErrorCode::kIo, what + ": " + std::strerror(errno));
}

// Runs in the child: renumbers `descriptors` starting at kFirstPassed, and closes all higher descriptors.
void renumber(std::vector<int> descriptors) {
  const int end = kFirstPassed + static_cast<int>(descriptors.size());
  for (int& fd : descriptors) fd = fcntl(fd, F_DUPFD, end);  // move them out of dup2()'s target range
  for (int fd = kFirstPassed; fd < end; ++fd) {
    if (dup2(descriptors[static_cast<std::size_t>(fd - kFirstPassed)], fd) < 0) _exit(126);
  }
  close_range(static_cast<unsigned>(end), ~0U, 0);
}

void announce_sockets(std::size_t count) {
  if (count == 0) {
    for (const char* name : {"LISTEN_PID", "LISTEN_FDS", "LISTEN_FDNAMES"}) unsetenv(name);
    return;
  }
  setenv("LISTEN_PID", std::to_string(getpid()).c_str(), 1);
  setenv("LISTEN_FDS", std::to_string(count).c_str(), 1);
  unsetenv("LISTEN_FDNAMES");
}

// Runs in the child: resets the process settings that the supervisor changed, sets the OOM score, waits for
// go(), and runs the command.
[[noreturn]] void become(const std::vector<std::string>& command, int log, int gate,
                         std::vector<int> sockets) {
  setsid();
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  std::signal(SIGPIPE, SIG_DFL);
  const int nothing = open("/dev/null", O_RDONLY);
  dup2(nothing, STDIN_FILENO);
  dup2(log, STDOUT_FILENO);
  dup2(log, STDERR_FILENO);
  // All other descriptors are closed before the child waits: it must not hold the lock of a supervisor that
  // dies.
  const std::size_t passed = sockets.size();
  sockets.push_back(gate);
  renumber(std::move(sockets));
  gate = kFirstPassed + static_cast<int>(passed);
  umask(022);  // the kubelet and Docker create files that the users of containers must read
  if (chdir("/") != 0) _exit(126);
  char byte = 0;
  if (read(gate, &byte, 1) != 1) _exit(126);
  close(gate);
  announce_sockets(passed);
  (void)write_setting("/proc/self/oom_score_adj", std::to_string(kDaemonOomScore));
  std::vector<char*> arguments;
  for (const std::string& word : command) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  execvp(arguments[0], arguments.data());
  std::fprintf(stderr, "cannot run %s: %s\n", arguments[0], std::strerror(errno));
  std::fflush(stderr);
  _exit(127);
}

}  // namespace

ProcessIdentity identity_of(pid_t pid) {
  // The format is "PID (NAME) STATE ...", and NAME may contain spaces and brackets. STATE is field 3, and the
  // start time is field 22.
  const std::string stat = read_file("/proc/" + std::to_string(pid) + "/stat").value_or("");
  const std::size_t after_name = stat.rfind(") ");
  if (after_name == std::string::npos) return {};
  const std::vector<std::string> fields = split(std::string_view(stat).substr(after_name + 2), ' ');
  if (fields.size() < 20 || fields[0] == "Z" || fields[0] == "X") return {};
  const auto started = parse_uint64(fields[19]);
  const std::string boot = read_file("/proc/sys/kernel/random/boot_id").value_or("");
  return {pid, started.value_or(0), std::string(trim(boot))};
}

std::string write_identity(const ProcessIdentity& identity) {
  return "pid=" + std::to_string(identity.pid) + "\nstarted=" + std::to_string(identity.started) +
         "\nboot=" + identity.boot + "\n";
}

ProcessIdentity parse_identity(const std::string& text) {
  ProcessIdentity out;
  for (const std::string& line : split(text, '\n')) {
    if (line.starts_with("pid=")) out.pid = static_cast<pid_t>(parse_uint64(line.substr(4)).value_or(0));
    if (line.starts_with("started=")) out.started = parse_uint64(line.substr(8)).value_or(0);
    if (line.starts_with("boot=")) out.boot = line.substr(5);
  }
  return out;
}

Result<Process> adopt(const ProcessIdentity& identity) {
  if (identity.pid <= 1) return make_error(ErrorCode::kNotFound, "no process");
  Descriptor end(static_cast<int>(syscall(SYS_pidfd_open, identity.pid, 0)));
  // Compare after opening the descriptor, because from then on a reused PID cannot be confused with this
  // process.
  if (!end || identity_of(identity.pid) != identity) return make_error(ErrorCode::kNotFound, "it has ended");
  return Process{identity, std::move(end)};
}

Result<Child> prepare(const std::vector<std::string>& command, int log, const std::vector<int>& sockets) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return failed("cannot create a pipe");
  Descriptor read_end(ends[0]), write_end(ends[1]);
  const pid_t pid = fork();
  if (pid < 0) return failed("cannot start a process");
  if (pid == 0) {
    write_end = Descriptor();
    become(command, log, read_end.get(), sockets);
  }
  Descriptor end(static_cast<int>(syscall(SYS_pidfd_open, pid, 0)));
  if (!end) {
    const Error error = failed("cannot watch a process");
    write_end = Descriptor();  // closing the pipe makes the child exit
    waitpid(pid, nullptr, 0);
    return error;
  }
  return Child{{identity_of(pid), std::move(end)}, std::move(write_end)};
}

void Child::go() {
  const char byte = 1;
  if (write(gate.get(), &byte, 1) != 1) return;  // the child was already killed, which `end` reports
  gate = Descriptor();
}

std::string reap(const Process& process) {
  siginfo_t info{};
  if (waitid(P_PIDFD, process.end.get(), &info, WEXITED) != 0)
    return "unknown exit code, because an earlier supervisor had started it";
  if (info.si_code == CLD_EXITED) return "exit code " + std::to_string(info.si_status);
  return "signal " + std::to_string(info.si_status) + " (" + strsignal(info.si_status) + ")";
}

void send_signal(const Process& process, int signal) {
  syscall(SYS_pidfd_send_signal, process.end.get(), signal, nullptr, 0);
}

}  // namespace coxswain::supervisor
