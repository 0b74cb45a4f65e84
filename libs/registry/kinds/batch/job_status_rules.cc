#include "libs/registry/kinds/batch/job_status_rules.h"

#include "libs/api/rules/job_indexes.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

const std::string kConditions = "status.conditions";

bool is_finished(const json::Value& job) {
  return has_job_condition(job, "Complete") || has_job_condition(job, "Failed");
}

struct Change {
  const json::Value& old_job;
  const json::Value& job;
  const json::Value& before = status_of(old_job);
  const json::Value& now = status_of(job);
  const json::Value& spec = spec_of(job);
  FieldErrors& errors;

  bool changes(const char* member) const {
    static const json::Value null;
    const json::Value* a = before.find(member);
    const json::Value* b = now.find(member);
    return !((a == nullptr ? null : *a) == (b == nullptr ? null : *b));
  }
  bool changes_condition(std::string_view type) const {
    return has_job_condition(old_job, type) != has_job_condition(job, type);
  }
  bool changes_end() const { return is_finished(old_job) != is_finished(job); }
  // Adds an error that quotes the field's value.
  void invalid(const char* member, const char* why) const {
    const json::Value* value = now.find(member);
    errors.invalid(std::string("status.") + member, value == nullptr ? json::Value() : *value, why);
  }
};

void check_uncounted(const Change& change) {
  const json::Value* pods = object_at(change.now, "uncountedTerminatedPods");
  if (pods == nullptr) return;
  TextSet seen;
  for (const char* list : {"succeeded", "failed"}) {
    std::size_t index = 0;
    for (const json::Value& uid : list_at(*pods, list)) {
      const std::string at = indexed(std::string("status.uncountedTerminatedPods.") + list, index++);
      if (uid.as_string().empty())
        change.errors.invalid(at, uid, "must not be empty");
      else if (!seen.insert(uid.as_string()).second)
        change.errors.duplicate(at, uid);
    }
  }
}

void check_completion(const Change& change) {
  const bool complete = has_job_condition(change.job, "Complete");
  const std::string completion = change.now.get_string("completionTime");
  const std::string start = change.now.get_string("startTime");
  const bool moved = change.changes_condition("Complete") || change.changes("completionTime");
  if (complete && has_job_condition(change.job, "Failed") &&
      (change.changes_condition("Complete") || change.changes_condition("Failed"))) {
    change.errors.invalid(kConditions, "cannot set Complete=True and Failed=true conditions");
  }
  if (complete && has_job_condition(change.job, "FailureTarget") &&
      (change.changes_condition("Complete") || change.changes_condition("FailureTarget"))) {
    change.errors.invalid(kConditions, "cannot set Complete=True and FailureTarget=true conditions");
  }
  if (moved && !completion.empty() && !complete)
    change.invalid("completionTime", "cannot set completionTime when there is no Complete=True condition");
  if (moved && completion.empty() && complete)
    change.errors.required("status.completionTime", "completionTime is required for Complete jobs");
  // Both times are in canonical form, so they can be compared as strings.
  if ((change.changes("startTime") || change.changes("completionTime")) && !start.empty() &&
      !completion.empty() && completion < start) {
    change.invalid("completionTime", "must be equal to or after `startTime`");
  }
}

