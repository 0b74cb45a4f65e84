#include "libs/registry/kinds/autoscaling/scaler_versions.h"

#include <cctype>
#include <utility>

#include "libs/api/schema/schema.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

constexpr const char* kMetrics = kScalerSpecAnnotations[0];
constexpr const char* kBehavior = kScalerSpecAnnotations[1];
constexpr const char* kCurrentMetrics = kScalerStatusAnnotations[0];
constexpr const char* kConditions = kScalerStatusAnnotations[1];

// The names of a metric's field in both versions. `part` is the enclosing object in v2, or null if there is
// none. In a status, "target" is called "current".
struct Rename {
  const char* source;
  const char* v1;
  const char* part;
  const char* v2;
};
constexpr Rename kRenames[] = {
    {"object", "target", nullptr, "describedObject"},
    {"object", "metricName", "metric", "name"},
    {"object", "selector", "metric", "selector"},
    {"object", "targetValue", "target", "value"},
    {"object", "averageValue", "target", "averageValue"},
    {"pods", "metricName", "metric", "name"},
    {"pods", "selector", "metric", "selector"},
    {"pods", "targetAverageValue", "target", "averageValue"},
    {"resource", "name", nullptr, "name"},
    {"resource", "targetAverageUtilization", "target", "averageUtilization"},
    {"resource", "targetAverageValue", "target", "averageValue"},
    {"containerResource", "name", nullptr, "name"},
    {"containerResource", "container", nullptr, "container"},
    {"containerResource", "targetAverageUtilization", "target", "averageUtilization"},
    {"containerResource", "targetAverageValue", "target", "averageValue"},
    {"external", "metricName", "metric", "name"},
    {"external", "metricSelector", "metric", "selector"},
    {"external", "targetValue", "target", "value"},
    {"external", "targetAverageValue", "target", "averageValue"},
};

std::string in_status(const char* name) {
  const std::string text = name;
  return text.starts_with("target") && text != "target" ? "current" + text.substr(6) : text;
}

// Derives the type of the target from the fields that are set.
const char* target_type(std::string_view source, const json::Value& target) {
  if (target.find("averageUtilization") != nullptr) return "Utilization";
  if (source == "external") return target.find("value") != nullptr ? "Value" : "AverageValue";
  return source == "object" && target.find("averageValue") == nullptr ? "Value" : "AverageValue";
}

json::Value convert_metric(const json::Value& metric, bool to_v1, bool status) {
  json::Value out = json::Value::object({{"type", metric.get_string("type")}});
  const char* const target = status ? "current" : "target";
  for (const Rename& row : kRenames) {
    const json::Value* source = metric.find(row.source);
    if (source == nullptr || !source->is_object()) continue;
    json::Value& converted = object_in(out, row.source);
    const std::string v1 = status ? in_status(row.v1) : row.v1;
    const char* const part =
        row.part != nullptr && row.part == std::string_view("target") ? target : row.part;
    if (to_v1) {
      const json::Value* value = part == nullptr ? source->find(row.v2) : source->find_path({part, row.v2});
      if (value != nullptr) converted.set(v1, *value);
    } else if (const json::Value* value = source->find(v1); value != nullptr && !value->is_null()) {
      (part == nullptr ? converted : object_in(converted, part)).set(row.v2, *value);
    }
  }
  if (to_v1 || status) return out;
  for (json::Member& source : out.as_object()) {
    if (json::Value* wanted = source.second.find("target"); wanted != nullptr && wanted->is_object())
      wanted->set("type", target_type(source.first, *wanted));
  }
  return out;
}

// Changes the list in place, because users can make it very long. A metric without a type makes the object
// invalid, so the metrics after it are left out.
json::Value convert_metrics(json::Array metrics, bool to_v1, bool status) {
  std::erase_if(metrics, [](const json::Value& metric) { return !metric.is_object(); });
  for (std::size_t i = 0; i < metrics.size(); ++i) {
    metrics[i] = convert_metric(metrics[i], to_v1, status);
    if (metrics[i].get_string("type").empty()) metrics.resize(i + 1);
  }
  metrics.shrink_to_fit();
  return metrics;
}

// In the annotation, Kubernetes capitalizes the field names of `behavior`.
json::Value with_first_letters(json::Value value, int (*change)(int)) {
  if (value.is_array()) {
    for (json::Value& item : value.as_array()) item = with_first_letters(std::move(item), change);
    return value;
  }
  if (!value.is_object()) return value;
  json::Value out = json::Value::object();
  out.as_object().reserve(value.as_object().size());
  for (json::Member& member : value.as_object()) {
    std::string name = std::move(member.first);
    if (!name.empty()) name[0] = static_cast<char>(change(static_cast<unsigned char>(name[0])));
    out.set(name, with_first_letters(std::move(member.second), change));
  }
  return out;
}

bool is_cpu_utilization(const json::Value& metric) {
  return metric.get_string("type") == "Resource" && metric.get_string_path({"resource", "name"}) == "cpu" &&
         metric.find_path({"resource", "target", "averageUtilization"}) != nullptr;
}

// Removes an annotation and returns its parsed value, or null if it is missing or invalid.
json::Value take_annotation(json::Value& object, const char* name) {
  json::Value* annotations = object.find_path({"metadata", "annotations"});
  if (annotations == nullptr || !annotations->is_object()) return {};
  const std::string text = annotations->get_string(name);
  annotations->erase(name);
  if (annotations->as_object().empty()) object["metadata"].erase("annotations");
  Result<json::Value> parsed = parse_json(text);
  return parsed.ok() ? std::move(*parsed) : json::Value();
}

