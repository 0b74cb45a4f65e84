// CronJobs.
#include "libs/api/rules/cron_schedule.h"
#include "libs/api/rules/time_zones.h"
#include "libs/common/base/strings.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/kinds/batch/job_rules.h"
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/kinds/workload_rules.h"

namespace coxswain::registry {
namespace {

// Leaves room for the number that is appended to the CronJob's name to name its Jobs.
constexpr std::size_t kMostNameBytes = 52;

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  if (spec.get_string("concurrencyPolicy").empty()) spec.set("concurrencyPolicy", "Allow");
  if (spec.find("suspend") == nullptr) spec.set("suspend", false);
  if (spec.find("successfulJobsHistoryLimit") == nullptr) spec.set("successfulJobsHistoryLimit", 3);
  if (spec.find("failedJobsHistoryLimit") == nullptr) spec.set("failedJobsHistoryLimit", 1);
  if (json::Value& job = object_in(spec, "jobTemplate"); job.is_object()) default_job_pods(job);
}

void validate_schedule(const json::Value& spec, FieldErrors& errors) {
  const std::string path = "spec.schedule";
  const std::string schedule = spec.get_string("schedule");
  if (schedule.empty()) return errors.required(path);
  if (const auto parsed = api::parse_cron_schedule(schedule); !parsed.ok())
    errors.invalid(path, schedule, parsed.error().message);
  if (schedule.contains("TZ"))
    errors.invalid(path, schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
}

void validate_time_zone(const json::Value& spec, FieldErrors& errors) {
  if (spec.find("timeZone") == nullptr) return;
  const std::string path = "spec.timeZone";
  const std::string zone = spec.get_string("timeZone");
  if (zone.empty()) return errors.invalid(path, zone, "timeZone must be nil or non-empty string");
  if (iequals(zone, "Local")) {
    errors.invalid(path, zone,
                   "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
  }
  if (zone != "Local" && !api::is_time_zone(zone)) errors.invalid(path, zone, "unknown time zone " + zone);
}

void validate_jobs(const json::Value& job, FieldErrors& errors) {
  const std::string path = "spec.jobTemplate.spec";
  const json::Value& spec = spec_of(job);
  validate_job_spec(spec, path, errors);
  if (const json::Value* selector = object_at(spec, "selector"))
    errors.invalid(path + ".selector", *selector, "`selector` will be auto-generated");
  if (spec.get_bool("manualSelector")) errors.not_supported(path + ".manualSelector", true, {"nil", "false"});
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  validate_schedule(spec, errors);
  errors.non_negative("spec.startingDeadlineSeconds", spec.get_int("startingDeadlineSeconds"));
  validate_time_zone(spec, errors);
  errors.one_of("spec.concurrencyPolicy", spec.get_string("concurrencyPolicy"),
                {"Allow", "Forbid", "Replace"});
  validate_jobs(part_of(spec, "jobTemplate"), errors);
  errors.non_negative("spec.successfulJobsHistoryLimit", spec.get_int("successfulJobsHistoryLimit"));
  errors.non_negative("spec.failedJobsHistoryLimit", spec.get_int("failedJobsHistoryLimit"));
}

void warn(const Context& context, const json::Value* old, const json::Value& object) {
  const auto jobs_of = [](const json::Value& cron_job) -> const json::Value* {
    return cron_job.find_path({"spec", "jobTemplate", "spec"});
  };
  if (const json::Value* jobs = jobs_of(object))
    warn_of_job_spec(context, old == nullptr ? nullptr : jobs_of(*old), *jobs, "spec.jobTemplate.spec");
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  warn_of_name(context, object);
  warn(context, nullptr, object);
  FieldErrors errors(out);
  rules(object, errors);
  const std::string name = object.get_string_path({"metadata", "name"});
  if (name.size() > kMostNameBytes)
    errors.invalid("metadata.name", name, "must be no more than 52 characters");
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  warn(context, &old, object);
  validate<rules>(context, object, out);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t now_unix_ms) {
  const json::Value& spec = spec_of(object);
  if (column == "Schedule") return spec.get_string("schedule");
  if (column == "Timezone") return spec.get_string("timeZone", "<none>");
  if (column == "Suspend")
    return spec.find("suspend") == nullptr ? "<unset>" : spec.get_bool("suspend") ? "True" : "False";
  if (column == "Active") {
    const json::Value* status = object.find("status");
    return status == nullptr ? 0 : list_at(*status, "active").size();
  }
  if (column == "Last Schedule") {
    const json::Value* time = object.find_path({"status", "lastScheduleTime"});
    return time == nullptr ? json::Value("<none>") : json::Value(human_age(time, now_unix_ms));
  }
  const json::Value* job = object_at(spec, "jobTemplate");
  return job == nullptr ? json::Value() : workload_cell(*job, column);
}

}  // namespace

Kind batch_cron_job() {
  return {"batch",
          "CronJob",
          {.has_generation = true,
           .default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
