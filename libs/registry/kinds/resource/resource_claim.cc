// ResourceClaims.
#include "libs/registry/kinds/resource/claim_status_rules.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (spec.is_object()) default_claim(spec);
}

void rules(const json::Value& object, FieldErrors& errors) {
  validate_claim(spec_of(object), "spec", errors);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors(out).immutable("spec", old.find("spec"), object.find("spec"));
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "State") return nullptr;
  const bool deleted = object.find_path({"metadata", "deletionTimestamp"}) != nullptr;
  const json::Value* status = object_at(object, "status");
  if (status == nullptr || object_at(*status, "allocation") == nullptr)
    return deleted ? "deleted" : "pending";
  return std::string(deleted ? "deleted," : "") + "allocated" +
         (list_at(*status, "reservedFor").empty() ? "" : ",reserved");
}

}  // namespace

Kind resource_resource_claim() {
  return {"resource.k8s.io",
          "ResourceClaim",
          {.status_keeps_metadata = true,
           .missing_effect = "no device is allocated",
           .default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .prepare_status_update = prepare_claim_status,
           .validate_status_update = validate_claim_status,
           .table_cell = table_cell},
          {{"io.k8s.api.resource.v1.ExactDeviceRequest", 2}, {"io.k8s.api.resource.v1.DeviceSubRequest", 2}}};
}

}  // namespace coxswain::registry