void put_annotation(json::Value& object, const char* name, const json::Value& value) {
  json::Value& metadata = object_in(object, "metadata");
  object_in(metadata, "annotations").set(name, json::write(value));
}

// Sets a member that came from an annotation, if it has the types that the schema says.
void set_checked(json::Value& object, const char* part, const char* member, json::Value value) {
  if (value.is_null()) return;
  static const api::schema::Type* const type =
      api::schema::find_type("io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler");
  json::Value alone = json::Value::object();
  alone[part].set(member, std::move(value));
  std::vector<std::string> unknown;
  prune_unknown(*type, alone, unknown);
  Causes wrong;
  check_schema(*type, alone, wrong);
  if (wrong.empty()) object_in(object, part).set(member, std::move(*alone.find_path({part, member})));
}

json::Value cpu_metric(const char* part, const json::Value& utilization) {
  json::Value values = json::Value::object();
  if (part == std::string_view("target")) values.set("type", "Utilization");
  values.set("averageUtilization", utilization);
  json::Value resource = json::Value::object({{"name", "cpu"}});
  resource.set(part, std::move(values));
  return json::Value::object({{"type", "Resource"}, {"resource", resource}});
}

}  // namespace

json::Value scaler_v2_of(json::Value scaler) {
  scaler.set("apiVersion", "autoscaling/v2");
  json::Value metrics = take_annotation(scaler, kMetrics);
  if (metrics.is_array())
    set_checked(scaler, "spec", "metrics", convert_metrics(std::move(metrics.as_array()), false, false));
  metrics = nullptr;
  json::Value current = take_annotation(scaler, kCurrentMetrics);
  set_checked(scaler, "spec", "behavior", with_first_letters(take_annotation(scaler, kBehavior), ::tolower));
  if (json::Value& spec = object_in(scaler, "spec"); spec.is_object()) {
    const json::Value* found = spec.find("targetCPUUtilizationPercentage");
    const json::Value utilization = found == nullptr ? json::Value() : *found;
    spec.erase("targetCPUUtilizationPercentage");
    json::Value& all = spec["metrics"];
    if (!utilization.is_null() || all.is_null() || all.as_array().empty())
      all.push_back(cpu_metric("target", utilization.is_null() ? json::Value(80) : utilization));
  }
  if (json::Value* status = scaler.find("status"); status != nullptr && status->is_object()) {
    if (status->get_int("currentReplicas") == 0) status->erase("currentReplicas");
    if (const json::Value* found = status->find("currentCPUUtilizationPercentage")) {
      const json::Value utilization = *found;
      status->erase("currentCPUUtilizationPercentage");
      status->set("currentMetrics", json::Value::array({cpu_metric("current", utilization)}));
    }
  }
  if (current.is_array())
    set_checked(scaler, "status", "currentMetrics",
                convert_metrics(std::move(current.as_array()), false, true));
  set_checked(scaler, "status", "conditions", take_annotation(scaler, kConditions));
  return scaler;
}

json::Value scaler_v1_of(json::Value scaler) {
  scaler.set("apiVersion", "autoscaling/v1");
  // In autoscaling/v2, these are ordinary annotations. They are dropped, because the conversion back to v2
  // would turn them into fields.
  for (const char* name : {kMetrics, kBehavior, kCurrentMetrics, kConditions}) take_annotation(scaler, name);
  if (json::Value* spec = scaler.find("spec"); spec != nullptr && spec->is_object()) {
    json::Array others;
    for (const json::Value& metric : json::Array(list_at(*spec, "metrics"))) {
      if (!is_cpu_utilization(metric))
        others.push_back(metric);
      else if (spec->find("targetCPUUtilizationPercentage") == nullptr)
        spec->set("targetCPUUtilizationPercentage",
                  *metric.find_path({"resource", "target", "averageUtilization"}));
    }
    const json::Value* found = object_at(*spec, "behavior");
    const json::Value behavior = found == nullptr ? json::Value() : *found;
    spec->erase("metrics");
    spec->erase("behavior");
    if (!others.empty()) put_annotation(scaler, kMetrics, convert_metrics(std::move(others), true, false));
    if (!behavior.is_null()) put_annotation(scaler, kBehavior, with_first_letters(behavior, ::toupper));
  }
  if (json::Value* status = scaler.find("status"); status != nullptr && status->is_object()) {
    const json::Array metrics = list_at(*status, "currentMetrics");
    const json::Array conditions = list_at(*status, "conditions");
    for (const json::Value& metric : metrics) {
      const json::Value* used = metric.find_path({"resource", "current", "averageUtilization"});
      if (used != nullptr && metric.get_string_path({"resource", "name"}) == "cpu")
        status->set("currentCPUUtilizationPercentage", *used);
    }
    // Only autoscaling/v2 may leave out a zero. The Python client refuses a list in which one is missing.
    if (status->find("currentReplicas") == nullptr) status->set("currentReplicas", 0);
    status->erase("currentMetrics");
    status->erase("conditions");
    if (!metrics.empty()) put_annotation(scaler, kCurrentMetrics, convert_metrics(metrics, true, true));
    if (!conditions.empty()) put_annotation(scaler, kConditions, json::Value(conditions));
  }
  return scaler;
}

}  // namespace coxswain::registry
