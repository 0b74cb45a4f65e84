#include "cli/connection/config_edit.h"

#include <algorithm>

#include "cli/suggest.h"
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::string_view kPreviousPlace = "coxswain.io/previous";

Error edit_mistake(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

// Adds the fields that kubectl always shows, and removes the other empty ones.
void tidy_entry(ConfigSection section, json::Value& body) {
  body.as_object().erase_if([](const json::Member& field) {
    const json::Value& value = field.second;
    return value.is_null() || value == json::Value("") || value == json::Value(false) ||
           value == json::Value::array();
  });
  if (section.member == "cluster") body.set("server", body.get_string("server"));
  if (section.member == "context")
    for (const char* name : {"cluster", "user"}) body.set(name, body.get_string(name));
  if (section.member != "user" || json::object_at(body, "exec") == nullptr) return;
  json::Value& exec = body["exec"];
  for (const char* name : {"args", "env"})
    if (exec.find(name) == nullptr) exec.set(name, nullptr);
  exec.set("provideClusterInfo", exec.get_bool("provideClusterInfo"));
  if (exec.get_string("interactiveMode").empty() && exec.get_string("apiVersion").ends_with("/v1beta1"))
    exec.set("interactiveMode", "IfAvailable");
}

Result<json::Value> view_entry(const ConfigFiles& config, ConfigSection section, const std::string& name,
                               const ConfigView& view) {
  json::Value body = *config.find(section, name);
  tidy_entry(section, body);
  for (const ConfigField& field : config_fields()) {
    const std::string key(field.name), value = field.member == section.member ? body.get_string(key) : "";
    if (value.empty()) continue;
    if (view.read && field.type == ConfigField::Type::kPath && key != "tokenFile") {
      if (body.erase(key) && body.find(key + "-data") != nullptr) continue;
      COX_ASSIGN_OR_RETURN(const std::string bytes, view.read(config.file_of(section, name)->resolve(value)));
      body.set(key + "-data", base64_encode(bytes));
    } else if (!view.raw && field.type == ConfigField::Type::kBase64) {
      body.set(key, "DATA+OMITTED");
    } else if (!view.raw && (key == "token" || key == "password")) {
      body.set(key, "REDACTED");
    }
  }
  return json::Value::object({{"name", name}, {section.member, std::move(body)}});
}

// The fields other than the three lists. The first file that has a field, or an extension, wins.
json::Value merged_settings(const ConfigFiles& config) {
  json::Value out = json::Value::object();
  for (const ConfigFile& file : config.files) {
    for (const auto& [key, value] : file.root.as_object())
      if (out.find(key) == nullptr && key != "extensions" && !value.is_null() &&
          value != json::Value::object())
        out.set(key, value);
    for (const json::Value& entry : json::list_at(file.root, "extensions"))
      if (find_extension(out, entry.get_string("name")) == nullptr) out["extensions"].push_back(entry);
  }
  return out;
}

const ConfigField* field_named(ConfigSection section, std::string_view name) {
  for (const ConfigField& field : config_fields())
    if (field.member == section.member && field.name == name) return &field;
  return nullptr;
}

Result<json::Value> typed_value(ConfigField::Type type, const std::string& text, bool is_raw) {
  if (type == ConfigField::Type::kSwitch) {
    const std::string lower = to_lower(text);
    if (!is_among(lower, {"true", "t", "1", "false", "f", "0"}))
      return edit_mistake("the value must be true or false");
    return json::Value(is_among(lower, {"true", "t", "1"}));
  }
  if (type != ConfigField::Type::kBase64) return json::Value(text);
  if (!is_raw && !base64_decode(text))
    return edit_mistake("the value must be base64; or add --set-raw-bytes");
  return json::Value(is_raw ? base64_encode(text) : text);
}

// `steps` lead from an entry to a field. Returns the type of the field if `config set` can set it.
std::optional<ConfigField::Type> settable_type(ConfigSection section, const std::vector<std::string>& steps) {
  const std::string path = join(steps, ".");
  if (const ConfigField* field = field_named(section, path)) return field->type;
  if (path == "exec.provideClusterInfo") return ConfigField::Type::kSwitch;
  if (is_among(path, {"exec.command", "exec.apiVersion", "exec.interactiveMode", "exec.installHint",
                      "auth-provider.name"}) ||
      (path.starts_with("auth-provider.config.") && steps.size() == 3))
    return ConfigField::Type::kText;
  return std::nullopt;
}

// `parts` follow the name of the list.
Result<void> set_in_section(ConfigFiles& config, ConfigSection section, const std::vector<std::string>& parts,
                            const std::optional<std::string>& value, bool is_raw) {
  if (parts.empty() && !value) {
    for (ConfigFile& file : config.files) file.root.erase(section.list);
    return {};
  }
  const auto first_step =
      std::find_if(parts.begin() + !parts.empty(), parts.end(), [&](const std::string& part) {
        return field_named(section, part) != nullptr || part == "extensions" ||
               (section.member == "user" &&
                is_among(part, {"exec", "auth-provider", "as-groups", "as-user-extra"}));
      });
  const std::string name = join({parts.begin(), first_step}, ".");
  const std::vector<std::string> steps(first_step, parts.end());
  const std::optional<ConfigField::Type> type = settable_type(section, steps);
  if (value && (!type || name.empty())) {
    std::vector<std::string> fields;
    for (const ConfigField& field : config_fields())
      if (field.member == section.member) fields.emplace_back(field.name);
    return edit_mistake("write " + std::string(section.list) + ".NAME.FIELD, where FIELD is one of " +
                        join(fields, ", "));
  }
  // As in kubectl, removing an entry that is gone already is no error.
  if (!value && config.find(section, name) == nullptr)
    return steps.empty() ? Result<void>() : config.missing(section, name);
  if (steps.empty()) {
    config.remove(section, name);
    return {};
  }
  json::Value* owner = &config.find_or_add(section, name);
  for (std::size_t i = 0; i + 1 < steps.size() && owner != nullptr; ++i)
    owner = value ? &object_member(*owner, steps[i]) : owner->find(steps[i]);
  if (value) {
    COX_ASSIGN_OR_RETURN((*owner)[steps.back()], typed_value(*type, *value, is_raw));
  } else if (owner != nullptr && owner->is_object()) {
    owner->erase(steps.back());
  }
  return {};
}

std::string absolute_path(const std::string& path, const std::string& working_folder) {
  std::vector<std::string> kept;
  for (const std::string& part : split(path.starts_with('/') ? path : working_folder + "/" + path, '/')) {
    if (part == ".." && !kept.empty()) kept.pop_back();
    if (!is_among(part, {"", ".", ".."})) kept.push_back(part);
  }
  return "/" + join(kept, "/");
}

}  // namespace

