// Runs a daemon without root, although only root may read its kubeconfig (decision 0079).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libs/daemon/daemon.h"

namespace coxswain::client {

// Like run_daemon(). If root calls it, `body` runs as a user who owns no file. `kubeconfig`, and those of
// `other_files` that are not empty, are then replaced with the paths of copies. A child process remains root
// and keeps the copies current, also across restart_process(). If the child ends, the daemon fails.
int run_confined_daemon(DaemonOptions options, std::string& kubeconfig,
                        const std::function<Result<void>(Daemon&)>& body,
                        const std::vector<std::string*>& other_files = {});

}  // namespace coxswain::client
