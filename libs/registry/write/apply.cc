#include "libs/registry/write/apply.h"

#include <utility>

#include "libs/api/apply/merge.h"
#include "libs/api/patch/patch.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/utf8.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/managers.h"

namespace coxswain::registry {
namespace {

// Most clients send JSON, which is YAML, too, and is parsed much faster.
api::ApiResult<json::Value> parse_body(std::string_view body, std::vector<std::string>& duplicates) {
  if (body.starts_with('{')) {
    if (Result<json::Value> parsed = parse_json(body, &duplicates); parsed.ok()) return std::move(*parsed);
    duplicates.clear();
  }
  Result<json::Value> parsed = yaml::parse(body, {.duplicate_keys = &duplicates});
  if (!parsed.ok()) return api::bad_request("error decoding YAML: " + parsed.error().message);
  if (!parsed->is_object() && !parsed->is_null())
    return api::bad_request("error decoding YAML: the body must be an object");
  return std::move(*parsed);
}

api::ApiResult<void> report_duplicates(Call& call, const std::vector<std::string>& duplicates) {
  COX_ASSIGN_OR_RETURN(const FieldValidation validation, field_validation(call));
  if (duplicates.empty() || validation == FieldValidation::kIgnore) return {};
  const std::vector<std::string> lines = describe_yaml_duplicates(call.request().body, duplicates);
  if (validation == FieldValidation::kWarn) {
    call.warnings.insert(call.warnings.end(), lines.begin(), lines.end());
    return {};
  }
  std::string message = "error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:";
  for (const std::string& line : lines) message += "\n  " + line;
  return api::bad_request(std::move(message));
}

std::string shown(const std::string& text) { return std::string(utf8_start(text, 256)); }

// "apps/v1, Kind=Deployment"
std::string kind_text(const json::Value& object) {
  const std::string version = shown(object.get_string("apiVersion"));
  return (!version.contains('/') ? "/" : "") + version + ", Kind=" + shown(object.get_string("kind"));
}

api::ApiResult<void> begin_creation(Attempt& attempt, const json::Value& configuration) {
  const std::string uid = configuration.get_string_path({"metadata", "uid"});
  if (!uid.empty()) {
    return api::conflict(attempt.call.group_resource(), attempt.operation.name,
                         "uid mismatch: the provided object specified uid " + shown(uid) +
                             ", and no existing object was found");
  }
  if (configuration.get_string_path({"metadata", "name"}).empty()) {
    return api::bad_request("the name of the object (" + attempt.operation.name +
                            " based on URL) was undeterminable: name must be provided");
  }
  return create_instead(attempt);
}

}  // namespace

api::ApiResult<PatchType> read_patch_type(const Call& call) {
  const std::optional<PatchType> type = patch_type(http::find_header(call.request().headers, "Content-Type"));
  if (call.resource->custom && (!type || type == PatchType::kStrategic)) {
    return api::unsupported_media_type(
        "application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml");
  }
  if (!type) return api::unsupported_media_type(std::string(kSupportedPatchTypes));
  COX_RETURN_IF_ERROR(check_patch_options(call, *type == PatchType::kApply));
  return *type;
}

api::ApiResult<json::Value> read_configuration(Call& call, const api::apply::KindSchema& schema,
                                               std::string_view api_version, std::string_view kind) {
  std::vector<std::string> duplicates;
  COX_ASSIGN_OR_RETURN(json::Value configuration, parse_body(call.request().body, duplicates));
  api::make_integers(configuration);
  if (configuration.get_string("apiVersion") != api_version || configuration.get_string("kind") != kind)
    return api::bad_request("invalid object type: " + kind_text(configuration));
  const json::Value* list = configuration.find_path({"metadata", "managedFields"});
  if (list != nullptr && !list->is_null()) return api::bad_request("metadata.managedFields must be nil");
  if (const Result<void> checked = api::apply::check_configuration(schema, configuration); !checked.ok()) {
    std::string why = checked.error().message;
    if (kind == "Secret") why = why.substr(0, why.find(", got "));  // the value follows
    return api::Status(500, "",
                       "failed to create typed patch object (" +
                           shown(configuration.get_string_path({"metadata", "namespace"})) + "/" +
                           shown(configuration.get_string_path({"metadata", "name"})) + "; " +
                           kind_text(configuration) + "): " + why);
  }
  COX_RETURN_IF_ERROR(report_duplicates(call, duplicates));
  return configuration;
}

api::ApiResult<void> decode_apply(Attempt& attempt) {
  const api::schema::Resource& resource = attempt.resource();
  Operation& operation = attempt.operation;
  COX_ASSIGN_OR_RETURN(
      json::Value configuration,
      read_configuration(attempt.call, schema_for_apply(attempt.call), api_version(resource), resource.kind));
  COX_RETURN_IF_ERROR(check_target(attempt, configuration));
  if (const api::ApiResult<void> read = read_old(attempt); read.ok()) {
    COX_RETURN_IF_ERROR(check_revision(attempt, configuration));
  } else if (read.error().code == 404 && operation.subresource.empty()) {
    COX_RETURN_IF_ERROR(begin_creation(attempt, configuration));
  } else {
    return read;
  }
  COX_RETURN_IF_ERROR(apply_as_manager(attempt, configuration));
  configuration = nullptr;
  const bool is_new = operation.old == nullptr;
  COX_RETURN_IF_ERROR(settle_unknown_fields(
      resource, operation.object, {}, FieldValidation::kIgnore, nullptr,
      is_new ? kMaxDefaultBytes : most_default_bytes_of_update(attempt.call), Nulls::kKept));
  if (is_new && resource.namespaced) operation.object["metadata"].set("namespace", operation.ns);
  if (!resource.namespaced) operation.object["metadata"].erase("namespace");
  return {};
}

}  // namespace coxswain::registry
