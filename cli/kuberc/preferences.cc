#include "cli/kuberc/preferences.h"

#include <algorithm>

#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

constexpr std::string_view kKubercVersion = "kubectl.config.k8s.io/v1beta1";
constexpr std::string_view kOldKubercVersion = "kubectl.config.k8s.io/v1alpha1";

Error kuberc_mistake(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

std::vector<std::string> words_of_command(const std::string& command) {
  std::vector<std::string> words = split(command, ' ');
  std::erase(words, "");
  return words;
}

// A value of the wrong type is an error, because a dropped `default: true` could turn off a confirmation.
class PreferenceReader {
 public:
  PreferenceReader(const std::string& path, bool is_old) : path_(path), is_old_(is_old) {}

  Result<Preferences> read(const json::Value& document) {
    const std::string_view defaults = is_old_ ? "overrides" : "defaults";
    expect_fields(document, {"apiVersion", "kind", defaults, "aliases", "credentialPluginPolicy",
                             "credentialPluginAllowlist"});
    for (const json::Value& entry : list(document, defaults)) out_.defaults.push_back(command(entry));
    for (const json::Value& entry : list(document, "aliases")) out_.aliases.push_back(command(entry));
    out_.plugins.name = text(document, "credentialPluginPolicy");
    for (const json::Value& entry : list(document, "credentialPluginAllowlist")) {
      expect_fields(entry, {"command", "name"});  // Kubernetes 1.35 had `name`
      out_.plugins.allowed.push_back(text(entry, entry.find("command") != nullptr ? "command" : "name"));
    }
    if (!problem_.empty()) return kuberc_mistake(path_ + ": " + problem_);
    return std::move(out_);
  }

 private:
  CommandPreference command(const json::Value& entry) {
    const std::string_view options = is_old_ ? "flags" : "options";
    expect_fields(entry, {"name", "command", options, "prependArgs", "appendArgs"});
    CommandPreference out{.alias = text(entry, "name"),
                          .command = text(entry, "command"),
                          .prepended = texts(entry, "prependArgs"),
                          .appended = texts(entry, "appendArgs")};
    for (const json::Value& option : list(entry, options)) {
      expect_fields(option, {"name", "default"});
      out.options.push_back({text(option, "name"), text(option, "default"), path_});
    }
    return out;
  }

  void expect_fields(const json::Value& entry, std::initializer_list<std::string_view> known) {
    if (!entry.is_object()) {
      problem_ = "an entry of a list must have fields, such as `name: ...`";
      return;
    }
    for (const json::Member& member : entry.as_object())
      if (!std::ranges::contains(known, member.first)) out_.unknown_fields.push_back(member.first);
  }

  std::string text(const json::Value& entry, std::string_view field) {
    const json::Value& value = json::member_or_null(entry, field);
    if (!value.is_null() && !value.is_string())
      problem_ = "put the value of `" + std::string(field) + "` in quotes";
    return entry.get_string(field);
  }

  const json::Array& list(const json::Value& entry, std::string_view field) {
    const json::Value& value = json::member_or_null(entry, field);
    if (!value.is_null() && !value.is_array()) problem_ = "`" + std::string(field) + "` must be a list";
    return json::list_at(entry, field);
  }

  std::vector<std::string> texts(const json::Value& entry, std::string_view field) {
    const json::Array& all = list(entry, field);
    if (!std::ranges::all_of(all, &json::Value::is_string))
      problem_ = "put the values of `" + std::string(field) + "` in quotes";
    return json::strings_in(all);
  }

  const std::string& path_;
  const bool is_old_;
  Preferences out_;
  std::string problem_;
};

Result<void> check_plugin_policy(const PluginPolicy& policy) {
  const bool has_list = policy.name == "Allowlist";
  if (!has_list && !policy.name.empty() && policy.name != "AllowAll" && policy.name != "DenyAll")
    return kuberc_mistake("credentialPluginPolicy must be AllowAll, DenyAll or Allowlist");
  if (has_list == policy.allowed.empty())
    return kuberc_mistake(
        "credentialPluginAllowlist must have entries if the policy is Allowlist, and none otherwise");
  if (std::ranges::contains(policy.allowed, ""))
    return kuberc_mistake("each entry of credentialPluginAllowlist needs a command");
  return {};
}

json::Value list_of_commands(const std::vector<CommandPreference>& commands) {
  json::Value out = json::Value::array();
  for (const CommandPreference& command : commands) {
    json::Value& entry = out.push_back(json::Value::object({{"command", command.command}}));
    if (!command.alias.empty()) entry.set("name", command.alias);
    if (!command.prepended.empty()) entry.set("prependArgs", json::list_of_strings(command.prepended));
    if (!command.appended.empty()) entry.set("appendArgs", json::list_of_strings(command.appended));
    for (const flags::Preset& option : command.options)
      entry["options"].push_back(json::Value::object({{"name", option.name}, {"default", option.value}}));
  }
  return out;
}

// Returns the index of the first word that is neither a flag of `program` nor its value.
std::size_t command_position(const flags::Syntax& program, const std::vector<std::string>& words) {
  std::size_t at = 0;
  for (; at < words.size() && words[at].starts_with('-'); ++at) {
    const auto takes_next = [&](const flags::Flag& flag) {
      return !flag.is_switch() && std::ranges::contains(flag.spellings(), words[at]);
    };
    if (std::ranges::any_of(program.flags, takes_next)) ++at;
  }
  return at;
}

}  // namespace

