// Runs a daemon that faces the network without root, although only root may read its kubeconfig
// (decision 0079).
#pragma once

#include <functional>
#include <string>

#include "libs/daemon/daemon.h"

namespace coxswain::client {

using ConfinedBody = std::function<Result<void>(Daemon&, const std::string& kubeconfig)>;

// Like run_daemon(). If root calls it, `body` runs as a user who owns no file, and gets the path of a copy of
// the kubeconfig. A child process remains root and keeps that copy current. If the child ends, the daemon
// fails. `body` must not call restart_process(), because the new process could not read the kubeconfig.
int run_confined_daemon(DaemonOptions options, const std::string& kubeconfig, const ConfinedBody& body);

}  // namespace coxswain::client
