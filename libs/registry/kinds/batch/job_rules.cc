#include "libs/registry/kinds/batch/job_rules.h"

#include <set>

#include "libs/api/rules/job_indexes.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kMostCompletions = 100'000;  // above this, the limits k...ForMany apply
constexpr std::int64_t kMostParallel = 100'000;
constexpr std::int64_t kMostParallelForMany = 10'000;
constexpr std::int64_t kMostFailed = 100'000;
constexpr std::int64_t kMostFailedForMany = 10'000;
constexpr std::size_t kMostRules = 20;
constexpr std::size_t kMostExitCodes = 255;
constexpr std::size_t kMostIndexesBytes = 64 * 1024;
constexpr std::size_t kMostManagerBytes = 63;

bool is_indexed(const json::Value& spec) { return spec.get_string("completionMode") == "Indexed"; }

void validate_manager(const std::string& manager, const std::string& path, FieldErrors& errors) {
  validate_domain_prefixed_path(manager, path, errors);
  if (manager.size() > kMostManagerBytes) errors.too_long(path, kMostManagerBytes);
}

// --- completions -----------------------------------------------------------------------------------

void validate_many_completions(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const std::string suffix = " when completions are above " + std::to_string(kMostCompletions) +
                             " and used with backoff limit per index";
  const std::optional<std::int64_t> failed = int_at(spec, "maxFailedIndexes");
  if (!failed) {
    errors.required(path + ".maxFailedIndexes",
                    "must be specified when completions is above " + std::to_string(kMostCompletions));
  }
  if (const std::int64_t parallel = spec.get_int("parallelism"); parallel > kMostParallelForMany) {
    errors.invalid(path + ".parallelism", parallel,
                   "must be less than or equal to " + std::to_string(kMostParallelForMany) + suffix);
  }
  if (failed && *failed > kMostFailedForMany) {
    errors.invalid(path + ".maxFailedIndexes", *failed,
                   "must be less than or equal to " + std::to_string(kMostFailedForMany) + suffix);
  }
}

void validate_indexed(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const std::optional<std::int64_t> completions = int_at(spec, "completions");
  const std::optional<std::int64_t> failed = int_at(spec, "maxFailedIndexes");
  if (!completions) errors.required(path + ".completions", "when completion mode is Indexed");
  if (const std::int64_t parallel = spec.get_int("parallelism"); parallel > kMostParallel) {
    errors.invalid(path + ".parallelism", parallel,
                   "must be less than or equal to " + std::to_string(kMostParallel) +
                       " when completion mode is Indexed");
  }
  if (completions && failed && *failed > *completions)
    errors.invalid(path + ".maxFailedIndexes", *failed, "must be less than or equal to completions");
  if (failed && *failed > kMostFailed) {
    errors.invalid(path + ".maxFailedIndexes", *failed,
                   "must be less than or equal to " + std::to_string(kMostFailed));
  }
  if (completions && *completions > kMostCompletions && spec.find("backoffLimitPerIndex") != nullptr)
    validate_many_completions(spec, path, errors);
}

void validate_mode(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const json::Value* mode = spec.find("completionMode");
  const std::string text = mode == nullptr ? "NonIndexed" : spec.get_string("completionMode");
  if (text != "NonIndexed" && text != "Indexed")
    errors.not_supported(path + ".completionMode", text, {"NonIndexed", "Indexed"});
  if (text == "Indexed") return validate_indexed(spec, path, errors);
  if (text != "NonIndexed") return;
  for (const char* member : {"backoffLimitPerIndex", "maxFailedIndexes"}) {
    if (const std::optional<std::int64_t> value = int_at(spec, member))
      errors.invalid(path + "." + member, *value, "requires indexed completion mode");
  }
}

// --- podFailurePolicy ------------------------------------------------------------------------------

TextSet container_names(const json::Value& spec) {
  TextSet names;
  const json::Value* pod = spec.find_path({"template", "spec"});
  if (pod == nullptr) return names;
  for (const char* list : {"containers", "initContainers"}) {
    for (const json::Value& container : list_at(*pod, list)) names.insert(container.get_string("name"));
  }
  return names;
}

