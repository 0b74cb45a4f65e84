#include "cli/generate/edits.h"

#include <fnmatch.h>

#include <algorithm>

#include "cli/change.h"
#include "libs/api/meta/names.h"
#include "libs/api/meta/quantity.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::generate {
namespace {

Error has_no_pods(const Value& object) {
  return invalid_input(object_label(object) + " is not a pod and has no pod template");
}

Error no_container(const Value& object, const std::string& name) {
  return invalid_input("unable to find container named \"" + name + "\" in " + object_label(object));
}

}  // namespace

Result<std::vector<Value*>> containers_matching(Value& object, const std::string& pattern) {
  Value* spec = pod_spec_in(object);
  if (spec == nullptr) return has_no_pods(object);
  std::vector<Value*> found;
  for (Value* list : {spec->find("containers"), spec->find("initContainers")}) {
    if (list == nullptr || !list->is_array()) continue;
    for (Value& container : list->as_array())
      if (container.is_object() && ::fnmatch(pattern.c_str(), container.get_string("name").c_str(), 0) == 0)
        found.push_back(&container);
  }
  return found;
}

Result<void> set_images(Value& object, const Value& images) {
  for (const auto& [name, image] : images.as_object()) {
    COX_ASSIGN_OR_RETURN(const auto containers, containers_matching(object, name));
    if (containers.empty()) return no_container(object, name);
    for (Value* container : containers) container->set("image", image);
  }
  return {};
}

Result<void> set_amounts(Value& object, const std::string& pattern, const Value& amounts) {
  COX_ASSIGN_OR_RETURN(const auto containers, containers_matching(object, pattern));
  if (containers.empty()) return no_container(object, pattern);
  for (Value* container : containers)
    for (const auto& [sort, resources] : amounts.as_object())
      for (const auto& [name, amount] : resources.as_object())
        member_at(*container, {"resources", sort}).set(name, amount);
  return {};
}

Result<void> set_account(Value& object, const std::string& name) {
  Value* spec = pod_spec_in(object);
  if (spec == nullptr) return has_no_pods(object);
  spec->set("serviceAccountName", name);
  // The server restores an empty name from this older field.
  if (name.empty()) spec->erase("serviceAccount");
  return {};
}

Result<void> set_selector(Value& object, const std::string& selector) {
  if (object.get_string("kind") != "Service")
    return invalid_input("setting a selector is only supported for Services");
  COX_ASSIGN_OR_RETURN(Value parsed, selector_of(selector));
  if (parsed.find("matchExpressions") != nullptr)
    return invalid_input("the selector of a Service is KEY=VALUE[,KEY=VALUE...]");
  member_at(object, {"spec"}).set("selector", member_at(parsed, {"matchLabels"}));
  return {};
}

Result<void> add_subjects(Value& object, Subjects subjects, const std::string& default_ns) {
  const std::string kind = object.get_string("kind");
  if (kind != "RoleBinding" && kind != "ClusterRoleBinding")
    return invalid_input("setting subjects is only supported for RoleBinding/ClusterRoleBinding");
  for (Words* names : {&subjects.users, &subjects.groups, &subjects.accounts}) std::ranges::sort(*names);
  COX_ASSIGN_OR_RETURN(const json::Array added,
                       subjects_of(subjects, kind == "RoleBinding" ? default_ns : ""));
  json::Array all = json::list_at(object, "subjects");
  for (const Value& subject : added)
    if (!std::ranges::contains(all, subject)) all.push_back(subject);
  object.set("subjects", std::move(all));
  return {};
}

Result<void> EnvChange::add(const std::string& word) {
  if (word.ends_with('-') && !word.contains('=')) {
    removed.push_back(word.substr(0, word.size() - 1));
    return {};
  }
  COX_ASSIGN_OR_RETURN(const Assignment pair, assignment("a variable", word));
  if (!api::check_env_var_name(pair.key).empty())
    return invalid_input("\"" + pair.key + "\" is not a valid name of a variable");
  variables.push_back(shaped("{name: $0, value: $1}", {pair.key, pair.value}));
  return {};
}

Result<void> EnvChange::add_lines(const std::string& text) {
  for (std::string& line : split(text, '\n')) {
    if (line.ends_with('\r')) line.pop_back();
    line = line.substr(0, line.find('#'));
    if (line.contains('=')) COX_RETURN_IF_ERROR(add(line));
  }
  return {};
}

