// The flags that several streaming commands have.
#pragma once

#include "cli/command.h"
#include "cli/streams/shell.h"

namespace coxswain::cli::streams {

inline Argument container_argument(std::string& container) {
  return {"-c,--container", &container,
          "Container (default: the one in the annotation kubectl.kubernetes.io/default-container, else the "
          "first)"};
}

inline Argument pod_timeout_argument(std::string& timeout) {
  return {"--pod-running-timeout", &timeout, "How long to wait for a pod: 30s, 2m", {.show_default = true}};
}

inline std::vector<Argument> shell_arguments(ShellOptions& options) {
  return {{"-i,--stdin", &options.input, "Pass standard input to the container"},
          {"-t,--tty", &options.terminal, "Give the process a terminal; needs -i"},
          {"-q,--quiet", &options.quiet, "Print only the output of the container"}};
}

}  // namespace coxswain::cli::streams
