// Plugins are programs on the PATH that add commands: `coxctl a b` runs coxctl-a-b or coxctl-a. Those of
// kubectl, such as kubectl-a, work too.
#pragma once

#include <string>
#include <vector>

#include "cli/command.h"

namespace coxswain::cli {

// Replaces this process by the plugin that the words name. Returns 0 if there is none, and otherwise the exit
// code for a plugin that cannot be started. A plugin never replaces a command of `program`.
int become_plugin(const Command& program, const std::vector<std::string>& words);

struct FoundPlugin {
  std::string path;
  std::string problem;  // why it never runs; "" if it does
};
std::vector<FoundPlugin> find_plugins(const Command& program);

}  // namespace coxswain::cli
