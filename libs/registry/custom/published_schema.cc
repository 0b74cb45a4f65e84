#include "libs/registry/custom/published_schema.h"

#include <utility>

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

using api::openapi::Dialect;

constexpr char kKeepsUnknown[] = "x-kubernetes-preserve-unknown-fields";

// Upstream's conformance tests look for the first words of these descriptions.
void add_object_members(json::Value& schema, Dialect dialect) {
  const auto text = [](const char* description) {
    return json::Value::object({{"description", description}, {"type", "string"}});
  };
  json::Value metadata = api::openapi::reference_to(custom::metadata_type().name, dialect);
  if (dialect == Dialect::kV3) metadata = json::Value::object({{"allOf", json::Value::array({metadata})}});
  metadata.set("description", "Standard object's metadata: its name, labels, owners and history.");
  json::Value& properties = schema["properties"];
  properties.set("apiVersion", text("APIVersion defines the group and version of this object's schema."));
  properties.set("kind", text("The kind of this object, in CamelCase."));
  properties.set("metadata", std::move(metadata));
}

// OpenAPI v2 has neither alternatives nor nulls, and its clients refuse fields that are not listed.
// Constraints that v2 cannot express are dropped, so that these clients accept all that the server accepts.
void loosen_for_v2(json::Value& schema) {
  for (const char* key : {"allOf", "oneOf", "anyOf", "not", "default"}) schema.erase(key);
  if (schema.get_bool("nullable") || schema.get_bool(kKeepsUnknown)) {
    const std::string type = schema.get_string("type");
    if (schema.get_bool("nullable") || type == "object" || type == "array") schema.erase("type");
    for (const char* key : {"nullable", "items", "properties"}) schema.erase(key);
  }
  json::Value* required = schema.find("required");
  if (required == nullptr || !required->is_array()) return;
  std::erase_if(required->as_array(), [&schema](const json::Value& name) {
    const json::Value* member =
        name.is_string() ? schema.find_path({"properties", name.as_string()}) : nullptr;
    if (member == nullptr) member = schema.find("additionalProperties");
    return member != nullptr && member->get_bool("nullable");
  });
  if (required->as_array().empty()) schema.erase("required");
}

void publish(json::Value& schema, Dialect dialect) {
  if (!schema.is_object()) return;
  for (const char* key : {"$ref", "$schema", "id"}) schema.erase(key);
  if (dialect == Dialect::kV2) loosen_for_v2(schema);
  if (json::Value* properties = schema.find("properties"); properties != nullptr && properties->is_object()) {
    for (json::Member& property : properties->as_object()) publish(property.second, dialect);
  }
  for (const char* key : {"items", "additionalProperties"}) {
    if (json::Value* child = schema.find(key)) publish(*child, dialect);
  }
  if (dialect == Dialect::kV3 && schema.get_bool("x-kubernetes-int-or-string") &&
      schema.find("anyOf") == nullptr && schema.find("allOf") == nullptr) {
    schema.set("anyOf", json::Value::array({json::Value::object({{"type", "integer"}}),
                                            json::Value::object({{"type", "string"}})}));
  }
  const bool is_open = dialect == Dialect::kV2 && schema.find("type") == nullptr;
  if (!schema.get_bool("x-kubernetes-embedded-resource") || is_open) return;
  add_object_members(schema, dialect);
  for (const char* key : {"kind", "apiVersion"}) {
    if (!json::has_string(json::list_at(schema, "required"), key)) schema["required"].push_back(key);
  }
}

json::Value written_schema(const CustomKind& kind) {
  api::ApiResult<json::Value> definition = decode_stored(*kind.definition.entry);
  json::Value* versions = definition.ok() ? definition->find_path({"spec", "versions"}) : nullptr;
  if (versions == nullptr) return nullptr;
  for (json::Value& version : versions->as_array()) {
    json::Value* schema = version.find_path({"schema", "openAPIV3Schema"});
    if (schema != nullptr && version.get_string("name") == kind.version) return std::move(*schema);
  }
  return nullptr;
}

json::Value schema_of(const api::schema::Resource& resource, Dialect dialect) {
  const CustomKind& kind = *custom_kind(resource);
  json::Value schema = written_schema(kind);
  if (schema.is_object() &&
      (dialect == Dialect::kV3 || !schema.get_bool("x-kubernetes-preserve-unknown-fields"))) {
    publish(schema, dialect);
    add_object_members(schema, dialect);
  } else {
    schema = json::Value::object({{"type", "object"}});
  }
  for (const std::string_view path : kind.field_selectors)
    schema["x-kubernetes-selectable-fields"].push_back(json::Value::object({{"fieldPath", path}}));
  schema.set("x-kubernetes-group-version-kind",
             json::Value::array({api::openapi::group_version_kind(kind.group, kind.version, kind.kind)}));
  return schema;
}

std::string_view fingerprint_of(const api::schema::Resource& resource) {
  const CustomKind* kind = custom_kind(resource);
  return kind == nullptr ? std::string_view() : kind->definition.fingerprint;
}

}  // namespace

const api::openapi::CustomSchemas& custom_schemas() {
  static const api::openapi::CustomSchemas schemas{fingerprint_of, schema_of};
  return schemas;
}

}  // namespace coxswain::registry
