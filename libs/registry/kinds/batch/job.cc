// Jobs. The server generates the selector, unless the user sets `manualSelector`.
#include <algorithm>

#include "libs/api/meta/human_duration.h"
#include "libs/common/base/clock.h"
#include "libs/registry/kinds/batch/job_rules.h"
#include "libs/registry/kinds/batch/job_status_rules.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

constexpr const char* kUidLabel = "batch.kubernetes.io/controller-uid";
constexpr const char* kNameLabel = "batch.kubernetes.io/job-name";
constexpr const char* kOldUidLabel = "controller-uid";
constexpr const char* kOldNameLabel = "job-name";

const json::Value* pod_labels(const json::Value& object) {
  return object.find_path({"spec", "template", "metadata", "labels"});
}

bool has_labels(const json::Value& object) {
  const json::Value* labels = object.find_path({"metadata", "labels"});
  return labels != nullptr && labels->is_object() && !labels->as_object().empty();
}

// A Job without labels gets the labels of its pod template.
void take_labels(json::Value& object) {
  const json::Value* found = pod_labels(object);
  if (found == nullptr) return;
  json::Value labels = *found;
  if (json::Value& metadata = object_in(object, "metadata"); metadata.is_object())
    metadata.set("labels", std::move(labels));
}

void default_object(json::Value& object) {
  default_job_pods(object);
  json::Value& spec = object["spec"];
  if (!spec.is_object()) return;
  const auto missing = [&](const char* member) { return spec.find(member) == nullptr; };
  if (missing("completions") && missing("parallelism")) spec.set("completions", 1);
  if (missing("parallelism")) spec.set("parallelism", 1);
  if (missing("backoffLimit"))
    spec.set("backoffLimit", missing("backoffLimitPerIndex") ? json::Value(6) : json::Value(INT32_MAX));
  if (missing("completionMode")) spec.set("completionMode", "NonIndexed");
  if (missing("suspend")) spec.set("suspend", false);
  if (missing("podReplacementPolicy"))
    spec.set("podReplacementPolicy", missing("podFailurePolicy") ? "TerminatingOrFailed" : "Failed");
  if (missing("manualSelector")) spec.set("manualSelector", false);
  if (!has_labels(object)) take_labels(object);
}

// The request may lack the template, so default_object() could not take its labels.
void prepare_status_update(const Context&, const json::Value&, json::Value& object) {
  if (!has_labels(object)) take_labels(object);
}

void add_label(json::Value& labels, const char* key, const std::string& value) {
  if (labels.is_object() && labels.find(key) == nullptr) labels.set(key, value);
}

// The uid is unique, so no other pods have these labels. Validation rejects other values that a user has set.
void make_selector(json::Value& object) {
  const std::string name = object.get_string_path({"metadata", "name"});
  const std::string uid = object.get_string_path({"metadata", "uid"});
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  json::Value& metadata = object_in(object_in(spec, "template"), "metadata");
  json::Value& labels = object_in(metadata, "labels");
  add_label(labels, kOldNameLabel, name);
  add_label(labels, kNameLabel, name);
  add_label(labels, kOldUidLabel, uid);
  add_label(labels, kUidLabel, uid);
  add_label(object_in(object_in(spec, "selector"), "matchLabels"), kUidLabel, uid);
}

void prepare_create(const Context& context, json::Value& object) {
  const json::Value* spec = object.find("spec");
  if (spec == nullptr || !spec->get_bool("manualSelector")) {
    const json::Value* labels = pod_labels(object);
    const bool same =
        !has_labels(object) || (labels != nullptr && *labels == *object.find_path({"metadata", "labels"}));
    make_selector(object);
    if (same) take_labels(object);
  }
  clear_status(context, object);
}

// --- rules -----------------------------------------------------------------------------------------

