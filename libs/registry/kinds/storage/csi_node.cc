// CSINodes.
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostIdBytes = 256;

void validate_driver(const json::Value& driver, const std::string& path, FieldErrors& errors) {
  validate_csi_driver_name(driver.get_string("name"), path + ".name", errors);
  const std::string id = driver.get_string("nodeID");
  if (id.empty()) errors.required(path + ".nodeID");
  if (id.size() > kMostIdBytes) errors.invalid(path + ".nodeID", id, "must be 256 characters or less");
  if (const json::Value* allocatable = object_at(driver, "allocatable"))
    errors.non_negative(path + ".allocatable.count", allocatable->get_int("count"));
  TextSet keys;
  for (const json::Value& key : list_at(driver, "topologyKeys")) {
    if (key.as_string().empty()) errors.required(path);
    if (!keys.insert(key.as_string()).second) errors.duplicate(path, key);
    errors.invalid_each(path, key, api::check_qualified_name(key.as_string()));
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  TextSet names;
  std::size_t index = 0;
  for (const json::Value& driver : list_at(spec_of(object), "drivers")) {
    const std::string at = indexed("spec.drivers", index++);
    validate_driver(driver, at, errors);
    const std::string name = driver.get_string("name");
    if (!names.insert(name).second) errors.duplicate(at + ".name", name);
  }
}

json::Value fixed_part(json::Value driver) {
  driver.erase("allocatable");
  if (list_at(driver, "topologyKeys").empty()) driver.erase("topologyKeys");
  return driver;
}

// A driver may be added or removed, but not changed.
void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  TextMap<const json::Value*> before;
  for (const json::Value& driver : list_at(spec_of(old), "drivers"))
    before.emplace(driver.get_string("name"), &driver);
  for (const json::Value& driver : list_at(spec_of(object), "drivers")) {
    const auto found = before.find(driver.get_string("name"));
    if (found == before.end()) continue;
    const json::Value fixed = fixed_part(*found->second);
    const json::Value now = fixed_part(driver);
    errors.immutable("spec.drivers", &fixed, &now);
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "Drivers") return nullptr;
  return list_at(spec_of(object), "drivers").size();
}

}  // namespace

Kind storage_csi_node() {
  return {"storage.k8s.io",
          "CSINode",
          {.allow_unconditional_update = false,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
