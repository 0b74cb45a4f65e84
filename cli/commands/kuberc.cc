#include <algorithm>
#include <filesystem>

#include "cli/kuberc/kuberc_file.h"
#include "cli/output.h"
#include "cli/selection.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

struct KubercOptions {
  std::string file, section, policy;
  CommandPreference entry;
  std::vector<std::string> options, allowed;
  bool overwrite = false;
  OutputOptions output{.format = "yaml"};
};

Error wrong_kuberc_flags(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

Result<std::string> kuberc_path(const GlobalOptions& global, const KubercOptions& o) {
  COX_ASSIGN_OR_RETURN(const KubercFile file, find_kuberc(o.file.empty() ? global.kuberc : o.file));
  if (file.path.empty()) return wrong_kuberc_flags("kuberc is turned off: unset KUBERC and KUBECTL_KUBERC");
  return file.path;
}

Result<void> view_kuberc(const GlobalOptions& global, const KubercOptions& o) {
  COX_ASSIGN_OR_RETURN(Output output, Output::make(o.output));
  COX_ASSIGN_OR_RETURN(const std::string path, kuberc_path(global, o));
  if (std::error_code ignored; !std::filesystem::exists(path, ignored))
    return make_error(ErrorCode::kNotFound,
                      "kuberc file not found at " + path + "; `coxctl kuberc set` creates it");
  COX_ASSIGN_OR_RETURN(const Preferences preferences, read_kuberc(path, true));
  return output.print(document_of(preferences));
}

// As in kubectl, --overwrite keeps the lists for which no flag is given.
Result<void> set_command_preference(const KubercOptions& o, std::vector<CommandPreference>& entries) {
  const bool is_alias = o.section == "aliases";
  CommandPreference entry = o.entry;
  if (!o.policy.empty() || !o.allowed.empty())
    return wrong_kuberc_flags("--policy and --allowlist-entry are only valid for --section=credentialplugin");
  if (entry.command.empty()) return wrong_kuberc_flags("--command is required when --section=" + o.section);
  if (is_alias && entry.alias.empty()) return wrong_kuberc_flags("--name is required when --section=aliases");
  if (!is_alias && entry != CommandPreference{.command = entry.command})
    return wrong_kuberc_flags("--name, --prependarg and --appendarg are only valid for --section=aliases");
  for (const std::string& option : o.options) {
    const std::size_t equals = option.find('='), start = option.find_first_not_of('-');
    if (equals == std::string::npos)
      return wrong_kuberc_flags("--option must be FLAG=VALUE, got \"" + option + "\"");
    entry.options.push_back({option.substr(start, equals - start), option.substr(equals + 1)});
  }
  const auto key = is_alias ? &CommandPreference::alias : &CommandPreference::command;
  const auto old = std::ranges::find(entries, entry.*key, key);
  if (old == entries.end()) {
    entries.push_back(std::move(entry));
    return {};
  }
  if (!o.overwrite)
    return wrong_kuberc_flags("the " + o.section + " already have \"" + entry.*key +
                              "\"; use --overwrite to replace it");
  if (entry.options.empty()) entry.options = old->options;
  if (entry.prepended.empty()) entry.prepended = old->prepended;
  if (entry.appended.empty()) entry.appended = old->appended;
  *old = std::move(entry);
  return {};
}

Result<void> set_plugin_preference(const KubercOptions& o, PluginPolicy& policy) {
  constexpr std::string_view kField = "command=";
  if (o.policy.empty()) return wrong_kuberc_flags("--policy is required when --section=credentialplugin");
  if (o.entry != CommandPreference() || !o.options.empty())
    return wrong_kuberc_flags("--section=credentialplugin takes only --policy and --allowlist-entry");
  policy = {o.policy};
  for (const std::string& entries : o.allowed) {
    for (const std::string& entry : split(entries, ',')) {
      if (!entry.starts_with(kField))
        return wrong_kuberc_flags("--allowlist-entry must be command=PROGRAM, got \"" + entry + "\"");
      policy.allowed.push_back(entry.substr(kField.size()));
    }
  }
  return {};
}

Result<void> set_in_kuberc(const GlobalOptions& global, const KubercOptions& o) {
  COX_ASSIGN_OR_RETURN(const std::string path, kuberc_path(global, o));
  COX_ASSIGN_OR_RETURN(Preferences preferences, read_kuberc(path, false));
  if (!preferences.unknown_fields.empty())
    return wrong_kuberc_flags("this command would drop the unknown field \"" + preferences.unknown_fields[0] +
                              "\": change " + path + " in an editor");
  COX_RETURN_IF_ERROR(
      o.section == "credentialplugin"
          ? set_plugin_preference(o, preferences.plugins)
          : set_command_preference(o, o.section == "aliases" ? preferences.aliases : preferences.defaults));
  COX_RETURN_IF_ERROR(check_preferences(preferences));
  // People keep this file in a repository, so a link to it must stay a link. Writing reports the errors.
  std::error_code error;
  std::filesystem::path target = std::filesystem::canonical(path, error);
  if (error) target = path;
  std::filesystem::create_directories(target.parent_path(), error);
  const int mode = 0600;  // a default flag can have a token
  COX_RETURN_IF_ERROR(write_file_atomic(target, yaml::write(document_of(preferences), true), mode));
  say("Updated " + path + "\n");
  return {};
}

std::vector<Argument> kuberc_set_arguments(KubercOptions& o) {
  const Rules repeated{.one_value = true};
  return {
      {"--section",
       &o.section,
       "What to set",
       {.required = true, .one_of = {"defaults", "aliases", "credentialplugin"}}},
      {"--command", &o.entry.command, "The command, such as get or \"set env\""},
      {"--name", &o.entry.alias, "The name of the alias"},
      {"--option", &o.options, "FLAG=VALUE; may be repeated", repeated},
      {"--prependarg", &o.entry.prepended, "An argument before those of the user; may be repeated", repeated},
      {"--appendarg", &o.entry.appended, "An argument after those of the user; may be repeated", repeated},
      {"--overwrite", &o.overwrite, "Replace an entry that exists"},
      {"--policy",
       &o.policy,
       "Which credential plugins may run",
       {.one_of = {"AllowAll", "DenyAll", "Allowlist"}}},
      {"--allowlist-entry", &o.allowed, "command=PROGRAM; may be repeated", repeated}};
}

}  // namespace

