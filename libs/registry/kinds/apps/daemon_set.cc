// DaemonSets.
#include "libs/common/base/strings.h"
#include "libs/registry/documents/zero_structs.h"
#include "libs/registry/kinds/int_or_percent_rules.h"
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

// Counts the changes of the template. Older clients read it.
constexpr std::string_view kTemplateGeneration = "deprecated.daemonset.template.generation";

void default_object(json::Value& object) {
  default_pods(object);
  json::Value& spec = object["spec"];
  if (!spec.is_object()) return;
  if (spec.find("revisionHistoryLimit") == nullptr) spec.set("revisionHistoryLimit", 10);
  json::Value& strategy = object_in(spec, "updateStrategy");
  if (!strategy.is_object()) return;
  if (strategy.get_string("type").empty()) strategy.set("type", "RollingUpdate");
  if (strategy.get_string("type") != "RollingUpdate") return;
  json::Value& rolling = object_in(strategy, "rollingUpdate");
  if (!rolling.is_object()) return;
  if (rolling.find("maxUnavailable") == nullptr) rolling.set("maxUnavailable", 1);
  if (rolling.find("maxSurge") == nullptr) rolling.set("maxSurge", 0);
}

std::int64_t template_generation(const json::Value& object) {
  const json::Value* annotations = object.find_path({"metadata", "annotations"});
  const std::string text =
      annotations == nullptr ? std::string() : annotations->get_string(kTemplateGeneration);
  return std::max<std::int64_t>(1, parse_int64(text).value_or(1));
}

void set_template_generation(json::Value& object, std::int64_t generation) {
  json::Value& metadata = object_in(object, "metadata");
  if (!metadata.is_object()) return;
  if (json::Value& annotations = object_in(metadata, "annotations"); annotations.is_object())
    annotations.set(kTemplateGeneration, std::to_string(generation));
}

void prepare_create(const Context& context, json::Value& object) {
  clear_status(context, object);
  set_template_generation(object, template_generation(object));
}

void prepare_update(const Context&, const json::Value& old, json::Value& object) {
  // The stored template has its zero values, and the new one gets them later.
  static const api::schema::Type& type = *api::schema::find_type("io.k8s.api.core.v1.PodTemplateSpec");
  const bool same =
      same_but_for_zero_values(type, part_of(spec_of(old), "template"), part_of(spec_of(object), "template"),
                               [](const auto&, const auto&) { return false; });
  set_template_generation(object, template_generation(old) + (same ? 0 : 1));
}

void prepare_status_update(const Context&, const json::Value& old, json::Value& object) {
  set_template_generation(object, template_generation(old));
}

void validate_rolling(const json::Value& rolling, const std::string& path, FieldErrors& errors) {
  const json::Value* unavailable = rolling.find("maxUnavailable");
  const json::Value* surge = rolling.find("maxSurge");
  validate_int_or_percent(unavailable, path + ".maxUnavailable", errors);
  validate_int_or_percent(surge, path + ".maxSurge", errors);
  validate_at_most_all(unavailable, path + ".maxUnavailable", errors);
  validate_at_most_all(surge, path + ".maxSurge", errors);
  const bool has_surge = int_or_percent(surge) != 0;
  if (int_or_percent(unavailable) == 0) {
    if (!has_surge) errors.required(path + ".maxUnavailable", "cannot be 0 when maxSurge is 0");
  } else if (has_surge) {
    errors.invalid(path + ".maxSurge", *surge, "may not be set when maxUnavailable is non-zero");
  }
}

void validate_strategy(const json::Value& spec, FieldErrors& errors) {
  const json::Value& strategy = part_of(spec, "updateStrategy");
  const std::string type = strategy.get_string("type");
  if (type == "OnDelete") return;
  if (type != "RollingUpdate")
    return errors.not_supported("spec.updateStrategy", strategy, {"RollingUpdate", "OnDelete"});
  const json::Value* rolling = object_at(strategy, "rollingUpdate");
  if (rolling == nullptr)
    errors.required("spec.updateStrategy.rollingUpdate");
  else
    validate_rolling(*rolling, "spec.updateStrategy.rollingUpdate", errors);
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  validate_template(spec, {"daemonset", "DaemonSet", false}, errors);
  errors.non_negative("spec.minReadySeconds", spec.get_int("minReadySeconds"));
  validate_strategy(spec, errors);
  errors.non_negative("spec.revisionHistoryLimit", spec.get_int("revisionHistoryLimit"));
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  warn_of_template(context, nullptr, object);
  validate<rules>(context, object, out);
}

void validate_status(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Value* status = object_at(object, "status");
  if (status == nullptr) return;
  validate_counts(*status,
                  {"currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady",
                   "observedGeneration", "updatedNumberScheduled", "numberAvailable", "numberUnavailable",
                   "collisionCount"},
                  {}, errors);
  validate_collisions(old, *status, errors);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  struct Count {
    std::string_view column;
    const char* member;
  };
  constexpr Count kCounts[] = {{"Desired", "desiredNumberScheduled"},
                               {"Current", "currentNumberScheduled"},
                               {"Ready", "numberReady"},
                               {"Up-to-date", "updatedNumberScheduled"},
                               {"Available", "numberAvailable"}};
  for (const Count& count : kCounts) {
    if (column == count.column) return number_in(object, "status", count.member);
  }
  if (column == "Node Selector")
    return map_cell(object.find_path({"spec", "template", "spec", "nodeSelector"}));
  return workload_cell(object, column);
}

}  // namespace

Kind apps_daemon_set() {
  return {"apps",
          "DaemonSet",
          {.has_generation = true,
           .default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate_create,
           .prepare_update = prepare_update,
           .validate_update = validate_workload_update<rules>,
           .prepare_status_update = prepare_status_update,
           .validate_status_update = validate_status,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