Result<Preferences> parse_preferences(std::string_view text, const std::string& path) {
  const Result<std::vector<json::Value>> documents = yaml::parse_all(text);
  if (!documents.ok()) return kuberc_mistake(path + ": " + documents.error().message);
  for (const json::Value& document : *documents) {
    const std::string version = document.get_string("apiVersion");
    if (document.get_string("kind") == "Preference" &&
        (version == kKubercVersion || version == kOldKubercVersion))
      return PreferenceReader(path, version == kOldKubercVersion).read(document);
  }
  if (documents->empty()) return Preferences();
  return kuberc_mistake(path + " needs `kind: Preference` and `apiVersion: " + std::string(kKubercVersion) +
                        "`");
}

Result<void> check_preferences(const Preferences& preferences) {
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  std::vector<std::string> names;
  for (const CommandPreference& alias : preferences.aliases) {
    if (alias.alias.empty() || !std::ranges::all_of(alias.alias, is_letter))
      return kuberc_mistake("the alias \"" + alias.alias + "\" must have a name of letters only");
    if (words_of_command(alias.command).empty())
      return kuberc_mistake("the alias \"" + alias.alias + "\" needs a command");
    names.push_back(alias.alias);
  }
  std::ranges::sort(names);
  if (const auto twice = std::ranges::adjacent_find(names); twice != names.end())
    return kuberc_mistake("two aliases have the name \"" + *twice + "\"");
  return check_plugin_policy(preferences.plugins);
}

json::Value document_of(const Preferences& preferences) {
  json::Value out = json::Value::object({{"apiVersion", kKubercVersion},
                                         {"kind", "Preference"},
                                         {"defaults", list_of_commands(preferences.defaults)},
                                         {"aliases", list_of_commands(preferences.aliases)}});
  if (!preferences.plugins.name.empty()) out.set("credentialPluginPolicy", preferences.plugins.name);
  for (const std::string& command : preferences.plugins.allowed)
    out["credentialPluginAllowlist"].push_back(json::Value::object({{"command", command}}));
  return out;
}

std::string kuberc_flag(const std::vector<std::string>& words) {
  constexpr std::string_view kWithValue = "--kuberc=";
  for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    if (words[i] == "--kuberc" && i + 1 < words.size()) return words[i + 1];
    if (words[i].starts_with(kWithValue)) return words[i].substr(kWithValue.size());
  }
  return "";
}

const CommandPreference* expand_alias(const Preferences& preferences, const flags::Syntax& program,
                                      std::vector<std::string>& words) {
  const std::size_t at = command_position(program, words);
  if (at >= words.size() || std::ranges::contains(program.commands, words[at], &flags::Syntax::name))
    return nullptr;
  const auto alias = std::ranges::find(preferences.aliases, words[at], &CommandPreference::alias);
  if (alias == preferences.aliases.end()) return nullptr;
  std::vector<std::string> command = words_of_command(alias->command);
  command.append_range(alias->prepended);
  words.insert_range(words.erase(words.begin() + static_cast<std::ptrdiff_t>(at)), command);
  words.append_range(alias->appended);
  return &*alias;
}

std::vector<flags::Preset> default_flags(const Preferences& preferences, const std::string& command) {
  std::vector<flags::Preset> out;
  for (const CommandPreference& entry : preferences.defaults)
    if (join(words_of_command(entry.command), " ") == command) out.append_range(entry.options);
  return out;
}

}  // namespace coxswain::cli
