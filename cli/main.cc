// coxctl: a small kubectl-style client. This file turns the commands (command.h) into a command line.
#include <algorithm>
#include <csignal>
#include <string>

#include "cli/command.h"
#include "cli/usage.h"
#include "libs/common/base/version.h"
#include "libs/common/flags/cli11.h"

namespace coxswain::cli {
namespace {

void add_common(CLI::App* command, GlobalOptions& global) {
  command->add_option("-n,--namespace", global.ns, "Namespace (default: the context's, else \"default\")");
  command->add_option("--context", global.context, "Context of the kubeconfig (default: the current one)");
  command->add_option("--kubeconfig", global.kubeconfig,
                      "Kubeconfig file (default: $KUBECONFIG, then ~/.kube/config)");
}

void add_argument(CLI::App* command, const Argument& argument) {
  const Rules& rules = argument.rules;
  CLI::Option* option = std::visit(
      [&](auto* target) -> CLI::Option* {
        if constexpr (std::is_same_v<decltype(target), bool*>)
          return command->add_flag(argument.name, *target, argument.help);
        else if (!rules.without_value.empty())
          return command->add_flag(argument.name + "{" + rules.without_value + "}", *target, argument.help);
        else
          return command->add_option(argument.name, *target, argument.help);
      },
      argument.target);
  option->required(rules.required);
  if (rules.positive) option->check(CLI::PositiveNumber);
  if (rules.one_value) option->allow_extra_args(false);
  if (rules.show_default) option->capture_default_str();
  if (!rules.one_of.empty()) option->check(CLI::IsMember(rules.one_of));
}

// `code` gets the exit code of the command that runs.
void add_command(CLI::App* parent, const Command& command, GlobalOptions& global, int& code) {
  CLI::App* app = parent->add_subcommand(command.name, command.summary);
  app->footer(command.examples);
  for (const Argument& argument : command.arguments) add_argument(app, argument);
  for (const Command& below : command.commands) add_command(app, below, global, code);
  if (command.run == nullptr) {
    app->require_subcommand(1);
    return;
  }
  if (command.all_namespaces)
    app->add_flag("-A,--all-namespaces", global.all_namespaces, "Show the objects of all namespaces");
  if (command.connects) add_common(app, global);
  app->callback([run = command.run, &global, &code] { code = run(global); });
}

std::vector<std::string> command_names(CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands([](CLI::App*) { return true; }))
    names.push_back(command->get_name());
  return names;
}

std::vector<std::string> flag_names(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  return names;
}

std::string_view kubectl_flags_of(std::string_view name) {
  for (const Command& command : all_commands()) {
    if (command.name == name) return command.kubectl_flags;
  }
  return {};
}

// Prints what is wrong with the command line, and returns the exit code.
int fail_parse(CLI::App& app, const CLI::ParseError& error) {
  std::string command;
  CLI::App* innermost = &app;
  while (!innermost->get_subcommands().empty()) {
    innermost = innermost->get_subcommands().back();
    command += (command.empty() ? "" : " ") + innermost->get_name();
  }
  const std::vector<std::string> unknown = app.remaining(true);
  if (unknown.empty()) {
    return fail_usage(std::string(error.what()) + "\n`coxctl" + (command.empty() ? "" : " " + command) +
                      " --help` explains its arguments");
  }
  const auto is_flag = [](const std::string& word) { return word.starts_with('-'); };
  const std::vector<std::string> commands = command_names(*innermost);
  if (!commands.empty() && !is_flag(unknown[0]))
    return fail_usage(explain_unknown_command(unknown[0], commands));
  // The value of an unknown flag is in this list, too, perhaps before the flag.
  const auto flag = std::find_if(unknown.begin(), unknown.end(), is_flag);
  return fail_usage(explain_unknown_argument(command, flag == unknown.end() ? unknown[0] : *flag,
                                             flag_names(*innermost), kubectl_flags_of(command)));
}

}  // namespace
}  // namespace coxswain::cli

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_DFL);  // `coxctl get ... | head` ends quietly
  CLI::App app{"coxctl talks to a Coxswain (or any Kubernetes) API server"};
  app.require_subcommand(1);
  app.set_version_flag("--version", coxswain::kVersion);
  app.footer(
      "Examples:\n"
      "  coxctl get pods -A -o wide\n"
      "  coxctl apply -f app.yaml\n"
      "  coxctl logs web-abc12 -f\n"
      "  coxctl scale deployment/web --replicas=5");
  coxswain::cli::GlobalOptions global;
  int code = 0;
  coxswain::cli::add_common(&app, global);  // kubectl takes these flags before the command, too
  for (const coxswain::cli::Command& command : coxswain::cli::all_commands())
    coxswain::cli::add_command(&app, command, global, code);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);  // --help, --version
    return coxswain::cli::fail_parse(app, error);
  }
  return code;
}
