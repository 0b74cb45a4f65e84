#include "cli/command.h"

#include <algorithm>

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

std::vector<Command> commands_among(const std::vector<std::string>& words) {
  const auto is_named = [&](std::string file) {
    std::ranges::replace(file, '_', '-');
    return std::ranges::contains(words, file);
  };
  std::vector<Command> commands;
#define COXSWAIN_LISTED(name) \
  if (is_named(#name)) commands.push_back(name##_command());
#include "lists/cli_commands.inc"
#undef COXSWAIN_LISTED
  return commands;
}

}  // namespace coxswain::cli
