// ResourceSlices: the devices that a driver offers.
#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/registry/kinds/resource/capacity_rules.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostDevices = 128;
constexpr std::size_t kMostSpecialDevices = 64;  // the limit if any device has taints or shares counters
constexpr std::size_t kMostTaints = 16;
constexpr std::size_t kMostCounterSets = 8;
constexpr std::size_t kMostCounters = 32;
constexpr std::size_t kMostConsumptions = 2;
constexpr std::size_t kMostAttributes = 32;
constexpr std::size_t kMostValueBytes = 64;

const json::Object& members_of(const json::Value& object, const char* key) {
  return part_of(object, key).as_object();
}

// --- attributes ------------------------------------------------------------------------------------

bool is_part(std::string_view text, bool may_be_word) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  if (text.empty()) return false;
  if (std::all_of(text.begin(), text.end(), is_digit)) return text.size() == 1 || text[0] != '0';
  return may_be_word && std::all_of(text.begin(), text.end(), [&](char c) {
           return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
         });
}

// A version of semver.org 2.0.0: "1.2.3-beta.1+build".
bool is_version(const std::string& text) {
  if (text.size() > 1024) return false;  // splitting it would take too much memory
  const std::size_t plus = text.find('+');
  const std::string core = text.substr(0, plus);
  const std::size_t dash = core.find('-');
  const std::vector<std::string> numbers = split(core.substr(0, dash), '.');
  const auto all_fit = [](const std::vector<std::string>& parts, bool may_be_word, const char* prefix) {
    return std::all_of(parts.begin(), parts.end(), [&](const std::string& part) {
      return !part.empty() && is_part(prefix + part, may_be_word);
    });
  };
  if (numbers.size() != 3 || !all_fit(numbers, false, "")) return false;
  if (dash != std::string::npos && !all_fit(split(core.substr(dash + 1), '.'), true, "")) return false;
  // Numbers in the build part may have leading zeros, so they are checked as parts of a word.
  return plus == std::string::npos || all_fit(split(text.substr(plus + 1), '.'), true, "x");
}

void validate_attribute(const json::Value& attribute, const std::string& path, FieldErrors& errors) {
  std::size_t values = 0;
  for (const char* member : {"bool", "int", "string", "version"}) {
    const json::Value* value = attribute.find(member);
    if (value == nullptr || value->is_null()) continue;
    ++values;
    if (!value->is_string()) continue;
    const std::string at = path + "." + member;
    const std::string& text = value->as_string();
    if (text.size() > kMostValueBytes)
      errors.too_long(at, kMostValueBytes);
    else if (member == std::string_view("version") && !is_version(text))
      errors.invalid(at, text, "must be a string compatible with semver.org spec 2.0.0");
  }
  if (values == 0) errors.invalid(path, "", "exactly one value must be specified");
  if (values > 1) errors.invalid(path, attribute, "exactly one value must be specified");
}

void validate_properties(const json::Value& device, const std::string& path, FieldErrors& errors) {
  const json::Object& attributes = members_of(device, "attributes");
  const json::Object& capacities = members_of(device, "capacity");
  const std::size_t count = attributes.size() + capacities.size();
  if (count > kMostAttributes) {
    return errors.invalid(path, count, "the total number of attributes and capacities must not exceed 32");
  }
  for (const json::Member& attribute : attributes) {
    validate_attribute_name(attribute.first, path + ".attributes", errors);
    validate_attribute(attribute.second, keyed(path + ".attributes", attribute.first), errors);
  }
  const bool shared = device.get_bool("allowMultipleAllocations");
  for (const json::Member& capacity : capacities) {
    validate_attribute_name(capacity.first, path + ".capacity", errors);
    validate_capacity(capacity.second, shared, keyed(path + ".capacity", capacity.first), errors);
  }
}

// --- counters and taints ---------------------------------------------------------------------------

// Validates the field `name` and the map `counters` of `object`.
void validate_counters(const json::Value& object, const char* name, const std::string& path,
                       FieldErrors& errors) {
  if (object.get_string(name).empty())
    errors.required(path + "." + name);
  else
    validate_device_label(object, name, path, errors);
  const std::string at = path + ".counters";
  const json::Object& counters = members_of(object, "counters");
  if (counters.empty()) return errors.required(at);
  if (counters.size() > kMostCounters) return errors.too_many(at, counters.size(), kMostCounters);
  for (const json::Member& counter : counters)
    errors.invalid_each(at, counter.first, api::check_dns1123_label(counter.first));
}