void require_label(const json::Value* labels, const char* key, const std::string& wanted,
                   FieldErrors& errors) {
  const std::string path = keyed("spec.template.metadata.labels", key);
  const json::Value* found = labels == nullptr ? nullptr : labels->find(key);
  if (found == nullptr)
    errors.required(path, "must be '" + wanted + "'");
  else if (!(*found == json::Value(wanted)))
    errors.invalid(path, *labels, "must be '" + wanted + "'");
}

void validate_made_selector(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  const json::Value* selector = object_at(spec, "selector");
  if (spec.get_bool("manualSelector") || selector == nullptr) return;
  const std::string name = object.get_string_path({"metadata", "name"});
  const std::string uid = object.get_string_path({"metadata", "uid"});
  if (uid.empty()) errors.required("metadata.uid");
  const json::Value* labels = spec.find_path({"template", "metadata", "labels"});
  require_label(labels, kOldUidLabel, uid, errors);
  require_label(labels, kOldNameLabel, name, errors);
  require_label(labels, kUidLabel, uid, errors);
  require_label(labels, kNameLabel, name, errors);
  const api::Labels made{{kOldUidLabel, uid}, {kOldNameLabel, name}, {kUidLabel, uid}, {kNameLabel, name}};
  const auto parsed = api::LabelSelector::from_json(*selector);
  if (parsed.ok() && !parsed->matches(made))
    errors.invalid("spec.selector", *selector, "`selector` not auto-generated");
}

void validate_selector(const json::Value& spec, FieldErrors& errors) {
  const json::Value* selector = object_at(spec, "selector");
  if (selector == nullptr)
    errors.required("spec.selector");
  else
    validate_label_selector(*selector, "spec.selector", errors);
  const auto parsed = selector == nullptr ? Result<api::LabelSelector>(api::LabelSelector::nothing())
                                          : api::LabelSelector::from_json(*selector);
  if (parsed.ok()) validate_match(*parsed, part_of(spec, "template"), errors);
}

// The host name of an Indexed Job's pod is the Job's name plus the pod's index.
void validate_host_names(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  const std::int64_t completions = spec.get_int("completions");
  if (spec.get_string("completionMode") != "Indexed" || completions <= 0) return;
  const std::string name = object.get_string_path({"metadata", "name"});
  const std::string last = name + "-" + std::to_string(completions - 1);
  if (!api::check_dns1123_label(last).empty())
    errors.invalid("metadata.name", name, "will not able to create pod with invalid DNS label: " + last);
}

void rules(const json::Value& object, FieldErrors& errors) {
  validate_made_selector(object, errors);
  validate_job_spec(spec_of(object), "spec", errors);
  validate_selector(spec_of(object), errors);
  validate_host_names(object, errors);
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  warn_of_name(context, object);
  warn_of_job_spec(context, nullptr, spec_of(object), "spec");
  validate<rules>(context, object, out);
}

// --- updates ---------------------------------------------------------------------------------------

// A suspended Job without pods may still change the scheduling constraints and resources of its template.
bool is_idle(const json::Value& job) {
  const json::Value* status = job.find("status");
  const bool started = status != nullptr && !status->get_string("startTime").empty();
  return spec_of(job).get_bool("suspend") && (!started || has_job_condition(job, "Suspended")) &&
         (status == nullptr || status->get_int("active") == 0);
}

bool same_but_for_placement_and_resources(const json::Value& before, const json::Value& now) {
  const auto same_containers = [&](const char* list) {
    return std::ranges::equal(
        list_at(before, list), list_at(now, list),
        [](const json::Value& a, const json::Value& b) { return same_but_for(a, b, {"resources"}); });
  };
  return same_but_for(before, now,
                      {"affinity", "nodeSelector", "tolerations", "schedulingGates", "containers",
                       "initContainers"}) &&
         same_but_for(part_of(before, "affinity"), part_of(now, "affinity"), {"nodeAffinity"}) &&
         same_containers("containers") && same_containers("initContainers");
}

