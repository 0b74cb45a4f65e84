// ReplicationControllers: the predecessor of ReplicaSets. Their selector is a map of labels.
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

bool empty(const json::Value* labels) {
  return labels == nullptr || !labels->is_object() || labels->as_object().empty();
}

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  if (spec.find("replicas") == nullptr) spec.set("replicas", 1);
  json::Value* pod = spec.find("template");
  if (pod == nullptr || !pod->is_object()) return;
  default_pod_spec(object_in(*pod, "spec"));
  const json::Value* found = pod->find_path({"metadata", "labels"});
  if (empty(found)) return;
  const json::Value labels = *found;
  if (empty(spec.find("selector"))) spec.set("selector", labels);
  if (json::Value& metadata = object_in(object, "metadata");
      metadata.is_object() && empty(metadata.find("labels"))) {
    metadata.set("labels", labels);
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  errors.non_negative("spec.minReadySeconds", spec.get_int("minReadySeconds"));
  const json::Value* selector = spec.find("selector");
  if (empty(selector)) errors.required("spec.selector");
  errors.non_negative("spec.replicas", spec.get_int("replicas"));
  const json::Value* pod = object_at(spec, "template");
  if (pod == nullptr) return errors.required("spec.template");
  if (!empty(selector)) {
    const auto parsed = api::LabelSelector::from_json(json::Value::object({{"matchLabels", *selector}}));
    if (parsed.ok()) validate_match(*parsed, *pod, errors);
  }
  validate_lasting_pods(*pod, "ReplicationController", errors);
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  warn_of_template(context, &old, object);
  validate<rules>(context, object, out);
}

void validate_status(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Value* status = object_at(object, "status");
  if (status == nullptr) return;
  validate_counts(
      *status,
      {"replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration"},
      {"fullyLabeledReplicas", "readyReplicas", "availableReplicas"}, errors);
  const std::int64_t available = status->get_int("availableReplicas");
  if (available > status->get_int("readyReplicas"))
    errors.invalid("status.availableReplicas", available, "cannot be greater than readyReplicas");
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Desired") return number_in(object, "spec", "replicas");
  if (column == "Current") return number_in(object, "status", "replicas");
  if (column == "Ready") return number_in(object, "status", "readyReplicas");
  if (column == "Selector") return map_cell(object.find_path({"spec", "selector"}));
  return workload_cell(object, column);
}

}  // namespace

Kind core_replication_controller() {
  return {"",
          "ReplicationController",
          {.has_generation = true,
           .orphans_by_default = true,
           .default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate_new_workload<rules>,
           .validate_update = validate_update,
           .validate_status_update = validate_status,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
