#include "libs/registry/admission/request.h"

#include <utility>
#include <vector>

#include "libs/api/apply/managed_fields.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/authentication/user_document.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/zero_structs.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostObjectBytes = 3 * 1024 * 1024;  // the same limit as for a request body

json::Value convert(const AdmissionRequest& request, json::Value object, const CatalogueEntry& from,
                    const CatalogueEntry& to) {
  if (&from == &to || !request.body.kind.empty()) return object;
  if (from.strategy->to_storage != nullptr) object = from.strategy->to_storage(std::move(object));
  object = served_with_defaults(*to.resource, *to.strategy, std::move(object));
  object.set("apiVersion", api_version(*to.resource));
  return object;
}

bool needs_conversion_webhook(const AdmissionRequest& request, const CatalogueEntry& version) {
  if (&version == request.entry || !request.body.kind.empty()) return false;
  const CustomKind* kind = custom_kind(*version.resource);
  return kind != nullptr && !kind->definition.webhook.is_null();
}

json::Value kind_of(const AdmissionRequest& request, const api::schema::Resource& resource) {
  const AdmissionRequest::Body& body = request.body;
  if (!body.kind.empty())
    return json::Value::object({{"group", body.group}, {"version", body.version}, {"kind", body.kind}});
  return json::Value::object(
      {{"group", resource.group}, {"version", resource.version}, {"kind", resource.kind}});
}

json::Value name_of(const api::schema::Resource& resource) {
  return json::Value::object(
      {{"group", resource.group}, {"version", resource.version}, {"resource", resource.plural}});
}

api::ApiResult<json::Value> checked_body(const AdmissionRequest::Body& body, json::Value wanted,
                                         FieldValidation validation) {
  const api::schema::Type* type = type_of_body(body);
  if (type == nullptr || wanted.get_string("kind") != body.kind)
    return api::bad_request("the object must stay a " + std::string(body.kind));
  std::vector<std::string> unknown;
  prune_unknown(*type, wanted, unknown);
  if (validation == FieldValidation::kStrict && !unknown.empty())
    return api::bad_request("strict decoding error: unknown field \"" + unknown.front() + "\"");
  Causes wrong;
  check_schema(*type, wanted, wrong);
  if (!wrong.empty()) return api::bad_request(wrong.front().message);
  return wanted;
}

// An object from a webhook passes the same checks as one from a client.
api::ApiResult<json::Value> checked(const AdmissionRequest& request, const CatalogueEntry& version,
                                    const json::Value& wanted, FieldValidation validation) {
  const std::string text = json::write(wanted);
  if (text.size() > kMostObjectBytes) return api::request_too_large("the object has more than 3 MiB");
  if (!request.body.kind.empty()) return checked_body(request.body, wanted, validation);
  const api::schema::Resource& resource = *version.resource;
  COX_ASSIGN_OR_RETURN(json::Value object, decode_object(resource, text, BodyType::kJson, validation, nullptr,
                                                         kMaxDefaultBytesWithStatus, Nulls::kKept));
  if (json::Value& metadata = object["metadata"]; !metadata.is_object()) metadata = json::Value::object();
  apply_defaults(resource, *version.strategy, object);
  add_zero_structs(*resource.type, object);
  return object;
}

// Moves managedFields from a plugin's result into the request. Returns whether they have changed.
bool take_managers(AdmissionRequest& request, json::Value& metadata) {
  const json::Value* given = metadata.find("managedFields");
  std::optional<std::string> list = given == nullptr ? std::string() : api::apply::managed_fields_of(*given);
  metadata.erase("managedFields");
  if (!list) request.has_damaged_managers = true;
  if (!list || *list == request.managers) return false;
  request.managers = request.changed_managers.emplace(*std::move(list));
  return true;
}

}  // namespace

api::ApiResult<void> convert_objects(const AdmissionRequest& request, const CatalogueEntry& version) {
  if (!needs_conversion_webhook(request, version)) return {};
  if (request.old != nullptr && !request.converted_old.contains(&version)) {
    COX_ASSIGN_OR_RETURN(json::Value old, request.convert(version, *request.old));
    request.converted_old.emplace(&version, std::move(old));
  }
  if (request.object != nullptr && !request.converted.contains(&version)) {
    COX_ASSIGN_OR_RETURN(json::Value object, request.convert(version, object_as(request, *request.entry)));
    request.converted.emplace(&version, std::move(object));
  }
  return {};
}

