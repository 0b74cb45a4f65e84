// StorageClasses.
#include <set>

#include "libs/api/rules/local_volume.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/storage/parameters.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  if (object.find("reclaimPolicy") == nullptr) object.set("reclaimPolicy", "Delete");
  if (object.find("volumeBindingMode") == nullptr) object.set("volumeBindingMode", "Immediate");
}

// Returns the term in a canonical form.
std::string validate_term(const json::Value& term, const std::string& path, FieldErrors& errors) {
  std::set<std::pair<std::string, std::set<std::string>>> said;
  TextSet keys;
  std::size_t index = 0;
  for (const json::Value& requirement : list_at(term, "matchLabelExpressions")) {
    const std::string at = indexed(path + ".matchLabelExpressions", index++);
    const std::string key = requirement.get_string("key");
    const json::Array& values = list_at(requirement, "values");
    std::set<std::string> seen;
    if (values.empty()) errors.required(at + ".values");
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (!seen.insert(values[i].as_string()).second) errors.duplicate(indexed(at + ".values", i), values[i]);
    }
    errors.invalid_each(at + ".key", key, api::check_qualified_name(key));
    if (!keys.insert(key).second) errors.duplicate(at + ".key", key);
    said.emplace(key, std::move(seen));
  }
  json::Value text = json::Value::array();
  for (const auto& [key, values] : said) {
    text.push_back(key);
    text.push_back(json::Value(json::Array(values.begin(), values.end())));
  }
  return json::write(text);
}

void validate_settings(const json::Value& object, FieldErrors& errors) {
  validate_provisioner(object, "provisioner", errors);
  validate_parameters(object, true, errors);
  const std::string policy = object.get_string("reclaimPolicy");
  if (!policy.empty() && policy != "Delete" && policy != "Retain")
    errors.not_supported("reclaimPolicy", policy, {"Delete", "Retain"});
  const std::string mode = object.get_string("volumeBindingMode");
  if (mode != "Immediate" && mode != "WaitForFirstConsumer")
    errors.not_supported("volumeBindingMode", mode, {"Immediate", "WaitForFirstConsumer"});
}

void rules(const json::Value& object, FieldErrors& errors) {
  validate_settings(object, errors);
  TextSet seen{"[]"};  // Kubernetes reports an empty term as a duplicate
  std::size_t index = 0;
  for (const json::Value& term : list_at(object, "allowedTopologies")) {
    const std::string at = indexed("allowedTopologies", index++);
    if (!seen.insert(validate_term(term, at, errors)).second)
      errors.duplicate(at + ".matchLabelExpressions", "");
  }
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  // An earlier release may have stored an empty term.
  const bool keeps_topologies = list_at(old, "allowedTopologies") == list_at(object, "allowedTopologies");
  (keeps_topologies ? validate_settings : rules)(object, errors);
  for (const char* member : {"parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"})
    errors.immutable(member, old.find(member), object.find(member));
}

bool is_default(const json::Value& object) {
  const json::Value* annotations = object.find_path({"metadata", "annotations"});
  if (annotations == nullptr) return false;
  return annotations->get_string("storageclass.kubernetes.io/is-default-class") == "true" ||
         annotations->get_string("storageclass.beta.kubernetes.io/is-default-class") == "true";
}

// Volumes on the disks of the nodes: see local_volume.h.
std::vector<json::Value> system_objects() {
  const json::Value annotations =
      json::Value::object({{"storageclass.kubernetes.io/is-default-class", "true"}});
  return {json::Value::object(
      {{"metadata", json::Value::object({{"name", "standard"}, {"annotations", annotations}})},
       {"provisioner", api::kLocalProvisioner},
       {"volumeBindingMode", "WaitForFirstConsumer"}})};
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Name")
    return object.get_string_path({"metadata", "name"}) + (is_default(object) ? " (default)" : "");
  if (column == "ReclaimPolicy") return object.get_string("reclaimPolicy", "Delete");
  if (column == "VolumeBindingMode") return object.get_string("volumeBindingMode", "Immediate");
  if (column == "AllowVolumeExpansion") return object.get_bool("allowVolumeExpansion");
  return nullptr;
}

void warn(const json::Value*, const json::Value& object, Warnings& out) {
  for_items(&object, "", "allowedTopologies", out, [&](const json::Value& term, const std::string& path) {
    for_items(&term, path, "matchLabelExpressions", out,
              [&](const json::Value& expression, const std::string& at) {
                if (const std::string why = deprecation_of_label(expression.get_string("key")); !why.empty())
                  out.push_back(at + ".key: " + why);
              });
  });
}

}  // namespace

Kind storage_storage_class() {
  return {"storage.k8s.io",
          "StorageClass",
          {.default_object = default_object,
           .validate_create = validate<rules>,
           .system_objects = system_objects,
           .validate_update = validate_update,
           .table_cell = table_cell,
           .warn = warn}};
}

}  // namespace coxswain::registry