void validate_exit_codes(const json::Value& codes, const std::string& path, const TextSet& containers,
                         FieldErrors& errors) {
  const std::string op = codes.get_string("operator");
  if (op.empty())
    errors.required(path + ".operator", "valid values: [\"In\" \"NotIn\"]");
  else if (op != "In" && op != "NotIn")
    errors.not_supported(path + ".operator", op, {"In", "NotIn"});
  if (const json::Value* name = codes.find("containerName");
      name != nullptr && containers.count(codes.get_string("containerName")) == 0) {
    errors.invalid(path + ".containerName", *name,
                   "must be one of the container or initContainer names in the pod template");
  }
  const json::Array& values = list_at(codes, "values");
  if (values.empty())
    errors.invalid(path + ".values", json::Value(values), "at least one value is required");
  else if (values.size() > kMostExitCodes)
    errors.too_many(path + ".values", values.size(), kMostExitCodes);
  std::set<std::int64_t> seen;
  bool ordered = true;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::int64_t value = values[i].as_int();
    if (op == "In" && value == 0)
      errors.invalid(indexed(path + ".values", i), value, "must not be 0 for the In operator");
    if (!seen.insert(value).second) errors.duplicate(indexed(path + ".values", i), value);
    ordered = ordered && (i == 0 || values[i - 1].as_int() <= value);
  }
  if (!ordered) errors.invalid(path + ".values", json::Value(values), "must be ordered");
}

void validate_patterns(const json::Array& patterns, const std::string& path, FieldErrors& errors) {
  if (patterns.size() > kMostRules) errors.too_many(path, patterns.size(), kMostRules);
  std::size_t index = 0;
  for (const json::Value& pattern : patterns) {
    const std::string at = indexed(path, index++);
    const std::string type = pattern.get_string("type");
    errors.invalid_each(at + ".type", type, api::check_qualified_name(type));
    const std::string status = pattern.get_string("status");
    if (status != "True" && status != "False" && status != "Unknown")
      errors.not_supported(at + ".status", status, {"False", "True", "Unknown"});
  }
}

void validate_failure_rule(const json::Value& spec, const json::Value& rule, const std::string& path,
                           const TextSet& containers, FieldErrors& errors) {
  const std::string action = rule.get_string("action");
  if (action.empty())
    errors.required(path + ".action", R"(valid values: ["Count" "FailIndex" "FailJob" "Ignore"])");
  else if (action == "FailIndex" && spec.find("backoffLimitPerIndex") == nullptr)
    errors.invalid(path + ".action", action, "requires the backoffLimitPerIndex to be set");
  else if (action != "FailIndex" && action != "Count" && action != "FailJob" && action != "Ignore")
    errors.not_supported(path + ".action", action, {"Count", "FailIndex", "FailJob", "Ignore"});
  const json::Value* codes = object_at(rule, "onExitCodes");
  const json::Array& patterns = list_at(rule, "onPodConditions");
  if (codes != nullptr) validate_exit_codes(*codes, path + ".onExitCodes", containers, errors);
  if (!patterns.empty()) validate_patterns(patterns, path + ".onPodConditions", errors);
  if (codes != nullptr && !patterns.empty())
    errors.invalid(path, "specifying both OnExitCodes and OnPodConditions is not supported");
  if (codes == nullptr && patterns.empty())
    errors.invalid(path, "specifying one of OnExitCodes and OnPodConditions is required");
}

void validate_failure_policy(const json::Value& spec, const json::Value& policy, const std::string& path,
                             FieldErrors& errors) {
  const json::Array& rules = list_at(policy, "rules");
  if (rules.size() > kMostRules) errors.too_many(path + ".rules", rules.size(), kMostRules);
  const TextSet containers = container_names(spec);
  std::size_t index = 0;
  for (const json::Value& rule : rules)
    validate_failure_rule(spec, rule, indexed(path + ".rules", index++), containers, errors);
}

// --- successPolicy ---------------------------------------------------------------------------------

void validate_success_rule(const json::Value& rule, std::int64_t completions, const std::string& path,
                           FieldErrors& errors) {
  const std::optional<std::int64_t> count = int_at(rule, "succeededCount");
  const json::Value* indexes = rule.find("succeededIndexes");
  if (!count && indexes == nullptr)
    errors.required(path, "at least one of succeededCount or succeededIndexes must be specified");
  std::int64_t total = 0;
  if (indexes != nullptr) {
    const std::string at = path + ".succeededIndexes";
    const std::string text = rule.get_string("succeededIndexes");
    if (text.size() > kMostIndexesBytes) errors.too_long(at, kMostIndexesBytes);
    const auto ranges = api::parse_job_indexes(text, completions);
    if (ranges.ok())
      total = api::count_job_indexes(*ranges);
    else
      errors.invalid(at, text, "error parsing succeededIndexes: " + ranges.error().message);
  }
  if (!count) return;
  const std::string at = path + ".succeededCount";
  errors.non_negative(at, *count);
  if (*count > completions) {
    errors.invalid(at, *count,
                   "must be less than or equal to " + std::to_string(completions) +
                       " (the number of specified completions)");
  }
  if (indexes != nullptr && *count > total) {
    errors.invalid(at, *count,
                   "must be less than or equal to " + std::to_string(total) +
                       " (the number of indexes in the specified succeededIndexes field)");
  }
}

