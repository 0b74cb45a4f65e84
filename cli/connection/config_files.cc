#include "cli/connection/config_files.h"

#include <algorithm>
#include <set>

#include "cli/suggest.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

using FieldType = ConfigField::Type;

constexpr ConfigField kConfigFields[] = {
    {"cluster", "server"},
    {"cluster", "tls-server-name"},
    {"cluster", "proxy-url"},
    {"cluster", "certificate-authority", FieldType::kPath},
    {"cluster", "certificate-authority-data", FieldType::kBase64},
    {"cluster", "insecure-skip-tls-verify", FieldType::kSwitch},
    {"cluster", "disable-compression", FieldType::kSwitch},
    {"context", "cluster"},
    {"context", "user"},
    {"context", "namespace"},
    {"user", "client-certificate", FieldType::kPath},
    {"user", "client-certificate-data", FieldType::kBase64},
    {"user", "client-key", FieldType::kPath},
    {"user", "client-key-data", FieldType::kBase64},
    {"user", "token"},
    {"user", "tokenFile", FieldType::kPath},
    {"user", "username"},
    {"user", "password"},
    {"user", "as"},
    {"user", "as-uid"},
};

bool is_unset(const json::Value* value) { return value == nullptr || value->is_null(); }

// Returns what is wrong with the list, or "".
std::string check_section(json::Value& root, ConfigSection section) {
  const std::string member(section.member);
  json::Value* list = root.find(section.list);
  if (is_unset(list)) return "";
  if (!list->is_array()) return std::string(section.list) + " must be a list";
  std::set<std::string> names;
  for (json::Value& entry : list->as_array()) {
    const json::Value* name = entry.find("name");
    if (name == nullptr || !name->is_string())
      return "each " + member + " needs a name; put a name such as 1 or yes in quotes";
    const std::string subject = "the " + member + " \"" + name->as_string() + "\"";
    if (!names.insert(name->as_string()).second) return subject + " appears twice; remove one of them";
    json::Value& body = entry[member];
    if (body.is_null()) body = json::Value::object();
    if (!body.is_object()) return subject + " must be a mapping";
    for (const ConfigField& field : kConfigFields) {
      const json::Value* value = field.member == member ? body.find(field.name) : nullptr;
      const bool is_switch = field.type == FieldType::kSwitch;
      if (!is_unset(value) && !(is_switch ? value->is_bool() : value->is_string()))
        return std::string(field.name) + " of " + subject +
               (is_switch ? " must be true or false" : " must be text; put it in quotes");
    }
  }
  return "";
}

const json::Value* entry_named(const json::Value& owner, std::string_view list, std::string_view name) {
  for (const json::Value& entry : json::list_at(owner, list))
    if (entry.get_string("name") == name) return &entry;
  return nullptr;
}

void erase_named(json::Value& owner, std::string_view list, std::string_view name) {
  if (entry_named(owner, list, name) == nullptr) return;
  std::erase_if(owner[list].as_array(), [&](const json::Value& e) { return e.get_string("name") == name; });
}

}  // namespace

std::span<const ConfigField> config_fields() { return kConfigFields; }

std::string ConfigFile::resolve(const std::string& named_path) const {
  if (named_path.empty() || named_path.starts_with('/')) return named_path;
  return path.substr(0, path.rfind('/') + 1) + named_path;
}

Result<ConfigFile> parse_config_file(const std::string& path, std::string_view text) {
  const auto refuse = [&](const std::string& reason) {
    return make_error(ErrorCode::kInvalidArgument, path + " is not a kubeconfig: " + reason);
  };
  Result<json::Value> root = yaml::parse(text);
  if (!root.ok()) return refuse(root.error().message);
  if (root->is_null()) *root = json::Value::object();
  if (!root->is_object() || root->get_string("kind", "Config") != "Config")
    return refuse("it must be a YAML mapping of the kind Config");
  if (const json::Value* current = root->find("current-context"); !is_unset(current) && !current->is_string())
    return refuse("current-context must be text; put it in quotes");
  for (const ConfigSection section : kConfigSections)
    if (const std::string problem = check_section(*root, section); !problem.empty()) return refuse(problem);
  return ConfigFile{path, *std::move(root), true};
}