Result<Words> EnvChange::add_keys_of(const Value& source, const Words& keys) {
  const std::string kind = source.get_string("kind");
  if (kind != "Secret" && kind != "ConfigMap")
    return invalid_input("--from must be configmap/NAME or secret/NAME");
  Words chosen, warnings;
  if (const Value* data = json::object_at(source, "data")) {
    for (const auto& [key, value] : data->as_object())
      if (keys.empty() || std::ranges::count(keys, key) > 0) chosen.push_back(key);
  }
  for (const std::string& key : keys)
    if (std::ranges::count(chosen, key) == 0) warnings.push_back(object_label(source) + " has no key " + key);
  std::ranges::sort(chosen);
  for (const std::string& key : chosen) {
    std::string name;
    for (const unsigned char c : key) name += std::isalnum(c) ? static_cast<char>(std::toupper(c)) : '_';
    if (name != key) warnings.push_back("key " + key + " transferred to " + name);
    Value& variable = variables.emplace_back(shaped("{name: $0}", {name}));
    variable["valueFrom"].set(
        kind == "Secret" ? "secretKeyRef" : "configMapKeyRef",
        shaped("{name: $0, key: $1}", {source.get_string_path({"metadata", "name"}), key}));
  }
  return warnings;
}

Result<void> EnvChange::apply_to(Value& container) const {
  json::Array env = json::list_at(container, "env");
  const auto name_of = [](const Value& variable) { return variable.get_string("name"); };
  Words done;
  for (const Value& variable : variables) {
    const std::string name = name_of(variable);
    if (std::ranges::count(removed, name) > 0)
      return invalid_input("cannot both set and remove the variable " + name);
    if (std::ranges::count(done, name) > 0) continue;  // as in kubectl, the first value wins
    done.push_back(name);
    if (std::ranges::count(env, name, name_of) == 0) env.push_back(variable);
    for (Value& old : env) {
      if (name_of(old) != name) continue;
      if (!overwrite && old != variable)
        return invalid_input("'" + name + "' already has a value, and --overwrite is false");
      old = variable;
    }
  }
  std::erase_if(env, [&](const Value& old) { return std::ranges::count(removed, name_of(old)) > 0; });
  container.erase("env");
  if (!env.empty()) container.set("env", std::move(env));
  return {};
}

std::string reference_text(const Value& from) {
  for (const auto& [field, kind] :
       {std::pair("configMapKeyRef", "configmap "), std::pair("secretKeyRef", "secret ")})
    if (const Value* key = from.find(field))
      return kind + key->get_string("name") + ", key " + key->get_string("key");
  if (const Value* field = from.find("fieldRef")) return "field path " + field->get_string("fieldPath");
  const Value* resource = from.find("resourceFieldRef");
  if (resource == nullptr) return json::write(from);
  const std::string container = resource->get_string("containerName");
  return "resource field " + (container.empty() ? "" : container + "/") + resource->get_string("resource");
}

Result<std::string> value_of_field(const Value& from, const Value& object, const Value& container) {
  const Error unknown = invalid_input("only a running pod has a value for the " + reference_text(from));
  if (const std::string path = from.get_string_path({"fieldRef", "fieldPath"});
      path.starts_with("metadata.")) {
    const Words parts = split(path.substr(9), '\'');  // name, or labels['app']
    if (parts.size() != 3) return object.get_string_path({"metadata", parts[0]});
    return object.get_string_path({"metadata", parts[0].substr(0, parts[0].find('[')), parts[1]});
  }
  const Value* field = from.find("resourceFieldRef");
  const std::string resource = field == nullptr ? "" : field->get_string("resource"),
                    own = container.get_string("name");
  const std::size_t dot = resource.find('.');
  if (dot == std::string::npos || field->get_string("containerName", own) != own) return unknown;
  const auto amount = api::Quantity::parse(
      container.get_string_path({"resources", resource.substr(0, dot), resource.substr(dot + 1)}));
  const auto divisor = api::Quantity::parse(field->get_string("divisor", "1"));
  if (!amount.ok() || !divisor.ok() || divisor->sign() < 0) return unknown;
  const std::int64_t unit = divisor->is_zero() ? 1000 : divisor->milli_value(), milli = amount->milli_value();
  return std::to_string(milli / unit + (milli % unit > 0));
}

}  // namespace coxswain::cli::generate
