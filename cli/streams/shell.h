// Connects a container to the stdin, stdout and stderr of coxctl. These functions are all that a command
// needs for "a shell in this pod on this terminal". They return the exit code, which report() in failure.h
// prints. They may be called several times in one process, and leave the terminal and the signals as they
// were.
#pragma once

#include <string>
#include <vector>

#include "cli/streams/failure.h"
#include "cli/streams/remote_command.h"

namespace coxswain::cli::streams {

struct ShellOptions {
  std::string container;                      // "": the pod's default container
  bool input = false;                         // -i
  bool terminal = false;                      // -t; it counts only with `input`, and if stdin is a terminal
  bool quiet = false;                         // -q: no notices on stderr
  std::string detach_keys = "ctrl-p,ctrl-q";  // only for attach
};

// `pod` is an object that the server has sent.
Outcome<int> exec_in_pod(const Session& session, const json::Value& pod,
                         const std::vector<std::string>& command, const ShellOptions& options);
Outcome<int> attach_to_pod(const Session& session, const json::Value& pod, const ShellOptions& options);

// The start of a command for run_remote(), in the chosen container. `verb` completes "cannot ... a
// container".
Result<RemoteCommand> command_in(const json::Value& pod, const ShellOptions& options,
                                 const std::string& verb);

// Runs bash, or sh if the image has no bash, on this terminal.
Outcome<int> open_shell(const Session& session, const json::Value& pod, const std::string& container = {});

// For a container that was just created. Waits until it runs, says what delays it, and attaches. If the
// container has ended already, prints its log instead. `timeout_ms` limits the wait; 0 means no limit. The
// result is 0 or an error: the pod's status has the exit code of the container.
Outcome<int> attach_when_started(const Session& session, const json::Value& pod, const ShellOptions& options,
                                 std::int64_t timeout_ms = 0);

}  // namespace coxswain::cli::streams
