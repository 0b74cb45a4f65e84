// Runs a command in a container, or attaches to its first process. shell.h connects this to the terminal.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/session.h"
#include "cli/streams/detach_keys.h"
#include "cli/streams/failure.h"

namespace coxswain::cli::streams {

struct RemoteCommand {
  using Sink = std::function<Result<void>(std::string_view)>;

  std::string ns, pod, container;
  std::vector<std::string> words;  // empty: attach
  // The input comes from stdin, from `input`, which returns "" at its end, or from nowhere.
  bool reads_stdin = false;
  std::function<Result<std::string>()> input;
  Sink output, errors;  // if empty: stdout and stderr
  // The process gets a terminal. The one on stdin is raw until the end, and its size is passed on.
  bool terminal = false;
  DetachKeys detach_keys;
};

// Returns the exit code, and 0 after the detach keys. kUnavailable: the connection broke, so the command may
// still run. An error of `input` or of a sink ends the connection, and is returned.
Outcome<int> run_remote(const Session& session, RemoteCommand command);

}  // namespace coxswain::cli::streams
