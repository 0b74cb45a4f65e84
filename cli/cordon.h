// What `cordon`, `uncordon` and `drain` share.
#pragma once

#include "cli/change.h"

namespace coxswain::cli {

// The names of nodes, -l and --dry-run.
std::vector<Argument> node_arguments(Selection& nodes, ChangeOptions& change);

// Sets spec.unschedulable of a node, and returns "cordoned", "already uncordoned" and so on. Pure.
Result<std::string> set_unschedulable(Item& node, bool unschedulable);

// Adds the arguments and the action to `command`.
Command cordoning_command(bool unschedulable, Command command);

}  // namespace coxswain::cli
