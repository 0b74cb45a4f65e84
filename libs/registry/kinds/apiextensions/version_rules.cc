#include "libs/registry/kinds/apiextensions/version_rules.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/custom/schema_rules.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostSelectableFields = 8;
constexpr std::size_t kMostVersions = 100;         // each version is a kind in discovery and OpenAPI
constexpr std::size_t kMostColumns = 100;          // each column can show 16 KiB of each object
constexpr std::size_t kMostAlternatives = 20'000;  // each alternative takes 40 times its size in memory

// Kubernetes checks a part that all versions have in common once, and its messages call it `spec.NAME`.
struct Part {
  Part(const json::Array& versions, std::string_view key_in, std::string_view shared_name_in)
      : key(key_in), shared_name(shared_name_in) {
    const json::Value* first = versions.front().find(key);
    shared = first != nullptr &&
             std::all_of(versions.begin() + 1, versions.end(), [&](const json::Value& version) {
               return version.find(key) != nullptr && *version.find(key) == *first;
             });
  }
  bool is_checked_in(std::size_t index) const { return !shared || index == 0; }
  std::string path(std::size_t index) const {
    return shared ? "spec." + std::string(shared_name)
                  : indexed("spec.versions", index) + "." + std::string(key);
  }

  std::string_view key, shared_name;
  bool shared = false;
};

void check_deprecation(const json::Value& version, const std::string& path, FieldErrors& errors) {
  if (version.find("deprecationWarning") == nullptr) return;
  const std::string text = version.get_string("deprecationWarning");
  if (!version.get_bool("deprecated"))
    return errors.invalid(path, text, "can only be set for deprecated versions");
  if (text.size() > 256) errors.invalid(path, text, "must be <= 256 characters long");
  if (text.empty()) errors.invalid(path, text, "must not be an empty string");
  const auto control =
      std::find_if(text.begin(), text.end(), [](unsigned char c) { return c < 0x20 || c == 0x7f; });
  if (control == text.end()) return;
  errors.invalid(path, text,
                 "must only contain printable UTF-8 characters; non-printable character found at index " +
                     std::to_string(control - text.begin()));
}

// Returns false if `text` is not a JSON path.
bool check_json_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  if (text.empty())
    errors.required(path);
  else if (text.front() != '.')
    errors.invalid(path, text, "must be a simple json path starting with .");
  return text.starts_with('.');
}

void check_scale(const json::Value& scale, const std::string& path, FieldErrors& errors) {
  const auto check = [&](const std::string& key, bool in_spec, bool in_status, const std::string& where) {
    const std::string text = scale.get_string(key);
    if (!check_json_path(text, path + "." + key, errors)) return;
    if (!(in_spec && text.starts_with(".spec.")) && !(in_status && text.starts_with(".status.")))
      errors.invalid(path + "." + key, text, "should be a json path under " + where);
    if (std::count(text.begin(), text.end(), '.') >= json::kMaxObjectDepth)
      errors.invalid(path + "." + key, text, "exceeds the maximum nesting depth of an object");
  };
  check("specReplicasPath", true, false, ".spec");
  check("statusReplicasPath", false, true, ".status");
  if (!scale.get_string("labelSelectorPath").empty())
    check("labelSelectorPath", true, true, "either .spec or .status");
}

void check_column(const json::Value& column, const std::string& path, FieldErrors& errors) {
  const auto check_choice = [&](const std::string& key, const std::string& choices) {
    const std::string value = column.get_string(key);
    const std::vector<std::string> all = split(choices, ',');
    if (value.empty() && key == "type")
      errors.required(path + ".type", "must be one of " + choices);
    else if (!value.empty() && !std::ranges::contains(all, value))
      errors.invalid(path + "." + key, value, "must be one of " + choices);
  };
  if (column.get_string("name").empty()) errors.required(path + ".name");
  check_choice("type", "boolean,date,integer,number,string");
  check_choice("format", "byte,date,date-time,double,float,int32,int64,password");
  check_json_path(column.get_string("jsonPath"), path + ".JSONPath", errors);
}

void check_selectable_fields(const json::Array& fields, const custom::SchemaNode& schema,
                             const std::string& path, FieldErrors& errors) {
  using custom::ValueType;
  TextSet seen;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const std::string at = indexed(path, i) + ".jsonPath";
    const std::string text = fields[i].get_string("jsonPath");
    const Result<custom::FieldPath> field = custom::find_field(schema, text, false);
    if (text.empty()) {
      errors.required(at);
    } else if (!field.ok()) {
      errors.invalid(at, text, "is an invalid path: " + field.error().message);
    } else {
      if (field->names.front() == "metadata")
        errors.invalid(at, text, "must not point to fields in metadata");
      const ValueType type = field->node->type;
      if (type != ValueType::kString && type != ValueType::kBoolean && type != ValueType::kInteger) {
        errors.invalid(
            at, text,
            "must point to a field of type string, boolean or integer. Enum string fields and strings "
            "with formats are allowed.");
      }
      if (!seen.insert(text).second) errors.duplicate(at, text);
    }
  }
  if (seen.size() > kMostSelectableFields) errors.too_many(path, seen.size(), kMostSelectableFields);
}