Result<json::Value> view_config(const ConfigFiles& config, const ConfigView& view) {
  json::Value out = merged_settings(config);
  out.set("apiVersion", "v1");
  out.set("kind", "Config");
  out.set("current-context", view.only_context.value_or(config.current_context()));
  const json::Value* context = view.only_context ? config.find(kContextSection, *view.only_context) : nullptr;
  if (view.only_context == "") return edit_mistake("--minify needs a context: choose one with `coxctl use`");
  if (view.only_context && context == nullptr) return config.missing(kContextSection, *view.only_context);
  for (const ConfigSection section : kConfigSections) {
    std::vector<std::string> names = config.names(section);
    if (context != nullptr) {
      names = {section.member == "context" ? *view.only_context : context->get_string(section.member)};
      std::erase(names, "");
    }
    json::Value entries;
    for (const std::string& name : names) {
      if (config.find(section, name) == nullptr) return config.missing(section, name);
      COX_ASSIGN_OR_RETURN(json::Value entry, view_entry(config, section, name, view));
      entries.push_back(std::move(entry));
    }
    out.set(section.list, std::move(entries));
  }
  return out;
}

Result<void> set_config_property(ConfigFiles& config, const std::string& property,
                                 const std::optional<std::string>& value, bool is_raw) {
  if (value == "") return edit_mistake("the value is empty: use `coxctl config unset " + property + "`");
  if (property == "current-context") {
    config.set_current_context(value.value_or(""));
    return {};
  }
  if (property == "preferences.colors") {
    json::Value& preferences = object_member(config.main_file().root, "preferences");
    preferences.erase("colors");
    if (value) {
      COX_ASSIGN_OR_RETURN(preferences["colors"], typed_value(ConfigField::Type::kSwitch, *value, false));
    }
    return {};
  }
  const std::vector<std::string> parts = split(property, '.');
  for (const ConfigSection section : kConfigSections)
    if (!parts.empty() && parts[0] == section.list)
      return set_in_section(config, section, {parts.begin() + 1, parts.end()}, value, is_raw);
  return edit_mistake("a property is current-context, or begins with clusters., contexts. or users.");
}

std::string path_for_config(const std::string& path, const std::string& file,
                            const std::string& working_folder) {
  const std::string whole = absolute_path(path, working_folder), own = absolute_path(file, working_folder);
  const std::string folder = own.substr(0, own.rfind('/') + 1);
  return whole.starts_with(folder) ? whole.substr(folder.size()) : whole;
}

Result<Place> find_place(const ConfigFiles& config, const std::string& text) {
  const std::string current = config.current_context();
  const auto exists = [&](const std::string& name) { return config.find(kContextSection, name) != nullptr; };
  Place place{text};
  const std::size_t slash = text.rfind('/');
  if (text == "-") {
    const json::Value settings = merged_settings(config);
    const json::Value* previous = find_extension(settings, kPreviousPlace);
    if (previous == nullptr) return edit_mistake("there is no previous context yet: name one");
    place.context = previous->get_string("context");
    if (place.context == current) place.ns = previous->get_string("namespace");
  } else if (slash != std::string::npos && !exists(text)) {
    place = {text.substr(0, slash), text.substr(slash + 1)};
    if (slash > 0 && !exists(place.context) && !suggest(text, config.names(kContextSection)).empty())
      return config.missing(kContextSection, text);
    if (!api::check_dns1123_label(*place.ns).empty())
      return edit_mistake("\"" + *place.ns + "\" is not the name of a namespace: write CONTEXT/NAMESPACE");
  }
  if (place.context.empty()) place.context = current;
  if (place.context.empty()) return edit_mistake("there is no current context: name one");
  if (!exists(place.context)) return config.missing(kContextSection, place.context);
  return place;
}

void go_to_place(ConfigFiles& config, const Place& place) {
  const std::string current = config.current_context();
  if (const json::Value* context = config.find(kContextSection, current)) {
    const std::string ns = context->get_string("namespace");
    if (current != place.context || place.ns.value_or(ns) != ns)
      set_extension(config.main_file().root, kPreviousPlace,
                    json::Value::object({{"context", current}, {"namespace", ns}}));
  }
  if (current != place.context) config.set_current_context(place.context);
  if (place.ns == "")
    config.find_or_add(kContextSection, place.context).erase("namespace");
  else if (place.ns)
    config.find_or_add(kContextSection, place.context).set("namespace", *place.ns);
}

}  // namespace coxswain::cli
