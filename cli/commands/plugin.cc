#include "cli/plugins.h"
#include "cli/program.h"

namespace coxswain::cli {
namespace {

int list_plugins(bool name_only) {
  const std::vector<FoundPlugin> plugins = find_plugins(whole_program());
  if (plugins.empty())
    return fail(
        make_error(ErrorCode::kNotFound, "no folder of the PATH has a program coxctl-NAME or kubectl-NAME"));
  say("The following compatible plugins are available:\n\n");
  int code = 0;
  for (const FoundPlugin& plugin : plugins) {
    say(plugin.path.substr(name_only ? plugin.path.rfind('/') + 1 : 0) + "\n");
    if (plugin.problem.empty()) continue;
    complain("  - warning: this plugin never runs, because " + plugin.problem + "\n");
    code = 1;
  }
  return code;
}

}  // namespace

Command plugin_command() {
  auto name_only = std::make_shared<bool>(false);
  return {
      .name = "plugin",
      .summary = "Show the programs that add commands to coxctl",
      .examples =
          "`coxctl a b` runs the program coxctl-a-b or coxctl-a from the PATH, or that of kubectl with this\n"
          "name. The plugin gets the remaining arguments. It opens its own connections, so a protected\n"
          "context does not stop it.",
      .connects = false,
      .commands = {{.name = "list",
                    .summary = "List the plugins on the PATH, and warn about those that never run",
                    .arguments = {{"--name-only", name_only.get(), "Leave out the folders"}},
                    .run = [name_only](const GlobalOptions&) { return list_plugins(*name_only); },
                    .connects = false}}};
}

}  // namespace coxswain::cli