Command kuberc_command() {
  auto o = std::make_shared<KubercOptions>();
  const Argument file{
      "--kuberc", &o->file, "The file (default: $KUBERC, then ~/.kube/kuberc)", {.offer = Offer::kFiles}};
  const auto running = [o](auto action) {
    return [o, action](const GlobalOptions& global) {
      const Result<void> done = action(global, *o);
      return done.ok() ? 0 : fail(done.error());
    };
  };
  return {
      .name = "kuberc",
      .summary = "Show or set your aliases, default flags and allowed credential plugins",
      .examples = "kubectl reads the same file. KUBERC=off makes both programs ignore it.",
      .connects = false,
      .commands = {
          {.name = "view",
           .summary = "Print the kuberc file",
           .arguments = joined({{file}, output_arguments(o->output)}),
           .run = running(view_kuberc),
           .connects = false},
          {.name = "set",
           .summary = "Add or replace an entry of the kuberc file",
           .examples = "Examples:\n"
                       "  coxctl kuberc set --section defaults --command delete --option interactive=true\n"
                       "  coxctl kuberc set --section aliases --name getn --command get --prependarg nodes\n"
                       "  coxctl kuberc set --section credentialplugin --policy DenyAll",
           .arguments = joined({kuberc_set_arguments(*o), {file}}),
           .run = running(set_in_kuberc),
           .connects = false}}};
}

}  // namespace coxswain::cli
