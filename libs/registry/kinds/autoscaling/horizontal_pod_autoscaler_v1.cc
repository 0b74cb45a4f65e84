// HorizontalPodAutoscalers of autoscaling/v1, which are stored in the form of autoscaling/v2.
#include "libs/registry/kinds/autoscaling/scaler_cells.h"
#include "libs/registry/kinds/autoscaling/scaler_rules.h"
#include "libs/registry/kinds/autoscaling/scaler_versions.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (spec.is_object() && spec.find("minReplicas") == nullptr) spec.set("minReplicas", 1);
}

// Restores the stored annotations that represent fields which the request may not change.
template <std::size_t kNames>
void keep(const char* const (&names)[kNames], const json::Value* old, json::Value& object) {
  const json::Value* before = old == nullptr ? nullptr : old->find_path({"metadata", "annotations"});
  json::Value& metadata = object_in(object, "metadata");
  if (!metadata.is_object()) return;
  for (const char* name : names) {
    const json::Value* value = before == nullptr ? nullptr : before->find(name);
    if (value != nullptr)
      object_in(metadata, "annotations").set(name, *value);
    else if (json::Value* annotations = metadata.find("annotations"))
      annotations->erase(name);
  }
}

void prepare_create(const Context& context, json::Value& object) {
  clear_status(context, object);
  keep(kScalerStatusAnnotations, nullptr, object);
}

void prepare_update(const Context&, const json::Value& old, json::Value& object) {
  keep(kScalerStatusAnnotations, &old, object);
}

void prepare_status_update(const Context&, const json::Value& old, json::Value& object) {
  keep(kScalerSpecAnnotations, &old, object);
}

// Validation and its error messages use the fields of autoscaling/v2, as in Kubernetes.
void rules(const json::Value& object, FieldErrors& errors) {
  validate_scaler(nullptr, scaler_v2_of(object), errors);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_scaler(&old, scaler_v2_of(object), errors);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  // Only the column Targets needs the conversion to v2.
  return scaler_cell(column == "Targets" ? scaler_v2_of(object) : object, column);
}

}  // namespace

Kind autoscaling_horizontal_pod_autoscaler_v1() {
  return {"autoscaling",
          "HorizontalPodAutoscaler",
          {.default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate<rules>,
           .prepare_update = prepare_update,
           .validate_update = validate_update,
           .prepare_status_update = prepare_status_update,
           .validate_status_update = validate_scaler_status,
           .table_cell = table_cell,
           .to_storage = scaler_v2_of,
           .from_storage = scaler_v1_of,
           .renamed_fields = kScalerV1Renames},
          {},
          "v1"};
}

}  // namespace coxswain::registry
