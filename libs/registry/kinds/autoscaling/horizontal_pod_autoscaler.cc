// HorizontalPodAutoscalers of autoscaling/v2, as they are stored.
#include "libs/registry/kinds/autoscaling/scaler_cells.h"
#include "libs/registry/kinds/autoscaling/scaler_rules.h"
#include "libs/registry/kinds/autoscaling/scaler_versions.h"

namespace coxswain::registry {
namespace {

json::Value policy(const char* type, int value) {
  return json::Value::object({{"type", type}, {"value", value}, {"periodSeconds", 15}});
}

// Fills in the missing rules of one scaling direction in `behavior`.
void default_rules(json::Value& behavior, const char* direction) {
  json::Value& rules = object_in(behavior, direction);
  if (!rules.is_object()) return;
  const bool up = direction == std::string_view("scaleUp");
  if (up && rules.find("stabilizationWindowSeconds") == nullptr) rules.set("stabilizationWindowSeconds", 0);
  if (rules.find("selectPolicy") == nullptr) rules.set("selectPolicy", "Max");
  if (rules.find("policies") != nullptr) return;
  rules.set("policies", up ? json::Value::array({policy("Pods", 4), policy("Percent", 100)})
                           : json::Value::array({policy("Percent", 100)}));
}

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  if (spec.find("minReplicas") == nullptr) spec.set("minReplicas", 1);
  if (list_at(spec, "metrics").empty()) {
    const json::Value target = json::Value::object({{"type", "Utilization"}, {"averageUtilization", 80}});
    const json::Value resource = json::Value::object({{"name", "cpu"}, {"target", target}});
    spec.set("metrics",
             json::Value::array({json::Value::object({{"type", "Resource"}, {"resource", resource}})}));
  }
  json::Value* behavior = spec.find("behavior");
  if (behavior == nullptr || !behavior->is_object()) return;
  default_rules(*behavior, "scaleUp");
  default_rules(*behavior, "scaleDown");
}

void rules(const json::Value& object, FieldErrors& errors) { validate_scaler(nullptr, object, errors); }

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_scaler(&old, object, errors);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  return scaler_cell(object, column);
}

}  // namespace

Kind autoscaling_horizontal_pod_autoscaler() {
  return {"autoscaling",
          "HorizontalPodAutoscaler",
          {.default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .validate_status_update = validate_scaler_status,
           .table_cell = table_cell,
           .renamed_fields = kScalerV2Renames},
          {},
          "v2"};
}

}  // namespace coxswain::registry
