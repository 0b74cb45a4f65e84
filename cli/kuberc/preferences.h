// The contents of a kuberc file: aliases, default flags, and the credential plugins that may run. Pure.
// Source: the Kubernetes documentation, "Kubectl user preferences (kuberc)".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/flags/syntax.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

// The default flags of a command, or an alias for it.
struct CommandPreference {
  std::string alias;    // "" for default flags
  std::string command;  // "set env"
  std::vector<flags::Preset> options;
  std::vector<std::string> prepended, appended;

  bool operator==(const CommandPreference&) const = default;
};

struct PluginPolicy {
  std::string name;  // "", AllowAll, DenyAll or Allowlist
  std::vector<std::string> allowed;

  bool operator==(const PluginPolicy&) const = default;
};

struct Preferences {
  std::vector<CommandPreference> defaults, aliases;
  PluginPolicy plugins;
  std::vector<std::string> unknown_fields;

  bool operator==(const Preferences&) const = default;
};

// Reads the first document of the kind Preference. An empty text has no preferences. `path` is only named in
// errors.
Result<Preferences> parse_preferences(std::string_view text, const std::string& path);
// Finds the mistakes for which kubectl refuses to run.
Result<void> check_preferences(const Preferences& preferences);
json::Value document_of(const Preferences& preferences);

// Returns the value of --kuberc, which is needed before the words can be parsed.
std::string kuberc_flag(const std::vector<std::string>& words);

// Replaces an alias in `words` by its command and its arguments. Returns that alias, or null. An alias never
// hides a command of `program`.
const CommandPreference* expand_alias(const Preferences& preferences, const flags::Syntax& program,
                                      std::vector<std::string>& words);

std::vector<flags::Preset> default_flags(const Preferences& preferences, const std::string& command);

}  // namespace coxswain::cli
