#include "cli/program.h"

namespace coxswain::cli {

Command options_command() {
  return {.name = "options",
          .summary = "List the flags of all commands that use a server",
          .run =
              [](const GlobalOptions&) {
                put(global_flags_help());
                return 0;
              },
          .connects = false};
}

}  // namespace coxswain::cli
