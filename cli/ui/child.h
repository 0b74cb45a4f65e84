// Runs other commands of coxctl for `coxctl ui`, each as a process of its own, with the same connection.
#pragma once

#include <functional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "cli/global_options.h"
#include "libs/common/base/result.h"

namespace coxswain::cli::ui {

// The command has no terminal. `take` gets its stdout and stderr. It is killed when `stop` is requested, or
// when coxctl ends. Returns the exit code.
Result<int> run_captured(const GlobalOptions& global, const std::vector<std::string>& words,
                         const std::function<void(std::string_view)>& take, std::stop_token stop = {});
// Ctrl-C goes only to the command. Afterwards the terminal has its old mode, however the command has ended.
Result<int> run_on_terminal(const GlobalOptions& global, const std::vector<std::string>& words);

// For the command's own process. Other users can read the arguments of a process, so --token and --password
// arrive in the environment. This also removes them, so that an editor or a plugin does not inherit them.
void take_secrets_from_parent(GlobalOptions& global);

// Whether `coxctl ui` has started this process. Such a command ignores the user's aliases and default flags.
// Only the first call returns true, so that the programs that the command starts do not inherit the mark.
bool take_mark_of_child();

}  // namespace coxswain::cli::ui
