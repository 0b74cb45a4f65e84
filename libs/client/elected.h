// Runs the work of a daemon of which only one may be active at a time.
#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "libs/client/leader_elector.h"
#include "libs/daemon/daemon.h"

namespace coxswain::client {

// Waits until this process is the elected leader, and runs `work` until the daemon stops. When the lease is
// lost, the process immediately restarts as a candidate, because its API calls must not continue while
// another process leads. With --no-leader-elect, `work` runs without an election. `lease` is the name of the
// Lease.
Result<void> run_elected(Daemon& daemon, ApiClient& client, std::string lease,
                         const LeaderElectionFlags& flags, const std::function<void(std::stop_token)>& work);

}  // namespace coxswain::client