void validate_pod_change(const json::Value& old, const json::Value& object, FieldErrors& errors) {
  const json::Value* pod = object_at(spec_of(object), "template");
  const json::Value* old_pod = object_at(spec_of(old), "template");
  if (pod == nullptr || old_pod == nullptr || *pod == *old_pod) return;
  if (!is_idle(old)) return errors.immutable("spec.template", old_pod, pod);
  if (!same_but_for_placement_and_resources(spec_of(*old_pod), spec_of(*pod)))
    errors.invalid("spec.template.spec", spec_of(*pod), "field is immutable");
}

void validate_completions(const json::Value& before, const json::Value& now, FieldErrors& errors) {
  const json::Value* completions = now.find("completions");
  if (now.get_string("completionMode") != "Indexed")
    return errors.immutable("spec.completions", before.find("completions"), completions);
  if (completions == nullptr || before.get_int("completions", -1) == completions->as_int()) return;
  if (completions->as_int() != now.get_int("parallelism"))
    errors.invalid("spec.completions", *completions, "can only be modified in tandem with spec.parallelism");
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  const json::Value& before = spec_of(old);
  const json::Value& now = spec_of(object);
  warn_of_job_spec(context, &before, now, "spec");
  FieldErrors errors(out);
  rules(object, errors);
  validate_completions(before, now, errors);
  errors.immutable("spec.selector", before.find("selector"), now.find("selector"));
  validate_pod_change(old, object, errors);
  for (const char* member :
       {"completionMode", "podFailurePolicy", "backoffLimitPerIndex", "managedBy", "successPolicy"}) {
    errors.immutable(std::string("spec.") + member, before.find(member), now.find(member));
  }
}

// --- table -----------------------------------------------------------------------------------------

std::string status_cell(const json::Value& object) {
  if (has_job_condition(object, "Complete")) return "Complete";
  if (has_job_condition(object, "Failed")) return "Failed";
  if (object.find_path({"metadata", "deletionTimestamp"}) != nullptr) return "Terminating";
  for (const char* type : {"Suspended", "FailureTarget", "SuccessCriteriaMet"}) {
    if (has_job_condition(object, type)) return type;
  }
  return "Running";
}

std::string completions_cell(const json::Value& object) {
  const std::string succeeded = std::to_string(number_in(object, "status", "succeeded"));
  if (const auto completions = int_at(spec_of(object), "completions"))
    return succeeded + "/" + std::to_string(*completions);
  const std::int64_t parallelism = number_in(object, "spec", "parallelism");
  return succeeded + "/1" + (parallelism > 1 ? " of " + std::to_string(parallelism) : "");
}

std::string duration_cell(const json::Value& object, std::int64_t now_unix_ms) {
  const auto time_of = [&](const char* member) -> std::optional<std::int64_t> {
    std::int64_t unix_ms = 0;
    const std::string text = object.get_string_path({"status", member});
    return parse_rfc3339(text, &unix_ms) ? std::optional(unix_ms) : std::nullopt;
  };
  const std::optional<std::int64_t> start = time_of("startTime");
  return start ? api::human_duration(time_of("completionTime").value_or(now_unix_ms) - *start) : "";
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t now_unix_ms) {
  if (column == "Status") return status_cell(object);
  if (column == "Completions") return completions_cell(object);
  if (column == "Duration") return duration_cell(object, now_unix_ms);
  return workload_cell(object, column);
}

void fields(const json::Value& object, FieldValues& out) {
  out.emplace_back("status.successful", std::to_string(number_in(object, "status", "succeeded")));
}

}  // namespace

Kind batch_job() {
  return {"batch",
          "Job",
          {.has_generation = true,
           .orphans_by_default = true,
           .orphan_warning =
               "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background "
               "to remove them or set propagationPolicy=Orphan to suppress this warning",
           .default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .prepare_status_update = prepare_status_update,
           .validate_status_update = validate_job_status,
           .selectable_fields = fields,
           .table_cell = table_cell},
          {{"io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern", 1}}};
}

}  // namespace coxswain::registry
