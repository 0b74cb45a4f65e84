#include "libs/registry/documents/incoming_object.h"

#include <algorithm>

#include "libs/api/patch/patch.h"
#include "libs/api/protobuf/protobuf.h"
#include "libs/api/yaml/repeated_keys.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/custom/pruning.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/zero_structs.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

namespace schema = api::schema;

api::Status undecodable(const schema::Resource& resource, const std::string& why) {
  const std::string kind(resource.kind);
  return api::bad_request(kind + " in version \"" + std::string(resource.version) +
                          "\" cannot be handled as a " + kind + ": " + why);
}

api::ApiResult<void> report(const schema::Resource& resource, std::vector<std::string> mistakes,
                            const std::vector<std::string>& more_mistakes, FieldValidation validation,
                            std::vector<std::string>* warnings) {
  if (validation == FieldValidation::kIgnore) return {};
  mistakes.insert(mistakes.end(), more_mistakes.begin(), more_mistakes.end());
  if (validation == FieldValidation::kStrict && !mistakes.empty())
    return undecodable(resource, "strict decoding error: " + join(mistakes, ", "));
  if (warnings != nullptr) warnings->insert(warnings->end(), mistakes.begin(), mistakes.end());
  return {};
}

// Returns a message for each field that it has removed.
api::ApiResult<std::vector<std::string>> remove_unknown_fields(const schema::Resource& resource,
                                                               json::Value& object,
                                                               std::size_t most_default_bytes, Nulls nulls) {
  std::vector<std::string> unknown;
  std::size_t default_bytes = 0;
  if (const CustomKind* kind = custom_kind(resource)) {
    // Values of a wrong type are refused later (422), together with all else that breaks the schema.
    custom::Pruned pruned = custom::prune(kind->schema(), object, true, nulls);
    if (!pruned.unreadable.empty()) return undecodable(resource, pruned.unreadable);
    unknown = std::move(pruned.unknown);
    default_bytes = custom::default_bytes(kind->schema(), object, most_default_bytes);
  } else {
    default_bytes = prune_unknown(*resource.type, object, unknown);
  }
  if (default_bytes > most_default_bytes) {
    return api::request_too_large(
        "the object has too many elements: their defaults alone would take more than " +
        std::to_string(most_default_bytes >> 20) + " MiB of memory");
  }
  // From here on every value has the type that the schema says: strategies rely on it.
  Causes causes;
  check_schema(*resource.type, object, causes);
  if (!causes.empty()) {
    return undecodable(resource, causes.front().message);
  }
  for (std::string& path : unknown) path = "unknown field \"" + path + "\"";
  return unknown;
}

std::vector<std::string> describe_duplicates(std::vector<std::string> paths, std::string_view prefix = "") {
  for (std::string& path : paths) path = std::string(prefix) + "duplicate field \"" + path + "\"";
  return paths;
}

void find_unknown_members(const json::Array& json_patch, std::vector<std::string>& mistakes) {
  for (std::size_t i = 0; i < json_patch.size(); ++i) {
    if (!json_patch[i].is_object()) continue;
    for (const auto& [name, value] : json_patch[i].as_object()) {
      if (name == "op" || name == "path" || name == "from" || name == "value") continue;
      if (mistakes.size() == kMaxUnknownFields) return;
      mistakes.push_back("json patch unknown field \"[" + std::to_string(i) + "]." +
                         std::string(utf8_start(name, 256)) + "\"");
    }
  }
}

