#include "cli/program.h"

namespace coxswain::cli {

Command help_command() {
  auto names = std::make_shared<std::vector<std::string>>();
  return {
      .name = "help",
      .summary = "Explain a command",
      .examples = "Example:\n  coxctl help config set-context",
      .arguments = {{"command", names.get(), "A command and its subcommands", {.offer = Offer::kCommands}}},
      .run = [names](const GlobalOptions&) { return print_help(*names); },
      .connects = false};
}

}  // namespace coxswain::cli
