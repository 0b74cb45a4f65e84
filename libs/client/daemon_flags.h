// The flags of all daemons that are clients of the api-server.
#pragma once

#include <string>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "libs/daemon/daemon.h"

namespace coxswain::client {

struct DaemonFlags {
  std::string kubeconfig;
  std::vector<std::string> api_servers;  // overrides the server in the kubeconfig
};

// Adds these flags. The defaults of --healthz-bind-address and --log-level are those in `options`.
void add_daemon_flags(CommandLine& line, DaemonFlags& flags, DaemonOptions& options);

}  // namespace coxswain::client
