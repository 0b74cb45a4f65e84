#include "libs/registry/kinds/resource/device_rules.h"

#include <algorithm>

#include "libs/api/cel/cel.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostDataBytes = 10 * 1024;  // the limit for an expression or a driver's data
constexpr std::size_t kMostPoolBytes = 253;
constexpr std::size_t kMostIdBytes = 32;
constexpr std::size_t kMostBindingConditions = 4;
// The time to compile is proportional to this size. A failed compilation takes time, too.
constexpr std::size_t kMostSelectorBytes = 8 << 20, kBytesOfWrongSelector = 1 << 20;

constexpr const char* kIdentifierRule =
    "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric "
    "characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is "
    "'[A-Za-z_][A-Za-z0-9_]*')";

bool is_identifier(std::string_view text) {
  const auto is_word = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  return !text.empty() && !(text[0] >= '0' && text[0] <= '9') &&
         std::all_of(text.begin(), text.end(), is_word);
}

void validate_identifier(const std::string& id, const std::string& path, FieldErrors& errors) {
  if (id.size() > kMostIdBytes) errors.too_long(path, kMostIdBytes);
  if (!is_identifier(id)) errors.invalid(path, id, kIdentifierRule);
}

bool contains(const json::Array& list, const json::Value& item) { return std::ranges::contains(list, item); }

// The sizes are the limits of a ResourceSlice. The estimate of the cost depends on them.
api::cel::Environment device_environment() {
  namespace cel = api::cel;
  const auto sized = [](cel::Kind kind, std::size_t most) {
    return cel::with_max_size(cel::simple_type(kind), most);
  };
  const cel::TypePtr domain = sized(cel::Kind::kString, 63), id = sized(cel::Kind::kString, kMostIdBytes);
  const auto by_domain = [&](const cel::TypePtr& value) {
    return cel::map_type(domain, cel::map_type(id, value, kMostDeviceParts), kMostDeviceParts);
  };
  cel::Environment environment;
  environment.has_bind = true;
  environment.defers_patterns = true;  // ordinary users write selectors, and nothing runs them
  environment.checks = cel::Checks::kStrict;
  environment.declare("device",
                      cel::object_type("kubernetes.DRADevice",
                                       {{"driver", domain},
                                        {"allowMultipleAllocations", cel::simple_type(cel::Kind::kBool)},
                                        {"attributes", by_domain(sized(cel::Kind::kDyn, 64))},
                                        {"capacity", by_domain(cel::opaque_type("quantity"))}}));
  return environment;
}

void validate_device_expression(const std::string& source, const std::string& path,
                                std::size_t& compiled_bytes, FieldErrors& errors) {
  namespace cel = api::cel;
  static const cel::Environment environment = device_environment();
  if (source.size() > kMostDataBytes) return errors.too_long(path, kMostDataBytes);
  if (compiled_bytes > kMostSelectorBytes)
    return errors.forbidden(
        path, "the expressions before this one are too large, or have too many compilation errors");
  const Result<cel::Program> program = cel::Program::compile(source, environment);
  compiled_bytes += program.ok() ? program->bytes() : kBytesOfWrongSelector;
  if (!program.ok()) return errors.invalid(path, source, "compilation failed: " + program.error().message);
  const cel::Type& type = *program->result_type();
  if (type.kind != cel::Kind::kBool && type.kind != cel::Kind::kDyn)
    errors.invalid(path, source, "must evaluate to bool or the unknown type, not " + cel::to_string(type));
  else if (program->max_cost() > cel::kExpressionBudget)
    errors.forbidden(path, "too complex, exceeds cost limit");
}

}  // namespace

const json::Array& bounded_list(const json::Value& object, const char* key, std::size_t most,
                                std::string_view path, FieldErrors& errors) {
  static const json::Array none;
  const json::Array& list = list_at(object, key);
  if (list.size() <= most) return list;
  errors.too_many(std::string(path), list.size(), most);
  return none;
}

void validate_unique(const json::Array& list, const char* key, const std::string& path, FieldErrors& errors) {
  TextSet seen;
  for (std::size_t i = 0; i < list.size(); ++i) {
    const std::string name = *key == '\0' ? list[i].as_string() : list[i].get_string(key);
    if (!seen.insert(name).second) errors.duplicate(indexed(path, i), name);
  }
}

