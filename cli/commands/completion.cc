#include "cli/completion.h"

#include "cli/command.h"

namespace coxswain::cli {

Command completion_command() {
  auto shell = std::make_shared<std::string>();
  return {
      .name = "completion",
      .summary = "Print a completion script: source <(coxctl completion bash)",
      .examples =
          "Examples:\n"
          "  source <(coxctl completion bash)   # in ~/.bashrc\n"
          "  source <(coxctl completion zsh)    # in ~/.zshrc, after compinit\n"
          "  coxctl completion fish | source    # in ~/.config/fish/config.fish",
      .arguments = {{"shell",
                     shell.get(),
                     "bash, zsh or fish",
                     {.required = true, .one_of = {"bash", "zsh", "fish"}}}},
      .run =
          [shell](const GlobalOptions&) {
            put(completion_script(*shell, all_commands()));
            return 0;
          },
      .connects = false,
  };
}

}  // namespace coxswain::cli
