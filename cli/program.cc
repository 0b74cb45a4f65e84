#include "cli/program.h"

#include <algorithm>

#include "cli/topics.h"
#include "cli/usage.h"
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
  if (std::ranges::count(syntax.flags, "-n,--namespace", &flags::Flag::name) == 0)
    syntax.flags.push_back(
        {"-n,--namespace", &global.ns, "Namespace (default: the context's, else \"default\")"});
  syntax.flags.push_back(
      {"--context", &global.context, "Context of the kubeconfig (default: the current one)"});
  syntax.flags.push_back(
      {"--kubeconfig", &global.kubeconfig, "Kubeconfig file (default: $KUBECONFIG, then ~/.kube/config)"});
}

// The flags that the help of a command leaves to `coxctl options`.
void add_rare(flags::Syntax& syntax, GlobalOptions& g) {
  const flags::Flag rare[] = {
      {"--confirm-context", &g.confirm_context,
       "Allow changes in this protected context without a question; fail if another context is in use"},
      {"--kuberc", &g.kuberc, "File with aliases and default flags (default: $KUBERC, then ~/.kube/kuberc)"},
      {"--cluster", &g.cluster, "Cluster of the kubeconfig, instead of the context's"},
      {"--user", &g.user, "User of the kubeconfig, instead of the context's"},
      {"-s,--server", &g.server, "URL of the api-server"},
      {"--certificate-authority", &g.certificate_authority,
       "File with the CA that has signed the server's certificate"},
      {"--tls-server-name", &g.tls_server_name,
       "Name that the server's certificate must have (default: the host of the URL)"},
      {"--insecure-skip-tls-verify", &g.insecure,
       "Accept any certificate of the server. An attacker on the network can then steal your token"},
      {"--client-certificate", &g.client_certificate, "File with your certificate"},
      {"--client-key", &g.client_key, "File with the key of your certificate"},
      {"--token", &g.token, "Bearer token"},
      {"--username", &g.username, "Name for basic authentication"},
      {"--password", &g.password, "Password for basic authentication"},
      {"--as", &g.as, "Act as this user, for example system:serviceaccount:NAMESPACE:NAME"},
      {.name = "--as-group",
       .target = &g.as_groups,
       .help = "A group of that user; may be repeated",
       .one_value = true},
      {"--as-uid", &g.as_uid, "The UID of that user"},
      {.name = "--as-user-extra",
       .target = &g.as_extras,
       .help = "KEY=VALUE of that user; may be repeated",
       .one_value = true},
      {"--request-timeout", &g.request_timeout,
       "Time limit of each request, such as 5s; 0 means none (default: 30s, and none for streams)"},
      {"--warnings-as-errors", &g.warnings_as_errors,
       "End with the exit code 1 if the server has sent a warning"},
      {"--match-server-version", &g.match_server_version,
       "Fail unless the server has the version of Kubernetes that coxctl follows"},
      {"-v,--v", &g.verbosity,
       "6 prints each request, 7 also its headers, 8 to 10 also bodies. Credentials and Secrets stay hidden"},
      {"--cache-dir", &g.cache_dir, "Accepted for scripts of kubectl; coxctl writes no cache"},
      {"--log-flush-frequency", &g.log_flush_frequency,
       "Accepted for scripts of kubectl; coxctl buffers no log"},
      {"--vmodule", &g.vmodule, "Accepted for scripts of kubectl; only -v chooses what coxctl logs"},
      {"--disable-compression", &g.disable_compression,
       "Accepted for scripts of kubectl; coxctl asks for no compression"}};
  syntax.flags.insert(syntax.flags.end(), std::begin(rare), std::end(rare));
}

bool is_among(const Command& command, const std::vector<std::string>& words) {
  return std::ranges::any_of(words, [&](const std::string& word) { return command.has_name(word); });
}

// Only the commands in `words` get their flags. All commands do if `words` is empty.
flags::Syntax syntax_of(const Command& command, GlobalOptions& global,
                        const std::vector<std::string>& words) {
  flags::Syntax syntax{command.name, command.summary, command.examples};
  for (const Argument& argument : command.arguments) syntax.flags.push_back(flag_of(argument));
  for (const Command& below : command.commands) {
    // The flags of all commands would take a millisecond at each start.
    if (!words.empty() && !is_among(below, words)) {
      syntax.commands.push_back({below.name, below.summary});
      continue;
    }
    syntax.commands.push_back(syntax_of(below, global, words));
    if (!below.alias.empty() && std::ranges::count(words, below.alias) > 0)
      syntax.commands.emplace_back(syntax.commands.back()).name = below.alias;
  }
  syntax.needs_command = command.run == nullptr;
  syntax.inherits_flags = false;  // a local command must reject --context instead of ignoring it
  if (command.all_namespaces)
    syntax.flags.push_back(
        {"-A,--all-namespaces", &global.all_namespaces, "Show the objects of all namespaces"});
  const bool is_named = is_among(command, words);
  if (command.connects && (is_named || !syntax.needs_command)) add_common(syntax, global);
  if (command.connects && is_named) add_rare(syntax, global);
  return syntax;
}

}  // namespace

Command whole_program() { return program_with(all_commands()); }

Command program_with(std::vector<Command> commands) {
  return {.name = "coxctl",
          .summary = "coxctl talks to a Coxswain (or any Kubernetes) API server",
          .examples =
              "Examples:\n"
              "  coxctl get pods -A -o wide\n"
              "  coxctl apply -f app.yaml\n"
              "  coxctl logs web-abc12 -f\n"
              "  coxctl scale deployment/web --replicas=5",
          .connects = false,
          .commands = std::move(commands)};
}

flags::Syntax program_syntax(const Command& program, GlobalOptions& global,
                             const std::vector<std::string>& words) {
  flags::Syntax syntax = syntax_of(program, global, words);
  syntax.version = kVersion;
  add_common(syntax, global);  // kubectl takes these flags before the command, too
  add_rare(syntax, global);
  return syntax;
}

int print_help(const std::vector<std::string>& names) {
  const Command program = whole_program();
  GlobalOptions unused;
  flags::Syntax syntax = syntax_of(program, unused, {});
  syntax.version = kVersion;
  add_common(syntax, unused);
  flags::Parsed parsed{.path = {&syntax}};
  for (const std::string& name : names) {
    const std::list<flags::Syntax>& commands = parsed.path.back()->commands;
    const auto found = std::ranges::find(commands, name, &flags::Syntax::name);
    if (found == commands.end()) {
      std::vector<std::string> known;
      for (const flags::Syntax& command : commands) known.push_back(command.name);
      return fail_usage(explain_unknown_command(name, known));
    }
    parsed.path.push_back(&*found);
  }
  const bool connects = std::ranges::count(parsed.path.back()->flags, "--kubeconfig", &flags::Flag::name) > 0;
  put(help_by_topic(parsed) +
      (connects ? "\n`coxctl options` lists more flags, such as --as and --server.\n" : ""));
  return 0;
}

std::string global_flags_help() {
  GlobalOptions unused;
  flags::Syntax syntax{"coxctl",
                       "All commands that use a server take these flags, before or after their name"};
  add_common(syntax, unused);
  add_rare(syntax, unused);
  return flags::help_text({.path = {&syntax}});
}

}  // namespace coxswain::cli
