// Reads and changes the kubeconfig files of a user. `named` is the value of --kubeconfig. If it is empty, the
// files are those of $KUBECONFIG, or else ~/.kube/config. A missing file counts as an empty one.
#pragma once

#include <functional>
#include <string>

#include "cli/connection/config_files.h"

namespace coxswain::cli {

Result<ConfigFiles> read_config_files(const std::string& named);

// Takes kubectl's lock files, reads the files, and atomically replaces those that `change` has changed. They
// get the mode 0600. If `change` fails, nothing is written.
Result<void> change_config_files(const std::string& named,
                                 const std::function<Result<void>(ConfigFiles&)>& change);

// "" if the variable is not set.
std::string environment_value(const char* name);

}  // namespace coxswain::cli
