#include "cli/streams/shell.h"

#include <unistd.h>

#include <cstdio>

#include "cli/log_sources.h"
#include "cli/streams/failure.h"
#include "cli/streams/log_reader.h"
#include "cli/streams/pod_search.h"
#include "cli/streams/sockets.h"

namespace coxswain::cli::streams {
namespace {

bool can_use_terminal(const ShellOptions& options) {
  if (!options.input) return false;
  if (::isatty(STDIN_FILENO) != 0) return true;
  if (!options.quiet) complain("Unable to use a TTY - input is not a terminal or the right kind of file\n");
  return false;
}

}  // namespace

Result<RemoteCommand> command_in(const json::Value& pod, const ShellOptions& options,
                                 const std::string& verb) {
  const std::string phase = pod.get_string_path({"status", "phase"});
  if (phase == "Succeeded" || phase == "Failed")
    return refusal("cannot " + verb + " a container in a completed pod; current phase is " + phase);
  COX_ASSIGN_OR_RETURN(const ContainerChoice choice, choose_containers(pod, options.container, false));
  if (!options.quiet) complain(choice.notice);
  return RemoteCommand{.ns = pod.get_string_path({"metadata", "namespace"}),
                       .pod = pod.get_string_path({"metadata", "name"}),
                       .container = choice.names.front(),
                       .reads_stdin = options.input};
}

Outcome<int> exec_in_pod(const Session& session, const json::Value& pod,
                         const std::vector<std::string>& command, const ShellOptions& options) {
  if (command.empty()) return refusal("you must specify at least one command for the container");
  COX_ASSIGN_OR_RETURN(RemoteCommand remote, command_in(pod, options, "exec into"));
  remote.words = command;
  remote.terminal = options.terminal && can_use_terminal(options);
  return run_remote(session, std::move(remote));
}

Outcome<int> attach_to_pod(const Session& session, const json::Value& pod, const ShellOptions& options) {
  COX_ASSIGN_OR_RETURN(const DetachKeys keys, DetachKeys::parse(options.detach_keys));
  COX_ASSIGN_OR_RETURN(RemoteCommand remote, command_in(pod, options, "attach"));
  // The container's spec decides about the terminal, because its process runs already.
  const bool has_terminal = container_spec(pod, remote.container).get_bool("tty");
  if (options.terminal && !has_terminal && !options.quiet)
    complain("error: Unable to use a TTY - container " + remote.container + " did not allocate one\n");
  remote.terminal = has_terminal && can_use_terminal(options);
  if (remote.terminal) remote.detach_keys = keys;
  if (!options.quiet && options.input) {
    complain(
        "The container's log records this session, with all passwords that it shows.\n"
        "If you don't see a command prompt, try pressing enter.\n");
  }
  COX_ASSIGN_OR_RETURN(const int code, run_remote(session, remote));
  if (remote.terminal && !options.quiet) {
    say("Session ended. While the container runs, resume with 'coxctl attach " + remote.pod + " -c " +
        remote.container + " -n " + remote.ns + " -i -t'\n");
  }
  return code;
}

Outcome<int> open_shell(const Session& session, const json::Value& pod, const std::string& container) {
  return exec_in_pod(session, pod, {"sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"},
                     {.container = container, .input = true, .terminal = true});
}

Outcome<int> attach_when_started(const Session& session, const json::Value& pod, const ShellOptions& options,
                                 std::int64_t timeout_ms) {
  COX_ASSIGN_OR_RETURN(const ContainerChoice choice, choose_containers(pod, options.container, false));
  const std::string& container = choice.names.front();
  COX_ASSIGN_OR_RETURN(const json::Value started,
                       wait_for_start(session, pod, container, options.quiet, timeout_ms));
  const std::string name = started.get_string_path({"metadata", "name"});
  if (container_status(started, container).find_path({"state", "running"}) != nullptr) {
    const Outcome<int> attached = attach_to_pod(session, started, options);
    if (attached.ok()) return 0;
    complain("warning: couldn't attach to pod/" + name +
             ", falling back to streaming logs: " + attached.error().message + "\n");
  }
  std::fflush(stdout);
  COX_RETURN_IF_ERROR(read_log(session, {started.get_string_path({"metadata", "namespace"}), name, container},
                               {},
                               [](std::string_view bytes) { return write_all(STDOUT_FILENO, bytes).ok(); }));
  return 0;
}

}  // namespace coxswain::cli::streams
