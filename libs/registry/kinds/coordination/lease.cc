// Leases.
#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {
namespace {

// Kubernetes drops these fields, because the feature gate CoordinatedLeaderElection is off.
void default_object(json::Value& object) {
  json::Value* spec = object.find("spec");
  if (spec == nullptr) return;
  for (const char* field : {"strategy", "preferredHolder"}) spec->erase(field);
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value* spec = object_at(object, "spec");
  if (spec == nullptr) return;
  const std::optional<std::int64_t> duration = int_at(*spec, "leaseDurationSeconds");
  if (duration && *duration <= 0)
    errors.invalid("spec.leaseDurationSeconds", static_cast<long>(*duration), "must be greater than 0");
  const std::optional<std::int64_t> transitions = int_at(*spec, "leaseTransitions");
  if (transitions && *transitions < 0) {
    errors.invalid("spec.leaseTransitions", static_cast<long>(*transitions),
                   "must be greater than or equal to 0");
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Holder") return object.get_string_path({"spec", "holderIdentity"});
  return nullptr;
}

}  // namespace

Kind coordination_lease() {
  return {"coordination.k8s.io",
          "Lease",
          {.allow_create_on_update = true,
           .allow_unconditional_update = false,
           .default_object = default_object,
           .validate_create = validate<rules>,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