// The kind and apiVersion of the body must match the request, or be absent.
api::ApiResult<void> check_kind(const schema::Resource& resource, json::Value& object) {
  if (!object.is_object())
    return api::bad_request("the body must be an object, not " + std::string(json::to_string(object.type())));
  const std::string wanted_version = api_version(resource);
  std::string version = object.get_string("apiVersion");
  if (version == "/v1") version = "v1";  // some clients join the empty core group and the version
  const std::string kind = object.get_string("kind");
  if (!version.empty() && version != wanted_version) {
    return api::bad_request("the API version in the data (" + version +
                            ") does not match the expected API version (" + wanted_version + ")");
  }
  if (!kind.empty() && kind != resource.kind) {
    if (resource.custom) {
      api::StatusCauses causes;
      FieldErrors(causes).invalid("kind", kind, "must be " + std::string(resource.kind));
      return api::invalid({std::string(resource.group), kind}, object.get_string_path({"metadata", "name"}),
                          std::move(causes));
    }
    return api::bad_request("the API version in the data (" + version + ", Kind=" + kind +
                            ") does not match the expected API version (" + wanted_version +
                            ", Kind=" + std::string(resource.kind) + ")");
  }
  // Puts kind and apiVersion first, as readers expect.
  json::Value ordered = json::Value::object();
  ordered.as_object().reserve(object.as_object().size() + 2);
  ordered.set("kind", resource.kind);
  ordered.set("apiVersion", wanted_version);
  for (json::Member& member : object.as_object()) {
    if (member.first == "kind" || member.first == "apiVersion") continue;
    ordered.as_object().append(std::move(member.first), std::move(member.second));
  }
  object = std::move(ordered);
  return {};
}

}  // namespace

api::ApiResult<FieldValidation> parse_field_validation(std::string_view text) {
  if (text.empty() || text == "Warn") return FieldValidation::kWarn;
  if (text == "Ignore") return FieldValidation::kIgnore;
  if (text == "Strict") return FieldValidation::kStrict;
  Causes causes;
  FieldErrors(causes).not_supported("fieldValidation", std::string(text), {"Ignore", "Strict", "Warn"});
  return api::invalid({"meta.k8s.io", "CreateOptions"}, "", std::move(causes));
}

Result<json::Value> parse_json(std::string_view text, std::vector<std::string>* duplicates) {
  json::ParseOptions options;
  options.max_values = json::max_values_of(text.size());
  options.duplicate_keys = duplicates;
  return json::parse(text, options);
}

std::vector<std::string> describe_yaml_duplicates(std::string_view body, std::vector<std::string> paths) {
  if (paths.empty()) return {};
  std::vector<std::string> lines;
  for (const yaml::RepeatedKey& key : yaml::repeated_keys(body))
    lines.push_back("line " + std::to_string(key.line) + ": key " + json::write(key.name) +
                    " already set in map");
  // No line is found if one key was written in two ways.
  return lines.empty() ? describe_duplicates(std::move(paths)) : lines;
}

api::ApiResult<json::Value> decode_any(std::string_view body, BodyType type) {
  if (type == BodyType::kProtobuf) {
    Result<api::protobuf::DecodedObject> decoded = api::protobuf::decode(body);
    if (!decoded.ok()) return api::bad_request("cannot decode the protobuf body: " + decoded.error().message);
    return std::move(decoded->value);
  }
  Result<json::Value> parsed = type == BodyType::kYaml ? yaml::parse(body) : parse_json(body);
  if (!parsed.ok()) {
    return api::bad_request("the body is not valid " +
                            std::string(type == BodyType::kYaml ? "YAML: " : "JSON: ") +
                            parsed.error().message);
  }
  return std::move(*parsed);
}