std::string format_config_file(const ConfigFile& file) {
  json::Value root = file.root;
  root.set("apiVersion", "v1");
  root.set("kind", "Config");
  return yaml::write(root, /*sort_keys=*/true, /*width=*/0);
}

const ConfigFile* ConfigFiles::file_of(ConfigSection section, std::string_view name) const {
  for (const ConfigFile& file : files)
    if (entry_named(file.root, section.list, name) != nullptr) return &file;
  return nullptr;
}

const json::Value* ConfigFiles::find(ConfigSection section, std::string_view name) const {
  const ConfigFile* file = file_of(section, name);
  return file == nullptr ? nullptr : entry_named(file->root, section.list, name)->find(section.member);
}

std::vector<std::string> ConfigFiles::names(ConfigSection section) const {
  std::set<std::string> all;
  for (const ConfigFile& file : files)
    for (const json::Value& entry : json::list_at(file.root, section.list))
      all.insert(entry.get_string("name"));
  return {all.begin(), all.end()};
}

std::string ConfigFiles::current_context() const {
  for (const ConfigFile& file : files)
    if (std::string name = file.root.get_string("current-context"); !name.empty()) return name;
  return "";
}

std::string ConfigFiles::paths() const {
  std::string out;
  for (const ConfigFile& file : files) out += (out.empty() ? "" : ":") + file.path;
  return out;
}

Error ConfigFiles::missing(ConfigSection section, std::string_view name) const {
  const std::string similar = suggest(name, names(section));
  return make_error(ErrorCode::kNotFound,
                    paths() + " has no " + std::string(section.member) + " \"" + std::string(name) + "\"; " +
                        (similar.empty() ? "`coxctl config get-" + std::string(section.list) + "` lists them"
                                         : "did you mean \"" + similar + "\"?"));
}

ConfigFile& ConfigFiles::main_file() {
  for (ConfigFile& file : files)
    if (file.exists) return file;
  return files.back();
}

json::Value& ConfigFiles::find_or_add(ConfigSection section, const std::string& name) {
  if (find(section, name) == nullptr)
    main_file().root[section.list].push_back(
        json::Value::object({{"name", name}, {section.member, json::Value::object()}}));
  return const_cast<json::Value&>(*find(section, name));
}

void ConfigFiles::remove(ConfigSection section, std::string_view name) {
  erase_named(const_cast<ConfigFile*>(file_of(section, name))->root, section.list, name);
}

void ConfigFiles::rename(ConfigSection section, std::string_view name, const std::string& new_name) {
  const_cast<json::Value*>(entry_named(file_of(section, name)->root, section.list, name))
      ->set("name", new_name);
}

void ConfigFiles::set_current_context(const std::string& name) {
  if (!name.empty()) {
    main_file().root.set("current-context", name);
    return;
  }
  for (ConfigFile& file : files) {
    if (file.root.get_string("current-context").empty()) continue;
    file.root.set("current-context", "");
    return;
  }
}

json::Value& object_member(json::Value& object, std::string_view key) {
  json::Value& member = object[key];
  if (!member.is_object()) member = json::Value::object();
  return member;
}

const json::Value* find_extension(const json::Value& owner, std::string_view name) {
  const json::Value* entry = entry_named(owner, "extensions", name);
  return entry == nullptr ? nullptr : entry->find("extension");
}

void set_extension(json::Value& owner, std::string_view name, json::Value extension) {
  erase_named(owner, "extensions", name);
  if (json::list_at(owner, "extensions").empty()) owner.erase("extensions");
  if (!extension.is_null())
    owner["extensions"].push_back(json::Value::object({{"name", name}, {"extension", std::move(extension)}}));
}

}  // namespace coxswain::cli
