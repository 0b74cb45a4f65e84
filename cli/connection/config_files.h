// The kubeconfig files of a user as documents, merged by the rules of kubectl: the first file that has an
// entry wins. Unknown fields are kept. Pure; config_disk.h reads and writes the files.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

// One of the three lists of named entries, such as `users: [{name: NAME, user: {...}}]`.
struct ConfigSection {
  std::string_view list, member;
};
inline constexpr ConfigSection kClusterSection{"clusters", "cluster"}, kContextSection{"contexts", "context"},
    kUserSection{"users", "user"};
inline constexpr ConfigSection kConfigSections[] = {kClusterSection, kContextSection, kUserSection};

// A field of an entry that has a single value.
struct ConfigField {
  enum class Type : std::uint8_t { kText, kPath, kBase64, kSwitch };
  std::string_view member, name;
  Type type = Type::kText;
};
std::span<const ConfigField> config_fields();

struct ConfigFile {
  std::string path;
  json::Value root = json::Value::object();
  bool exists = false;

  // Paths in a file are relative to its folder.
  std::string resolve(const std::string& named_path) const;
};

// Checks the types of the fields, so that a value such as `namespace: 123` is not taken for a missing one.
Result<ConfigFile> parse_config_file(const std::string& path, std::string_view text);
std::string format_config_file(const ConfigFile& file);

struct ConfigFiles {
  std::vector<ConfigFile> files;  // at least one

  // These two return null if no file has the entry. An entry is always an object.
  const ConfigFile* file_of(ConfigSection section, std::string_view name) const;
  const json::Value* find(ConfigSection section, std::string_view name) const;
  std::vector<std::string> names(ConfigSection section) const;  // sorted
  std::string current_context() const;
  std::string paths() const;  // for messages
  // Says that the entry is missing, and suggests a similar name.
  Error missing(ConfigSection section, std::string_view name) const;

  // The file that gets new entries: the first one that exists, or else the last one.
  ConfigFile& main_file();
  json::Value& find_or_add(ConfigSection section, const std::string& name);
  // These two change the file that file_of() returns. The entry must exist.
  void remove(ConfigSection section, std::string_view name);
  void rename(ConfigSection section, std::string_view name, const std::string& new_name);
  void set_current_context(const std::string& name);
};

// The member `key` of an object. It is replaced by an empty object if it has another type.
json::Value& object_member(json::Value& object, std::string_view key);

// The `extensions` of a cluster, a context or a file. kubectl keeps them when it rewrites the file.
const json::Value* find_extension(const json::Value& owner, std::string_view name);
void set_extension(json::Value& owner, std::string_view name, json::Value extension);  // null removes it

}  // namespace coxswain::cli
