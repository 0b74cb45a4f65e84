// coxctl: a small kubectl-style client. This file reads the command line, and runs the command that it names.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <string>

#include "cli/program.h"
#include "cli/usage.h"

namespace coxswain::cli {
namespace {

const Command& chosen_command(const Command& program, const flags::Parsed& parsed) {
  const Command* command = &program;
  for (std::size_t i = 1; i < parsed.path.size(); ++i)
    command = &*std::ranges::find(command->commands, parsed.path[i]->name, &Command::name);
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

int run_program(const std::vector<std::string>& words) {
  const Command program = whole_program();
  GlobalOptions global;
  const flags::Syntax syntax = program_syntax(program, global);
  const flags::Parsed parsed = parse(syntax, words);
  const Command& command = chosen_command(program, parsed);
  using Outcome = flags::Parsed::Outcome;
  if (parsed.outcome == Outcome::kRun) return command.run(global);
  if (parsed.outcome == Outcome::kUnknownWord) return fail_usage(explain_unknown_word(parsed, command));
  if (parsed.outcome == Outcome::kInvalid)
    return fail_usage(parsed.problem + "\n`" + parsed.command() + " --help` explains its arguments");
  std::fputs((parsed.outcome == Outcome::kHelp ? help_text(parsed) : syntax.version + "\n").c_str(), stdout);
  return 0;
}

}  // namespace
}  // namespace coxswain::cli

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_DFL);  // `coxctl get ... | head` ends quietly
  return coxswain::cli::run_program({argv + std::min(argc, 1), argv + argc});
}
