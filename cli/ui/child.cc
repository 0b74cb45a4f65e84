#include "cli/ui/child.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>

#include "cli/streams/failure.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::cli::ui {
namespace {

constexpr std::pair<const char*, std::string GlobalOptions::*> kSecretVariables[] = {
    {"COXCTL_UI_TOKEN", &GlobalOptions::token}, {"COXCTL_UI_PASSWORD", &GlobalOptions::password}};
constexpr const char* kChildVariable = "COXCTL_UI_CHILD";

std::vector<std::string> arguments_of_child(const GlobalOptions& g, const std::vector<std::string>& words) {
  std::vector<std::string> out = {"coxctl"};
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) out.push_back("--" + std::string(flag) + "=" + value);
  };
  add("kubeconfig", g.kubeconfig);
  add("kuberc", g.kuberc);
  add("context", g.context);
  add("confirm-context", g.confirm_context);
  add("cluster", g.cluster);
  add("server", g.server);
  add("tls-server-name", g.tls_server_name);
  add("certificate-authority", g.certificate_authority);
  add("insecure-skip-tls-verify", g.insecure ? "true" : "");
  add("user", g.user);
  add("client-certificate", g.client_certificate);
  add("client-key", g.client_key);
  add("username", g.username);
  add("as", g.as);
  add("as-uid", g.as_uid);
  for (const std::string& group : g.as_groups) add("as-group", group);
  for (const std::string& extra : g.as_extras) add("as-user-extra", extra);
  add("request-timeout", g.request_timeout);
  out.insert(out.end(), words.begin(), words.end());
  return out;
}

// If `output` is -1, the command keeps the terminal. Returns -1 after an error.
pid_t start_child(const GlobalOptions& global, const std::vector<std::string>& words, int output) {
  std::vector<std::string> arguments = arguments_of_child(global, words);
  std::vector<std::string> added = {std::string(kChildVariable) + "=1"};
  for (const auto& [name, member] : kSecretVariables) {
    if (!(global.*member).empty()) added.push_back(std::string(name) + "=" + global.*member);
  }
  std::vector<char*> argv, variables;
  for (std::string& argument : arguments) argv.push_back(argument.data());
  for (std::string& variable : added) variables.push_back(variable.data());
  for (char** variable = environ; *variable != nullptr; ++variable) variables.push_back(*variable);
  argv.push_back(nullptr);
  variables.push_back(nullptr);
  // Until exec, the child has the signal handlers that restore the terminal. They must not run there.
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t parent = ::getpid(), pid = ::fork();
  for (int number = 1; pid == 0 && number < NSIG; ++number) ::signal(number, SIG_DFL);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (pid != 0) return pid;
  ::prctl(PR_SET_PDEATHSIG, output >= 0 ? SIGKILL : SIGTERM);  // SIGTERM lets it restore the terminal
  if (output >= 0) {
    ::setsid();
    ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(output, STDERR_FILENO);
  }
  if (::getppid() == parent) ::execve("/proc/self/exe", argv.data(), variables.data());
  ::_exit(127);
}

int exit_code_of(pid_t pid) {
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

}  // namespace

Result<int> run_captured(const GlobalOptions& global, const std::vector<std::string>& words,
                         const std::function<void(std::string_view)>& take, std::stop_token stop) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return streams::system_error("start coxctl " + words[0]);
  const Descriptor reading(ends[0]);
  const pid_t pid = start_child(global, words, Descriptor(ends[1]).get());
  if (pid < 0) return streams::system_error("start coxctl " + words[0]);
  {
    const std::stop_callback kill(stop, [pid] {
      ::kill(pid, SIGKILL);
      ::kill(-pid, SIGKILL);  // its credential plugin
    });
    std::string buffer(64 * 1024, '\0');
    for (ssize_t count; (count = ::read(reading.get(), buffer.data(), buffer.size())) != 0;) {
      if (count < 0 && errno != EINTR) break;
      if (count > 0) take({buffer.data(), static_cast<std::size_t>(count)});
    }
  }
  return exit_code_of(pid);
}

Result<int> run_on_terminal(const GlobalOptions& global, const std::vector<std::string>& words) {
  termios mode;
  const bool has_mode = ::tcgetattr(STDIN_FILENO, &mode) == 0;
  const auto interrupt = ::signal(SIGINT, SIG_IGN), quit = ::signal(SIGQUIT, SIG_IGN);
  const pid_t pid = start_child(global, words, -1);
  const Result<int> code = pid < 0 ? Result<int>(streams::system_error("start coxctl " + words[0]))
                                   : Result<int>(exit_code_of(pid));
  if (has_mode) ::tcsetattr(STDIN_FILENO, TCSANOW, &mode);  // a killed editor or shell leaves it raw
  ::signal(SIGINT, interrupt);
  ::signal(SIGQUIT, quit);
  return code;
}

void take_secrets_from_parent(GlobalOptions& global) {
  for (const auto& [name, member] : kSecretVariables) {
    if (const char* value = std::getenv(name)) global.*member = value;
    ::unsetenv(name);
  }
}

bool take_mark_of_child() {
  return std::getenv(kChildVariable) != nullptr && ::unsetenv(kChildVariable) == 0;
}

}  // namespace coxswain::cli::ui
