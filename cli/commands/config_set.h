// The subcommands set-cluster, set-credentials and set-context of `coxctl config`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/command.h"
#include "cli/connection/config_files.h"

namespace coxswain::cli {

std::vector<Command> config_set_commands();

// Changes the kubeconfig, and then prints the line that `change` has returned. Returns the exit code.
int change_config(const GlobalOptions& global,
                  const std::function<Result<std::string>(ConfigFiles&)>& change);

}  // namespace coxswain::cli