api::ApiResult<json::Value> decode_object(const schema::Resource& resource, std::string_view body,
                                          BodyType type, FieldValidation validation,
                                          std::vector<std::string>* warnings, std::size_t most_default_bytes,
                                          Nulls nulls) {
  std::vector<std::string> duplicates;
  std::vector<std::string>* const wanted = validation == FieldValidation::kIgnore ? nullptr : &duplicates;
  json::Value object;
  if (type == BodyType::kJson) {
    Result<json::Value> parsed = parse_json(body, wanted);
    if (!parsed.ok()) {
      const std::string& why = parsed.error().message;
      const bool is_deep = why.contains("exceeded max depth");
      return api::bad_request((is_deep ? "the body is nested too deeply: " : "the body is not valid JSON: ") +
                              why);
    }
    object = std::move(*parsed);
  } else if (type == BodyType::kYaml) {
    yaml::ParseOptions options;
    options.duplicate_keys = wanted;
    Result<json::Value> parsed = yaml::parse(body, options);
    if (!parsed.ok()) return api::bad_request("the body is not valid YAML: " + parsed.error().message);
    object = std::move(*parsed);
  } else if (custom_kind(resource) != nullptr) {
    return api::unsupported_media_type("application/json, application/yaml");
  } else {
    COX_ASSIGN_OR_RETURN(object, decode_any(body, type));
  }
  if (resource.custom && object.is_object()) {
    if (object.get_string("kind").empty()) return undecodable(resource, "Object 'Kind' is missing");
    if (object.get_string("apiVersion").empty())
      return undecodable(resource, "Object 'apiVersion' is missing");
  }
  COX_RETURN_IF_ERROR(check_kind(resource, object));
  std::vector<std::string> mistakes = type == BodyType::kYaml
                                          ? describe_yaml_duplicates(body, std::move(duplicates))
                                          : describe_duplicates(std::move(duplicates));
  COX_ASSIGN_OR_RETURN(std::vector<std::string> more,
                       remove_unknown_fields(resource, object, most_default_bytes, nulls));
  // For these bodies, Kubernetes keeps the order of the text. Its conformance suite has the unknown field
  // first.
  if (type != BodyType::kYaml && !resource.custom) mistakes.swap(more);
  COX_RETURN_IF_ERROR(report(resource, std::move(mistakes), more, validation, warnings));
  return object;
}

api::ApiResult<void> settle_unknown_fields(const schema::Resource& resource, json::Value& object,
                                           std::vector<std::string> mistakes, FieldValidation validation,
                                           std::vector<std::string>* warnings, std::size_t most_default_bytes,
                                           Nulls nulls) {
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> unknown,
                       remove_unknown_fields(resource, object, most_default_bytes, nulls));
  return report(resource, std::move(mistakes), unknown, validation, warnings);
}

bool apply_defaults(const schema::Resource& resource, const Strategy& strategy, json::Value& object) {
  bool has_rounded = false;
  // An empty field gets its default in a second pass, which few objects need.
  for (int pass = 0; pass < 2; ++pass) {
    has_rounded |= set_schema_defaults(*resource.type, object);
    if (const CustomKind* kind = custom_kind(resource))
      custom::set_defaults(kind->schema(), object, kMaxDefaultBytesWithStatus);
    if (strategy.default_object != nullptr) strategy.default_object(object);
    if (!omit_empty_fields(*resource.type, object) || resource.custom) break;
  }
  return has_rounded;
}

api::ApiResult<json::Value> apply_patch(const api::schema::Type& type, PatchType kind,
                                        const json::Value& patch, const json::Value& current) {
  switch (kind) {
    case PatchType::kJson:
      return api::apply_json_patch(patch, current);
    case PatchType::kMerge:
      return api::apply_merge_patch(patch, current);
    case PatchType::kApply:
      // Server-side apply needs the managedFields, so write/apply.h handles it.
      return api::bad_request("server-side apply is not possible here");
    case PatchType::kStrategic:
      break;
  }
  return api::apply_strategic_merge_patch(patch, current, &type);
}

api::ApiResult<json::Value> apply_patch(const schema::Resource& resource, PatchType type,
                                        std::string_view patch, const json::Value& current,
                                        std::vector<std::string>* mistakes) {
  std::vector<std::string> duplicates;
  Result<json::Value> parsed = parse_json(patch, mistakes == nullptr ? nullptr : &duplicates);
  if (!parsed.ok()) return api::bad_request("the patch is not valid JSON: " + parsed.error().message);
  if (mistakes != nullptr) {
    const bool has_operations = type == PatchType::kJson && parsed->is_array();
    if (has_operations) find_unknown_members(parsed->as_array(), *mistakes);
    for (std::string& one : describe_duplicates(std::move(duplicates), has_operations ? "json patch " : ""))
      mistakes->push_back(std::move(one));
  }
  COX_ASSIGN_OR_RETURN(json::Value patched, apply_patch(*resource.type, type, *parsed, current));
  COX_RETURN_IF_ERROR(check_kind(resource, patched));
  return patched;
}

}  // namespace coxswain::registry
