// coxctl: a client for Kubernetes APIs. This file reads the command line, and runs the command that it names.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "cli/change_cause.h"
#include "cli/connection/credential_plugin.h"
#include "cli/kuberc/kuberc_file.h"
#include "cli/plugins.h"
#include "cli/program.h"
#include "cli/ui/child.h"
#include "cli/usage.h"
#include "cli/warnings.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

// `names` gets the names of the command and of those above it, without aliases.
const Command& chosen_command(const Command& program, const flags::Parsed& parsed,
                              std::vector<std::string>& names) {
  const Command* command = &program;
  for (std::size_t i = 1; i < parsed.path.size(); ++i) {
    command = &*std::ranges::find_if(
        command->commands, [&](const Command& below) { return below.has_name(parsed.path[i]->name); });
    names.push_back(command->name);
  }
  return *command;
}

std::string explain_unknown_word(const flags::Parsed& parsed, const Command& command) {
  std::vector<std::string> commands, long_flags = {"--help"};
  for (const Command& below : command.commands) commands.push_back(below.name);
  if (!commands.empty() && !parsed.problem.starts_with('-'))
    return explain_unknown_command(parsed.problem, commands);
  for (const flags::Flag& flag : parsed.path.back()->flags)
    for (const std::string& spelling : flag.spellings())
      if (spelling.starts_with("--")) long_flags.push_back(spelling);
  return explain_unknown_argument(parsed.command(1), parsed.problem, long_flags, command.kubectl_flags);
}

int run_command(const Command& command, const flags::Parsed& parsed, const GlobalOptions& global) {
  // `coxctl --context other cluster down` must not stop the cluster of this machine.
  const bool is_for_this_machine = parsed.path[1]->name == "cluster" || parsed.path[1]->name == "node";
  if (is_for_this_machine && !command.connects && global != GlobalOptions())
    return fail_usage("`" + parsed.command() + "` uses no kubeconfig: leave out the flags before `" +
                      parsed.path[1]->name + "`");
  const int code = command.run(global);
  const std::size_t warnings = warnings_printed();
  if (code != 0 || !global.warnings_as_errors || warnings == 0) return code;
  complain("error: " + std::to_string(warnings) + (warnings == 1 ? " warning" : " warnings") + " received\n");
  return 1;
}

// The file may name a command by its short name, as in `create cm`. `kuberc` takes no defaults, so that it
// can always repair them.
std::vector<flags::Preset> defaults_of_command(const Preferences& preferences, const Command& program,
                                               const flags::Parsed& parsed) {
  std::vector<std::string> names;
  const Command& command = chosen_command(program, parsed, names);
  if (names.empty() || names[0] == "kuberc") return {};
  std::vector<flags::Preset> out = default_flags(preferences, join(names, " "));
  names.back() = command.alias;
  if (!command.alias.empty()) out.append_range(default_flags(preferences, join(names, " ")));
  return out;
}

int run_program(std::vector<std::string> words) {
  Command program = program_with(commands_among(words));
  if (const int code = become_plugin(program, words); code != 0) return code;
  GlobalOptions global;
  const Result<Preferences> loaded = load_preferences(words);
  Preferences preferences = loaded.value_or({.plugins = {"DenyAll"}});
  restrict_credential_plugins(preferences.plugins);
  if (ui::take_mark_of_child()) preferences = {};
  flags::Syntax syntax = program_syntax(program, global, words);
  const CommandPreference* alias = expand_alias(preferences, syntax, words);
  if (alias != nullptr) {
    program = program_with(commands_among(words));
    syntax = program_syntax(program, global, words);
  }
  const flags::Parsed parsed = parse(syntax, words, [&](const flags::Parsed& command) {
    return alias != nullptr ? alias->options : defaults_of_command(preferences, program, command);
  });
  std::vector<std::string> names;
  const Command& command = chosen_command(program, parsed, names);
  own_change_cause() = make_change_cause(parsed.command(), words);
  ui::take_secrets_from_parent(global);
  using Outcome = flags::Parsed::Outcome;
  // A mistake in the kuberc file must not stop local commands, such as those that start this machine's
  // daemons.
  if (!loaded.ok() &&
      ((command.connects && parsed.outcome == Outcome::kRun) || parsed.outcome == Outcome::kUnknownWord))
    return fail(loaded.error());
  if (parsed.outcome == Outcome::kRun) return run_command(command, parsed, global);
  const int wrong_use = command.name == "diff" ? 2 : 1;  // for diff, 1 means that there are differences
  if (parsed.outcome == Outcome::kUnknownWord)
    return wrong_use * fail_usage(explain_unknown_word(parsed, names.empty() ? whole_program() : command));
  if (parsed.outcome == Outcome::kInvalid)
    return wrong_use *
           fail_usage(parsed.problem + "\n`" + parsed.command() + " --help` explains its arguments");
  if (parsed.outcome == Outcome::kVersion) {
    put(syntax.version + "\n");
    return 0;
  }
  return print_help(names);
}

}  // namespace
}  // namespace coxswain::cli

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_DFL);  // `coxctl get ... | head` ends quietly
  int code = coxswain::cli::run_program({argv + std::min(argc, 1), argv + argc});
  if ((std::fflush(nullptr) != 0 || std::ferror(stdout) != 0) && code == 0)
    code = coxswain::cli::fail_usage("the output could not be written; is the disk full?");
  std::_Exit(code);  // skips the cleanup of OpenSSL and forty other libraries
}
