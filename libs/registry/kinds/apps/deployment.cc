// Deployments.
#include "libs/registry/kinds/int_or_percent_rules.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  default_workload(object);
  json::Value& spec = object["spec"];
  if (!spec.is_object()) return;
  if (spec.find("revisionHistoryLimit") == nullptr) spec.set("revisionHistoryLimit", 10);
  if (spec.find("progressDeadlineSeconds") == nullptr) spec.set("progressDeadlineSeconds", 600);
  json::Value& strategy = spec["strategy"];
  if (strategy.is_null()) strategy = json::Value::object();
  if (!strategy.is_object()) return;
  if (strategy.get_string("type").empty()) strategy.set("type", "RollingUpdate");
  if (strategy.get_string("type") != "RollingUpdate") return;
  json::Value& rolling = strategy["rollingUpdate"];
  if (rolling.is_null()) rolling = json::Value::object();
  if (!rolling.is_object()) return;
  if (rolling.find("maxUnavailable") == nullptr) rolling.set("maxUnavailable", "25%");
  if (rolling.find("maxSurge") == nullptr) rolling.set("maxSurge", "25%");
}

void validate_rolling(const json::Value& rolling, const std::string& path, FieldErrors& errors) {
  const json::Value* unavailable = rolling.find("maxUnavailable");
  const json::Value* surge = rolling.find("maxSurge");
  validate_int_or_percent(unavailable, path + ".maxUnavailable", errors);
  validate_int_or_percent(surge, path + ".maxSurge", errors);
  const json::Value none;
  const json::Value& shown = unavailable == nullptr ? none : *unavailable;
  if (int_or_percent(unavailable) == 0 && int_or_percent(surge) == 0)
    errors.invalid(path + ".maxUnavailable", shown, "may not be 0 when `maxSurge` is 0");
  validate_at_most_all(unavailable, path + ".maxUnavailable", errors);
}

void validate_strategy(const json::Value& spec, FieldErrors& errors) {
  const std::string path = "spec.strategy";
  const json::Value& strategy = part_of(spec, "strategy");
  const std::string type = strategy.get_string("type");
  const json::Value* rolling = object_at(strategy, "rollingUpdate");
  if (type == "Recreate") {
    if (rolling != nullptr) {
      errors.forbidden(path + ".rollingUpdate", "may not be specified when strategy `type` is 'Recreate'");
    }
  } else if (type == "RollingUpdate") {
    if (rolling == nullptr)
      errors.required(path + ".rollingUpdate", "this should be defaulted and never be nil");
    else
      validate_rolling(*rolling, path + ".rollingUpdate", errors);
  } else {
    errors.not_supported(path, strategy, {"Recreate", "RollingUpdate"});
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  errors.non_negative("spec.replicas", spec.get_int("replicas"));
  validate_template(spec, {"deployment", "ReplicaSet"}, errors);
  validate_strategy(spec, errors);
  const std::int64_t ready = spec.get_int("minReadySeconds");
  errors.non_negative("spec.minReadySeconds", ready);
  errors.non_negative("spec.revisionHistoryLimit", spec.get_int("revisionHistoryLimit"));
  const std::optional<std::int64_t> deadline = int_at(spec, "progressDeadlineSeconds");
  if (!deadline) return;
  errors.non_negative("spec.progressDeadlineSeconds", *deadline);
  if (*deadline <= ready) {
    errors.invalid("spec.progressDeadlineSeconds", static_cast<long>(*deadline),
                   "must be greater than minReadySeconds");
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Ready") {
    return std::to_string(number_in(object, "status", "readyReplicas")) + "/" +
           std::to_string(number_in(object, "spec", "replicas"));
  }
  if (column == "Up-to-date") return number_in(object, "status", "updatedReplicas");
  if (column == "Available") return number_in(object, "status", "availableReplicas");
  return workload_cell(object, column);
}

// Unlike other kinds, a Deployment keeps its labels when its status is written.
void keep_labels(const Context&, const json::Value& old, json::Value& object) {
  if (const json::Value* labels = old.find_path({"metadata", "labels"}))
    object["metadata"].set("labels", *labels);
  else
    object["metadata"].erase("labels");
}

}  // namespace

Kind apps_deployment() {
  return {"apps",
          "Deployment",
          {.has_generation = true,
           .generation_of_metadata = "annotations",
           .default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate_new_workload<rules>,
           .validate_update = validate_workload_update<rules>,
           .prepare_status_update = keep_labels,
           .validate_status_update = validate_workload_status,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
