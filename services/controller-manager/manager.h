// All control loops over one set of informers, run while this process is the leader.
#pragma once

#include <stop_token>

#include "libs/client/daemon_flags.h"
#include "libs/client/elected.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {

struct ManagerOptions {
  client::DaemonFlags server;
  client::LeaderElectionFlags election;
  Settings settings;
};

// Runs until a stop is requested. Returns an error if the manager cannot start.
Result<void> run_manager(Daemon& daemon, ManagerOptions options);

}  // namespace coxswain::controllers
