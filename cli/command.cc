#include "cli/command.h"

namespace coxswain::cli {

#define COXSWAIN_LISTED(name) Command name##_command();
#include "lists/cli_commands.inc"
#undef COXSWAIN_LISTED

std::vector<Command> all_commands() {
  std::vector<Command> commands;  // a list in braces would copy each command
#define COXSWAIN_LISTED(name) commands.push_back(name##_command());
#include "lists/cli_commands.inc"
#undef COXSWAIN_LISTED
  return commands;
}

}  // namespace coxswain::cli