void check_causes_of_end(const Change& change) {
  if ((change.changes_condition("Failed") || change.changes("failedIndexes")) &&
      has_job_condition(change.job, "Failed") && !has_job_condition(change.job, "FailureTarget")) {
    change.errors.invalid(kConditions,
                          "cannot set Failed=True condition without the FailureTarget=true condition");
  }
  if ((change.changes_condition("Complete") || change.changes_condition("SuccessCriteriaMet")) &&
      has_job_condition(change.job, "Complete") && !has_job_condition(change.job, "SuccessCriteriaMet")) {
    change.errors.invalid(kConditions,
                          "cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
  }
}

void check_finished(const Change& change) {
  if (!is_finished(change.job)) return;
  const json::Value* completions = change.spec.find("completions");
  const bool nothing_to_do =
      change.spec.get_bool("suspend") && completions != nullptr && *completions == json::Value(0);
  if ((change.changes_end() || change.changes("active")) && change.now.get_int("active") > 0)
    change.invalid("active", "active>0 is invalid for finished job");
  if ((change.changes_end() || change.changes("startTime")) && !nothing_to_do &&
      change.now.get_string("startTime").empty()) {
    change.errors.required("status.startTime", "startTime is required for finished job");
  }
  const json::Value* pods = object_at(change.now, "uncountedTerminatedPods");
  if ((change.changes_end() || change.changes("uncountedTerminatedPods")) && pods != nullptr &&
      !(list_at(*pods, "failed").empty() && list_at(*pods, "succeeded").empty())) {
    change.invalid("uncountedTerminatedPods", "must be empty for finished job");
  }
}

// Returns the field's index ranges, or nullopt if they cannot be parsed.
std::optional<std::vector<api::IndexRange>> check_indexes(const Change& change, const char* member,
                                                          bool checked) {
  const auto ranges =
      api::parse_job_indexes(change.now.get_string(member), change.spec.get_int("completions"));
  if (ranges.ok()) return *ranges;
  if (checked) {
    change.errors.invalid(std::string("status.") + member, change.now.get_string(member),
                          std::string("error parsing ") + member + ": " + ranges.error().message);
  }
  return std::nullopt;
}

void check_all_indexes(const Change& change) {
  const bool completed = change.changes("completedIndexes");
  const bool failed = change.changes("failedIndexes");
  const bool per_index = change.spec.find("backoffLimitPerIndex") != nullptr;
  const bool has_failed = change.now.find("failedIndexes") != nullptr;
  if (change.spec.find("completions") != nullptr && (completed || failed)) {
    const auto good = check_indexes(change, "completedIndexes", completed);
    const auto bad = check_indexes(change, "failedIndexes", failed && per_index && has_failed);
    const std::int64_t both = good && bad ? api::common_job_index(*good, *bad) : -1;
    if (both >= 0) {
      const std::string why = "failedIndexes and completedIndexes overlap at index: " + std::to_string(both);
      change.invalid("failedIndexes", why.c_str());
    }
  }
  if (completed && !change.now.get_string("completedIndexes").empty() &&
      change.spec.get_string("completionMode") != "Indexed") {
    change.invalid("completedIndexes",
                   "cannot set non-empty completedIndexes when non-indexed completion mode");
  }
  if (failed && has_failed && !per_index)
    change.invalid("failedIndexes", "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
}

void check_pods(const Change& change) {
  if ((change.changes_end() || change.changes("terminating")) && is_finished(change.job) &&
      change.now.get_int("terminating") > 0) {
    change.invalid("terminating", "terminating>0 is invalid for finished job");
  }
  if ((change.changes("ready") || change.changes("active")) && change.now.find("ready") != nullptr &&
      change.now.get_int("ready") > change.now.get_int("active")) {
    change.invalid("ready", "cannot set more ready pods than active");
  }
}

void check_success(const Change& change) {
  const bool met = has_job_condition(change.job, "SuccessCriteriaMet");
  if (met && has_job_condition(change.job, "Failed"))
    change.errors.invalid(kConditions, "cannot set SuccessCriteriaMet=True and Failed=true conditions");
  if (met && has_job_condition(change.job, "FailureTarget"))
    change.errors.invalid(kConditions,
                          "cannot set SuccessCriteriaMet=True and FailureTarget=true conditions");
  if (!met && change.spec.find("successPolicy") != nullptr && has_job_condition(change.job, "Complete")) {
    change.errors.invalid(
        kConditions, "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True");
  }
}

// Refuses a status update that undoes the progress of a Job.
void check_history(const Change& change) {
  for (const char* type : {"Failed", "Complete", "FailureTarget"}) {
    if (has_job_condition(change.old_job, type) && !has_job_condition(change.job, type)) {
      change.errors.invalid(kConditions,
                            std::string("cannot disable the terminal ") + type + "=True condition");
    }
  }
  if (change.now.get_int("failed") < change.before.get_int("failed"))
    change.invalid("failed", "cannot decrease the failed counter");
  // An Indexed Job can be scaled down, which may decrease its succeeded counter.
  const json::Value* completions = change.spec.find("completions");
  const json::Value* parallelism = change.spec.find("parallelism");
  const bool scalable = change.spec.get_string("completionMode") == "Indexed" && completions != nullptr &&
                        parallelism != nullptr && *completions == *parallelism;
  if (!scalable && change.now.get_int("succeeded") < change.before.get_int("succeeded"))
    change.invalid("succeeded", "cannot decrease the succeeded counter");
  const auto replaced = [&](const char* member) {
    return !change.before.get_string(member).empty() && change.changes(member);
  };
  if (replaced("completionTime") && !change.now.get_string("completionTime").empty())
    change.invalid("completionTime", "field is immutable");
  const bool resumed =
      has_job_condition(change.old_job, "Suspended") && has_job_condition(change.job, "Suspended", "False");
  if (replaced("startTime") && !resumed && !change.spec.get_bool("suspend"))
    change.invalid("startTime", "field is immutable for unsuspended job once set");
  const bool was_met = has_job_condition(change.old_job, "SuccessCriteriaMet");
  const bool met = has_job_condition(change.job, "SuccessCriteriaMet");
  if (was_met && !met)
    change.errors.invalid(kConditions, "cannot disable the SuccessCriteriaMet=True condition");
  if (!was_met && met && has_job_condition(change.old_job, "Complete")) {
    change.errors.invalid(kConditions,
                          "cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions");
  }
}

}  // namespace

bool has_job_condition(const json::Value& job, std::string_view type, std::string_view status) {
  for (const json::Value& condition : list_at(status_of(job), "conditions")) {
    if (condition.get_string("type") == type && condition.get_string("status") == status) return true;
  }
  return false;
}

void validate_job_status(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const Change change{.old_job = old, .job = object, .errors = errors};
  validate_counts(change.now, {"active", "succeeded", "failed", "ready", "terminating"}, {}, errors);
  check_uncounted(change);
  check_completion(change);
  check_causes_of_end(change);
  check_finished(change);
  check_all_indexes(change);
  check_pods(change);
  check_success(change);
  check_history(change);
}

}  // namespace coxswain::registry