void validate_taint(const json::Value& taint, const std::string& path, FieldErrors& errors) {
  const std::string key = taint.get_string("key");
  const std::string value = taint.get_string("value");
  errors.invalid_each(path + ".key", key, api::check_qualified_name(key));
  errors.invalid_each(path + ".value", value, api::check_label_value(value));
  errors.one_of(path + ".effect", taint.get_string("effect"), {"NoExecute", "NoSchedule", "None"});
}

// --- nodes -----------------------------------------------------------------------------------------

// Returns the names of the node-selecting members that are set, such as "`nodeName`".
std::vector<std::string> validate_nodes(const json::Value& object, const char* no_name,
                                        const std::string& path, FieldErrors& errors) {
  std::vector<std::string> set;
  const json::Value* name = object.find("nodeName");
  if (name != nullptr && name->is_string()) {
    if (name->as_string().empty()) {
      errors.invalid(path + ".nodeName", *name, no_name);
    } else {
      set.emplace_back("`nodeName`");
      errors.invalid_each(path + ".nodeName", *name, api::check_dns1123_subdomain(name->as_string()));
    }
  }
  if (const json::Value* selector = object_at(object, "nodeSelector")) {
    set.emplace_back("`nodeSelector`");
    validate_node_selector(*selector, path + ".nodeSelector", errors);
  }
  for (const char* flag : {"allNodes", "perDeviceNodeSelection"}) {
    const json::Value* value = object.find(flag);
    if (value == nullptr || !value->is_bool()) continue;
    if (value->as_bool())
      set.push_back(std::string("`") + flag + "`");
    else
      errors.invalid(path + "." + flag, false, "must be either unset or set to true");
  }
  return set;
}

void validate_one(const std::vector<std::string>& set, const std::string& path, const std::string& rule,
                  const char* too_many, FieldErrors& errors) {
  if (set.empty()) errors.required(path, rule);
  if (set.size() > 1) errors.invalid(path, "{" + join(set, ", ") + "}", rule + too_many);
}

void validate_nodes_of_device(const json::Value& device, bool wanted, const std::string& path,
                              FieldErrors& errors) {
  if (wanted) {
    return validate_one(validate_nodes(device, "must not be empty", path, errors), path,
                        "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when "
                        "`perDeviceNodeSelection` is set to true in the ResourceSlice spec",
                        "", errors);
  }
  for (const char* member : {"nodeName", "nodeSelector", "allNodes"}) {
    if (device.find(member) == nullptr) continue;
    return errors.invalid(path, json::Value(),
                          "`nodeName`, `nodeSelector` and `allNodes` can only be set if "
                          "`perDeviceNodeSelection` is set to true in the ResourceSlice spec");
  }
}

// --- the slice -------------------------------------------------------------------------------------

void validate_device(const json::Value& device, bool chooses_nodes, const std::string& path,
                     FieldErrors& errors) {
  validate_device_label(device, "name", path, errors);
  validate_properties(device, path, errors);
  std::string at = path + ".taints";
  const json::Array& taints = bounded_list(device, "taints", kMostTaints, at, errors);
  for (std::size_t i = 0; i < taints.size(); ++i) validate_taint(taints[i], indexed(at, i), errors);
  at = path + ".consumesCounters";
  const json::Array& consumed = bounded_list(device, "consumesCounters", kMostConsumptions, at, errors);
  for (std::size_t i = 0; i < consumed.size(); ++i)
    validate_counters(consumed[i], "counterSet", indexed(at, i), errors);
  validate_unique(consumed, "counterSet", at, errors);
  validate_nodes_of_device(device, chooses_nodes, path, errors);
  validate_binding_conditions(device, path, errors);
}

void validate_pool(const json::Value& spec, FieldErrors& errors) {
  const json::Value* found = object_at(spec, "pool");
  const json::Value pool = found == nullptr ? json::Value::object() : *found;
  validate_pool_name(pool.get_string("name"), "spec.pool.name", errors);
  const std::int64_t slices = pool.get_int("resourceSliceCount");
  const std::int64_t generation = pool.get_int("generation");
  if (slices <= 0) errors.invalid("spec.pool.resourceSliceCount", slices, "must be greater than zero");
  if (generation < 0)
    errors.invalid("spec.pool.generation", generation, "must be greater than or equal to zero");
}