json::Value object_as(const AdmissionRequest& request, const CatalogueEntry& version) {
  if (request.object == nullptr) return nullptr;
  json::Value object = needs_conversion_webhook(request, version)
                           ? request.converted.at(&version)
                           : convert(request, *request.object, *request.entry, version);
  json::Value* metadata = object.find("metadata");
  if (!request.is_new || metadata == nullptr) return object;
  for (const char* member : {"uid", "creationTimestamp", "generation"}) metadata->erase(member);
  if (metadata->get_string("name") == request.generated_name) metadata->erase("name");
  return object;
}

json::Value old_object_as(const AdmissionRequest& request, const CatalogueEntry& version) {
  if (request.old == nullptr) return nullptr;
  if (needs_conversion_webhook(request, version)) return request.converted_old.at(&version);
  return convert(request, *request.old, *request.entry, version);
}

json::Value with_managers(json::Value object, std::string_view managers) {
  if (!managers.empty() && object.is_object()) set_managed_fields(managers, object);
  return object;
}

json::Value describe_request(const AdmissionRequest& request, const CatalogueEntry& version) {
  json::Value out = json::Value::object();
  out.set("kind", kind_of(request, *version.resource));
  out.set("resource", name_of(*version.resource));
  out.set("requestKind", kind_of(request, *request.entry->resource));
  const bool is_alias = &version == request.alias;
  out.set("requestResource", name_of(*(is_alias ? version : *request.entry).resource));
  if (!request.subresource.empty() && !is_alias) {
    out.set("subResource", request.subresource);
    out.set("requestSubResource", request.subresource);
  }
  if (!request.name.empty()) out.set("name", request.name);
  if (!request.ns.empty()) out.set("namespace", request.ns);
  out.set("operation", request.operation);
  out.set("userInfo", user_document(request.shown_user ? request.shown_user() : *request.user));
  out.set("dryRun", request.dry_run);
  out.set("options", request.options ? request.options() : json::Value());
  return out;
}

api::ApiResult<void> change_object(AdmissionRequest& request, const CatalogueEntry& version,
                                   const json::Value& wanted, bool had_managers, FieldValidation validation) {
  api::ApiResult<json::Value> object = checked(request, version, wanted, validation);
  if (!object.ok()) return api::internal_error(object.error().message);
  const bool has_new_managers =
      had_managers && request.body.kind.empty() && take_managers(request, (*object)["metadata"]);
  if (!has_new_managers && *object == object_as(request, version)) return {};
  request.converted.clear();
  if (needs_conversion_webhook(request, version)) {
    COX_ASSIGN_OR_RETURN(const json::Value back, request.convert(*request.entry, *object));
    request.converted.emplace(&version, *std::move(object));  // saves a call for the next plugin
    object = checked(request, *request.entry, back, FieldValidation::kIgnore);
    if (!object.ok()) return api::internal_error(object.error().message);
    request.changed = *std::move(object);
  } else {
    request.changed = convert(request, *std::move(object), version, *request.entry);
  }
  request.object = &request.changed;
  ++request.changes;
  return {};
}

bool has_turn(const AdmissionRequest& request, const std::string& key, std::string_view reinvocation_policy) {
  if (!request.is_second_round) return true;
  const auto seen = request.seen.find(key);
  return reinvocation_policy == "IfNeeded" && seen != request.seen.end() && seen->second < request.changes;
}

void end_turn(AdmissionRequest& request, const std::string& key) { request.seen[key] = request.changes; }

const api::schema::Type* type_of_body(const AdmissionRequest::Body& body) {
  // The proxy options of Services and nodes have the same fields.
  if (body.kind.ends_with("ProxyOptions"))
    return api::schema::find_type("io.k8s.api.core.v1.PodProxyOptions");
  const std::string_view group = body.group.empty() ? "core" : body.group.substr(0, body.group.find('.'));
  return api::schema::find_type("io.k8s.api." + std::string(group) + "." + std::string(body.version) + "." +
                                std::string(body.kind));
}

}  // namespace coxswain::registry