void check_names(const json::Array& versions, FieldErrors& errors) {
  TextSet names;
  json::Array shown;  // the versions without their schemas, for error messages
  std::size_t stored = 0;
  for (const json::Value& version : versions) {
    const std::string name = version.get_string("name");
    if (const api::NameErrors wrong = api::check_dns1035_label(name); !wrong.empty())
      errors.invalid(indexed("spec.versions", shown.size()) + ".name", name, join(wrong, ","));
    names.insert(name);
    if (version.get_bool("storage")) ++stored;
    shown.push_back(json::Value::object({{"name", name}, {"storage", version.get_bool("storage")}}));
  }
  if (names.size() != versions.size())
    errors.invalid("spec.versions", shown, "must contain unique version names");
  if (stored != 1)
    errors.invalid("spec.versions", shown, "must have exactly one version marked as storage version");
}

std::size_t alternatives_in(const json::Value& value) {
  std::size_t count = 0;
  if (value.is_array()) {
    for (const json::Value& item : value.as_array()) count += alternatives_in(item);
  } else if (value.is_object()) {
    for (const auto& [key, member] : value.as_object()) {
      if (member.is_array() && (key == "allOf" || key == "anyOf" || key == "oneOf"))
        count += member.as_array().size();
      count += alternatives_in(member);
    }
  }
  return count;
}

void check_schemas(const json::Array& versions, api::StatusCauses& out) {
  FieldErrors errors(out);
  std::size_t alternatives = 0;
  for (const json::Value& version : versions) alternatives += alternatives_in(version);
  if (alternatives > kMostAlternatives)
    return errors.forbidden("spec.versions", "may have at most 20000 schemas in allOf, anyOf and oneOf");
  const Part schemas(versions, "schema", "validation"),
      fields(versions, "selectableFields", "selectableFields");
  const auto has_status = [](const json::Value& version) {
    return version.find_path({"subresources", "status"}) != nullptr;
  };
  custom::DefinitionCost cost{.copies = schemas.shared ? versions.size() : 1};
  // A chain of `not` or `items` takes up to 70 times as much memory as its text.
  constexpr std::size_t kMostCompiledBytes = 8 << 20;
  custom::SchemaCompiler compiler(kMostCompiledBytes);
  for (std::size_t i = 0; i < versions.size(); ++i) {
    const json::Value* schema = versions[i].find_path({"schema", "openAPIV3Schema"});
    if (schema == nullptr) {
      errors.required(indexed("spec.versions", i) + ".schema.openAPIV3Schema");
      continue;
    }
    const custom::SchemaNode compiled = compiler.compile(*schema);
    if (compiler.is_full()) {
      return errors.forbidden("spec.versions",
                              "the schemas have too many different parts, which need more than 8 MiB of "
                              "memory: use fewer fields or versions");
    }
    if (schemas.is_checked_in(i)) {
      const std::string path = schemas.path(i) + ".openAPIV3Schema";
      const bool status = schemas.shared ? std::any_of(versions.begin(), versions.end(), has_status)
                                         : has_status(versions[i]);
      custom::check_root_schema(*schema, compiled, status, DocumentPath().member(path), cost, out);
    }
    if (fields.is_checked_in(i) || !schemas.shared)
      check_selectable_fields(list_at(versions[i], "selectableFields"), compiled, fields.path(i), errors);
  }
}

}  // namespace

void check_versions(const json::Array& versions, api::StatusCauses& out) {
  FieldErrors errors(out);
  if (versions.size() > kMostVersions)
    return errors.too_many("spec.versions", versions.size(), kMostVersions);
  check_names(versions, errors);
  if (versions.empty()) return;
  check_schemas(versions, out);
  const Part subresources(versions, "subresources", "subresources");
  const Part columns(versions, "additionalPrinterColumns", "additionalPrinterColumns");
  for (std::size_t i = 0; i < versions.size(); ++i) {
    check_deprecation(versions[i], indexed("spec.versions", i) + ".deprecationWarning", errors);
    const json::Value* scale = versions[i].find_path({"subresources", "scale"});
    if (scale != nullptr && subresources.is_checked_in(i))
      check_scale(*scale, subresources.path(i) + ".scale", errors);
    if (!columns.is_checked_in(i)) continue;
    std::size_t index = 0;
    for (const json::Value& column : list_at(versions[i], "additionalPrinterColumns"))
      check_column(column, indexed(columns.path(i), index++), errors);
    if (index > kMostColumns) errors.too_many(columns.path(i), index, kMostColumns);
  }
}

}  // namespace coxswain::registry
