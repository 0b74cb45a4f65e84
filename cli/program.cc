#include "cli/program.h"

#include "libs/common/base/version.h"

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

}  // namespace

Command whole_program() {
  return {.name = "coxctl",
          .summary = "coxctl talks to a Coxswain (or any Kubernetes) API server",
          .examples =
              "Examples:\n"
              "  coxctl get pods -A -o wide\n"
              "  coxctl apply -f app.yaml\n"
              "  coxctl logs web-abc12 -f\n"
              "  coxctl scale deployment/web --replicas=5",
          .commands = all_commands()};
}

flags::Syntax program_syntax(const Command& program, GlobalOptions& global) {
  flags::Syntax syntax = syntax_of(program, global);
  syntax.version = kVersion;
  add_common(syntax, global);  // kubectl takes these flags before the command, too
  return syntax;
}

}  // namespace coxswain::cli
