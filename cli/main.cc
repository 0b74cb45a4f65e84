// coxctl: a small kubectl-style client. This file turns the commands (command.h) into a command line.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <string>

#include "cli/command.h"
#include "cli/usage.h"
#include "libs/common/base/version.h"
#include "libs/common/flags/syntax.h"

namespace coxswain::cli {
namespace {

flags::Flag flag_of(const Argument& argument) {
  const Rules& rules = argument.rules;
  const auto target = std::visit([](auto* value) { return flags::Target(value); }, argument.target);
  return {.name = argument.name,
          .target = target,
          .help = argument.help,
          .required = rules.required,
          .positive = rules.positive,
          .one_value = rules.one_value,
          .shown_default = rules.show_default ? flags::value_text(target) : "",
          .without_value = rules.without_value,
          .one_of = rules.one_of};
}

void add_common(flags::Syntax& syntax, GlobalOptions& global) {
  syntax.flags.push_back(
      {"-n,--namespace", &global.ns, "Namespace (default: the context's, else \"default\")"});
  syntax.flags.push_back(
      {"--context", &global.context, "Context of the kubeconfig (default: the current one)"});
  syntax.flags.push_back(
      {"--kubeconfig", &global.kubeconfig, "Kubeconfig file (default: $KUBECONFIG, then ~/.kube/config)"});
}

flags::Syntax syntax_of(const Command& command, GlobalOptions& global) {
  flags::Syntax syntax{command.name, command.summary, command.examples};
  for (const Argument& argument : command.arguments) syntax.flags.push_back(flag_of(argument));
  for (const Command& below : command.commands) syntax.commands.push_back(syntax_of(below, global));
  syntax.needs_command = command.run == nullptr;
  syntax.inherits_flags = false;  // a local command must reject --context instead of ignoring it
  if (command.all_namespaces)
    syntax.flags.push_back(
        {"-A,--all-namespaces", &global.all_namespaces, "Show the objects of all namespaces"});
  if (command.connects && !syntax.needs_command) add_common(syntax, global);
  return syntax;
}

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
  const Command program{.name = "coxctl",
                        .summary = "coxctl talks to a Coxswain (or any Kubernetes) API server",
                        .examples =
                            "Examples:\n"
                            "  coxctl get pods -A -o wide\n"
                            "  coxctl apply -f app.yaml\n"
                            "  coxctl logs web-abc12 -f\n"
                            "  coxctl scale deployment/web --replicas=5",
                        .commands = all_commands()};
  GlobalOptions global;
  flags::Syntax syntax = syntax_of(program, global);
  syntax.version = kVersion;
  add_common(syntax, global);  // kubectl takes these flags before the command, too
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