void validate_devices(const json::Value& spec, FieldErrors& errors) {
  const json::Array& all = list_at(spec, "devices");
  const bool special = std::any_of(all.begin(), all.end(), [](const json::Value& device) {
    return !list_at(device, "taints").empty() || !list_at(device, "consumesCounters").empty();
  });
  const json::Array& devices =
      bounded_list(spec, "devices", special ? kMostSpecialDevices : kMostDevices, "spec.devices", errors);
  const bool choose_nodes = spec.get_bool("perDeviceNodeSelection");
  for (std::size_t i = 0; i < devices.size(); ++i)
    validate_device(devices[i], choose_nodes, indexed("spec.devices", i), errors);
  validate_unique(devices, "name", "spec.devices", errors);
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  validate_csi_driver_name(spec.get_string("driver"), "spec.driver", errors);
  validate_pool(spec, errors);
  const std::vector<std::string> nodes =
      validate_nodes(spec, "must be either unset or set to a non-empty string", "spec", errors);
  const json::Value* selector = object_at(spec, "nodeSelector");
  if (selector != nullptr && list_at(*selector, "nodeSelectorTerms").size() != 1) {
    errors.invalid("spec.nodeSelector.nodeSelectorTerms",
                   json::Value(list_at(*selector, "nodeSelectorTerms")),
                   "must have exactly one node selector term");
  }
  validate_one(nodes, "spec",
               "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required",
               ", but multiple fields are set", errors);
  if (spec.find("sharedCounters") != nullptr && spec.find("devices") != nullptr)
    errors.invalid("spec", "", "only one of `sharedCounters` or `devices` is allowed");
  validate_devices(spec, errors);
  const std::string at = "spec.sharedCounters";
  const json::Array& sets = bounded_list(spec, "sharedCounters", kMostCounterSets, at, errors);
  for (std::size_t i = 0; i < sets.size(); ++i) validate_counters(sets[i], "name", indexed(at, i), errors);
  validate_unique(sets, "name", at, errors);
}

// Taints get the time at which they were added. Fields that are only experimental in Kubernetes 1.36 are
// dropped.
void prepare(const Context& context, json::Value& object) {
  json::Value* devices = object.find_path({"spec", "devices"});
  if (devices == nullptr || !devices->is_array()) return;
  for (json::Value& device : devices->as_array()) {
    if (!device.is_object()) continue;
    device.erase("nodeAllocatableResourceMappings");
    json::Value* attributes = device.find("attributes");
    if (attributes != nullptr && attributes->is_object()) {
      for (json::Member& attribute : attributes->as_object()) {
        if (!attribute.second.is_object()) continue;
        for (const char* list : {"bools", "ints", "strings", "versions"}) attribute.second.erase(list);
      }
    }
    json::Value* taints = device.find("taints");
    if (taints == nullptr || !taints->is_array()) continue;
    for (json::Value& taint : taints->as_array()) {
      if (taint.is_object() && taint.find("timeAdded") == nullptr)
        taint.set("timeAdded", format_rfc3339(context.now_unix_ms));
    }
  }
}

void warn(const Context& context, const json::Value& object) {
  const std::string driver = spec_of(object).get_string("driver");
  if (context.warnings == nullptr || driver == to_lower(driver)) return;
  context.warnings->push_back("spec.driver: driver names should be lowercase; " + json::write(driver) +
                              " contains uppercase characters");
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  warn(context, object);
  validate<rules>(context, object, out);
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  validate_create(context, object, out);
  FieldErrors errors(out);
  errors.immutable("spec.pool.name", old.find_path({"spec", "pool", "name"}),
                   object.find_path({"spec", "pool", "name"}));
  for (const std::string member : {"driver", "nodeName"})
    errors.immutable("spec." + member, spec_of(old).find(member), spec_of(object).find(member));
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of(object);
  if (column == "Node") return spec.get_string("nodeName");
  if (column == "Driver") return spec.get_string("driver");
  if (column == "Pool") return spec.get_string_path({"pool", "name"});
  return nullptr;
}

}  // namespace

Kind resource_resource_slice() {
  return {"resource.k8s.io",
          "ResourceSlice",
          {.has_generation = true,
           .prepare_create = prepare,
           .validate_create = validate_create,
           .prepare_update = [](const Context& context, const json::Value&,
                                json::Value& object) { prepare(context, object); },
           .validate_update = validate_update,
           .table_cell = table_cell},
          {{"io.k8s.api.resource.v1.DeviceTaint", 1}}};
}

}  // namespace coxswain::registry
