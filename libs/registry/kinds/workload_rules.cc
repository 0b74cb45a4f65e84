#include "libs/registry/kinds/workload_rules.h"

#include "libs/common/base/strings.h"
#include "libs/registry/kinds/pod_template.h"

namespace coxswain::registry {
namespace {

// Returns the selector if it is present and valid.
std::optional<api::LabelSelector> validate_selector(const json::Value& spec, const WorkloadNames& names,
                                                    FieldErrors& errors) {
  const json::Value* selector = object_at(spec, "selector");
  if (selector == nullptr) {
    if (names.says_required) errors.required("spec.selector");
    return api::LabelSelector::nothing();
  }
  validate_label_selector(*selector, "spec.selector", errors);
  const json::Value* labels = object_at(*selector, "matchLabels");
  if ((labels == nullptr || labels->as_object().empty()) && list_at(*selector, "matchExpressions").empty())
    errors.invalid("spec.selector", *selector,
                   std::string("empty selector is invalid for ") + names.of_selector);
  Result<api::LabelSelector> parsed = api::LabelSelector::from_json(*selector);
  if (parsed.ok()) return std::move(*parsed);
  errors.invalid("spec.selector", *selector, "invalid label selector");
  return std::nullopt;
}

}  // namespace

void default_pods(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  if (json::Value& pod = object_in(spec, "template"); pod.is_object())
    default_pod_spec(object_in(pod, "spec"));
}

void default_workload(json::Value& object) {
  default_pods(object);
  json::Value& spec = object["spec"];
  if (spec.is_object() && spec.find("replicas") == nullptr) spec.set("replicas", 1);
}

void validate_template(const json::Value& spec, const WorkloadNames& names, FieldErrors& errors,
                       const ControllerFields& added) {
  const json::Value& pod = part_of(spec, "template");
  if (const auto selector = validate_selector(spec, names, errors)) validate_match(*selector, pod, errors);
  validate_lasting_pods(pod, names.of_template, errors, added);
}

void validate_match(const api::LabelSelector& selector, const json::Value& pod, FieldErrors& errors) {
  static const json::Value empty = json::Value::object();
  const json::Value* labels = pod.find_path({"metadata", "labels"});
  if (selector.matches(labels)) return;
  errors.invalid("spec.template.metadata.labels", labels == nullptr ? empty : *labels,
                 "`selector` does not match template `labels`");
}

void validate_lasting_pods(const json::Value& pod, const char* kind, FieldErrors& errors,
                           const ControllerFields& added) {
  const std::string path = "spec.template";
  validate_pod_template(pod, path, errors, added);
  const json::Value& pod_spec = spec_of(pod);
  const std::string restart = pod_spec.get_string("restartPolicy");
  if (restart != "Always") errors.not_supported(path + ".spec.restartPolicy", restart, {"Always"});
  if (pod_spec.find("activeDeadlineSeconds") != nullptr) {
    errors.forbidden(path + ".spec.activeDeadlineSeconds",
                     std::string("activeDeadlineSeconds in ") + kind + " is not Supported");
  }
}

void validate_counts(const json::Value& status, Members counts, Members parts, FieldErrors& errors) {
  for (const char* key : counts) errors.non_negative(std::string("status.") + key, status.get_int(key));
  const std::int64_t replicas = status.get_int("replicas");
  for (const char* key : parts) {
    const std::int64_t count = status.get_int(key);
    if (count > replicas)
      errors.invalid(std::string("status.") + key, count, "cannot be greater than status.replicas");
  }
}

void validate_collisions(const json::Value& old, const json::Value& status, FieldErrors& errors) {
  const std::int64_t collisions = status.get_int("collisionCount");
  if (collisions < number_in(old, "status", "collisionCount"))
    errors.invalid("status.collisionCount", collisions, "cannot be decremented");
}

void validate_workload_status(const Context&, const json::Value& old, const json::Value& object,
                              Causes& out) {
  FieldErrors errors(out);
  const json::Value* status = object_at(object, "status");
  if (status == nullptr) return;
  validate_counts(
      *status,
      {"observedGeneration", "replicas", "updatedReplicas", "fullyLabeledReplicas", "readyReplicas",
       "availableReplicas", "unavailableReplicas", "terminatingReplicas", "collisionCount"},
      {"updatedReplicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas"}, errors);
  const std::int64_t available = status->get_int("availableReplicas");
  if (available > status->get_int("readyReplicas"))
    errors.invalid("status.availableReplicas", available, "cannot be greater than readyReplicas");
  validate_collisions(old, *status, errors);
}

void warn_of_name(const Context& context, const json::Value& object) {
  if (context.warnings == nullptr) return;
  const api::NameErrors wrong = api::check_dns1123_label(object.get_string_path({"metadata", "name"}));
  if (wrong.empty()) return;
  context.warnings->push_back(
      "metadata.name: this is used in Pod names and hostnames, which can result in surprising behavior; a "
      "DNS label is recommended: [" +
      join(wrong, " ") + "]");
}

// Warns once, when the template is written: not at every later change of scale.
void warn_of_template(const Context& context, const json::Value* old, const json::Value& object) {
  const json::Value* before = old == nullptr ? nullptr : old->find_path({"spec", "template"});
  const json::Value* now = object.find_path({"spec", "template"});
  if (before != nullptr && now != nullptr && *before == *now) return;
  warn_of_pod(context, now, "spec.template.");
}

json::Value workload_cell(const json::Value& object, std::string_view column) {
  if (column == "Containers") return container_list(object.find_path({"spec", "template", "spec"}), "name");
  if (column == "Images") return container_list(object.find_path({"spec", "template", "spec"}), "image");
  if (column == "Selector") return selector_cell(object.find_path({"spec", "selector"}));
  return nullptr;
}

}  // namespace coxswain::registry