void validate_device_label(const json::Value& object, const char* key, const std::string& path,
                           FieldErrors& errors) {
  const std::string name = object.get_string(key);
  errors.invalid_each(path + "." + key, name, api::check_dns1123_label(name));
}

void validate_pool_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  if (name.empty()) return errors.required(path);
  if (name.size() > kMostPoolBytes) return errors.too_long(path, kMostPoolBytes);
  for (const std::string& part : split(name, '/'))
    errors.invalid_each(path, part, api::check_dns1123_subdomain(part));
}

void validate_attribute_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  const std::size_t slash = name.find('/');
  if (slash == std::string::npos) return validate_identifier(name, path, errors);
  if (name.find('/', slash + 1) != std::string::npos) return;  // Kubernetes accepts these, too
  if (slash == 0)
    errors.invalid(path, "", "the domain must not be empty");
  else
    validate_csi_driver_name(name.substr(0, slash), path, errors);
  if (slash + 1 == name.size())
    errors.invalid(path, "", "the name must not be empty");
  else
    validate_identifier(name.substr(slash + 1), path, errors);
}

void validate_device_selectors(const json::Value& object, const std::string& path,
                               std::size_t& compiled_bytes, FieldErrors& errors) {
  const json::Array& selectors = bounded_list(object, "selectors", kMostDeviceParts, path, errors);
  for (std::size_t i = 0; i < selectors.size(); ++i) {
    const std::string at = indexed(path, i) + ".cel";
    const json::Value* cel = object_at(selectors[i], "cel");
    if (cel == nullptr) {
      errors.required(at);
      continue;
    }
    validate_device_expression(cel->get_string("expression"), at + ".expression", compiled_bytes, errors);
  }
}

void validate_driver_data(const json::Value* data, const std::string& path, FieldErrors& errors) {
  if (data == nullptr || data->is_null()) return errors.required(path);
  if (json::write(*data).size() > kMostDataBytes) return errors.too_long(path, kMostDataBytes);
  if (!data->is_object()) errors.invalid(path, "<value omitted>", "must be a valid JSON object");
}

void validate_opaque_config(const json::Value& config, const std::string& path, FieldErrors& errors) {
  const json::Value* opaque = object_at(config, "opaque");
  if (opaque == nullptr) return errors.required(path + ".opaque");
  validate_csi_driver_name(opaque->get_string("driver"), path + ".opaque.driver", errors);
  validate_driver_data(opaque->find("parameters"), path + ".opaque.parameters", errors);
}

void validate_binding_conditions(const json::Value& object, const std::string& path, FieldErrors& errors) {
  const std::string path_of_good = path + ".bindingConditions";
  const std::string path_of_bad = path + ".bindingFailureConditions";
  const json::Array& good =
      bounded_list(object, "bindingConditions", kMostBindingConditions, path_of_good, errors);
  const json::Array& bad =
      bounded_list(object, "bindingFailureConditions", kMostBindingConditions, path_of_bad, errors);
  const auto validate_names = [&](const json::Array& names, const std::string& at) {
    for (std::size_t i = 0; i < names.size(); ++i)
      errors.invalid_each(indexed(at, i), names[i], api::check_qualified_name(names[i].as_string()));
  };
  validate_names(good, path_of_good);
  validate_names(bad, path_of_bad);
  validate_unique(good, "", path_of_good, errors);
  validate_unique(bad, "", path_of_bad, errors);
  for (std::size_t i = 0; i < bad.size(); ++i) {
    if (!contains(good, bad[i])) continue;
    errors.invalid(indexed(path_of_bad, i), bad[i],
                   "bindingFailureConditions must not overlap with bindingConditions");
  }
  const json::Value none = json::Value::array();
  if (list_at(object, "bindingConditions").empty() && !bad.empty()) {
    errors.invalid(path_of_good, none, "bindingConditions are required to use bindingFailureConditions");
  }
  if (list_at(object, "bindingFailureConditions").empty() && !good.empty()) {
    errors.invalid(path_of_bad, none, "bindingFailureConditions are required to use bindingConditions");
  }
}

}  // namespace coxswain::registry