void validate_success_policy(const json::Value& spec, const json::Value& policy, const std::string& path,
                             FieldErrors& errors) {
  if (!is_indexed(spec)) return errors.invalid(path, policy, "requires indexed completion mode");
  const json::Array& rules = list_at(policy, "rules");
  if (rules.empty()) {
    errors.required(path + ".rules",
                    "at least one rules must be specified when the successPolicy is specified");
  }
  if (rules.size() > kMostRules) return errors.too_many(path + ".rules", rules.size(), kMostRules);
  std::size_t index = 0;
  for (const json::Value& rule : rules)
    validate_success_rule(rule, spec.get_int("completions"), indexed(path + ".rules", index++), errors);
}

// --- pods ------------------------------------------------------------------------------------------

void validate_replacement(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const json::Value* policy = spec.find("podReplacementPolicy");
  if (policy == nullptr || *policy == json::Value("Failed")) return;
  if (spec.find("podFailurePolicy") != nullptr)
    errors.not_supported(path + ".podReplacementPolicy", *policy, {"Failed"});
  else if (!(*policy == json::Value("TerminatingOrFailed")))
    errors.not_supported(path + ".podReplacementPolicy", *policy, {"Failed", "TerminatingOrFailed"});
}

void validate_pods(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const json::Value& pod = part_of(spec, "template");
  validate_pod_template(pod, path + ".template", errors);
  const std::string at = path + ".template.spec.restartPolicy";
  const std::string restart = spec_of(pod).get_string("restartPolicy");
  if (restart == "Always" || restart.empty())
    errors.required(at, R"(valid values: "OnFailure", "Never")");
  else if (restart != "OnFailure" && restart != "Never")
    errors.not_supported(at, restart, {"OnFailure", "Never"});
  else if (restart != "Never" && spec.find("podFailurePolicy") != nullptr)
    errors.invalid(at, restart, R"(only "Never" is supported when podFailurePolicy is specified)");
}

}  // namespace

void default_job_pods(json::Value& job) {
  default_pods(job);
  json::Value* rules = job.find_path({"spec", "podFailurePolicy", "rules"});
  if (rules == nullptr || !rules->is_array()) return;
  for (json::Value& rule : rules->as_array()) {
    json::Value* patterns = rule.find("onPodConditions");
    if (patterns == nullptr || !patterns->is_array()) continue;
    for (json::Value& pattern : patterns->as_array()) {
      if (pattern.is_object() && pattern.get_string("status").empty()) pattern.set("status", "True");
    }
  }
}

void validate_job_spec(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  for (const char* member : {"parallelism", "completions", "activeDeadlineSeconds", "backoffLimit",
                             "ttlSecondsAfterFinished", "backoffLimitPerIndex", "maxFailedIndexes"}) {
    errors.non_negative(path + "." + member, spec.get_int(member));
  }
  if (spec.find("maxFailedIndexes") != nullptr && spec.find("backoffLimitPerIndex") == nullptr)
    errors.required(path + ".backoffLimitPerIndex", "when maxFailedIndexes is specified");
  if (spec.find("managedBy") != nullptr)
    validate_manager(spec.get_string("managedBy"), path + ".managedBy", errors);
  validate_mode(spec, path, errors);
  if (const json::Value* policy = object_at(spec, "podFailurePolicy"))
    validate_failure_policy(spec, *policy, path + ".podFailurePolicy", errors);
  if (const json::Value* policy = object_at(spec, "successPolicy"))
    validate_success_policy(spec, *policy, path + ".successPolicy", errors);
  validate_replacement(spec, path, errors);
  validate_pods(spec, path, errors);
}

void warn_of_job_spec(const Context& context, const json::Value* old, const json::Value& spec,
                      const std::string& path) {
  if (context.warnings == nullptr) return;
  if (is_indexed(spec) && spec.get_int("completions") > kMostCompletions &&
      spec.get_int("parallelism") > kMostParallelForMany) {
    context.warnings->push_back(
        path +
        ": In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, "
        "Kubernetes might not be able to track completedIndexes when a big number of indexes fail");
  }
  const json::Value* before = old == nullptr ? nullptr : old->find("template");
  const json::Value* now = spec.find("template");
  if (before != nullptr && now != nullptr && *before == *now) return;
  warn_of_pod(context, now, path + ".template.");
}

}  // namespace coxswain::registry
