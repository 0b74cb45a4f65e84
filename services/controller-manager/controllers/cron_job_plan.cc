#include "services/controller-manager/controllers/cron_job_plan.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <limits>

#include "libs/api/rules/cron_times.h"
#include "libs/client/event_recorder.h"
#include "libs/common/base/clock.h"
#include "libs/controllers/conditions.h"
#include "libs/controllers/ownership.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::CronJob;
using api::batch::v1::Job;

constexpr std::int64_t kManyMissed = 100;
constexpr std::int64_t kDelayMs = 100;  // the clocks of other machines may be a little behind
constexpr const char* kTimeAnnotation = "batch.kubernetes.io/cronjob-scheduled-timestamp";

std::string name_of(const CronJob& cron_job, std::int64_t unix_seconds) {
  return cron_job.metadata.name + "-" + std::to_string(unix_seconds / 60);
}

const char* end_of(const Job& job) {
  for (const char* type : {"Complete", "Failed"}) {
    if (is_true(job.status.conditions, type)) return type;
  }
  return nullptr;
}

// Formats a time like "2026-05-05T10:00:00+02:00".
std::string local_text(std::int64_t unix_seconds, const api::TimeZone& zone) {
  const std::int64_t offset = zone.offset_at(unix_seconds);
  std::string text = format_rfc3339((unix_seconds + offset) * 1000);
  if (offset == 0) return text;
  const int minutes = static_cast<int>(std::abs(offset) / 60);
  char end[32];
  std::snprintf(end, sizeof(end), "%c%02d:%02d", offset < 0 ? '-' : '+', minutes / 60, minutes % 60);
  text.pop_back();
  return text + end;
}

class CronPlanner {
 public:
  explicit CronPlanner(const CronJobInput& input) : in_(input) { plan_.status = cron_job_.status; }

  CronJobPlan run() {
    for (const JobPointer& job : in_.jobs) look_at(*job);
    forget_gone();
    remove_old("Complete", cron_job_.spec.successfulJobsHistoryLimit);
    remove_old("Failed", cron_job_.spec.failedJobsHistoryLimit);
    if (!cron_job_.metadata.deletionTimestamp && !cron_job_.spec.suspend.value_or(false)) look_at_schedule();
    return std::move(plan_);
  }

 private:
  void event(bool warning, std::string reason, std::string message) {
    plan_.events.push_back({warning, std::move(reason), std::move(message)});
  }
  void look_at(const Job& job);
  void forget_gone();
  void remove_old(const char* end, const std::optional<std::int32_t>& limit);
  void look_at_schedule();
  void warn_of_missed(const api::CronSchedule& schedule, std::int64_t since, std::int64_t last);
  void start(std::int64_t unix_seconds);

  const CronJobInput& in_;
  const CronJob& cron_job_ = in_.cron_job;
  CronJobPlan plan_;
};

void CronPlanner::look_at(const Job& job) {
  auto& active = plan_.status.active;
  const bool known = std::any_of(active.begin(), active.end(),
                                 [&](const auto& reference) { return reference.uid == job.metadata.uid; });
  const char* end = end_of(job);
  if (end == nullptr) {
    if (!known)
      event(true, "UnexpectedJob",
            "Saw a job that the controller did not create or forgot: " + job.metadata.name);
    return;
  }
  if (known) {
    std::erase_if(active, [&](const auto& reference) { return reference.uid == job.metadata.uid; });
    event(false, "SawCompletedJob",
          "Saw completed job: " + job.metadata.name + ", condition: " + std::string(end));
  }
  const auto& done = job.status.completionTime;
  auto& last = plan_.status.lastSuccessfulTime;
  if (done && std::string_view(end) == "Complete" && (!last || done->unix_ms > last->unix_ms)) last = done;
}

void CronPlanner::forget_gone() {
  std::erase_if(plan_.status.active, [&](const auto& reference) {
    if (!in_.gone.contains(reference.uid)) return false;
    event(false, "MissingJob", "Active job went missing: " + reference.name);
    return true;
  });
}

void CronPlanner::remove_old(const char* end, const std::optional<std::int32_t>& limit) {
  if (!limit) return;
  std::vector<JobPointer> ended;
  for (const JobPointer& job : in_.jobs) {
    const char* how = end_of(*job);
    if (how != nullptr && std::string_view(how) == end && !job->metadata.deletionTimestamp)
      ended.push_back(job);
  }
  const auto surplus = static_cast<std::int64_t>(ended.size()) - *limit;
  if (surplus <= 0) return;
  // Jobs that have never started count as the newest ones.
  const auto started = [](const Job& job) {
    return job.status.startTime ? job.status.startTime->unix_ms : std::numeric_limits<std::int64_t>::max();
  };
  std::sort(ended.begin(), ended.end(), [&](const JobPointer& a, const JobPointer& b) {
    if (started(*a) != started(*b)) return started(*a) < started(*b);
    return a->metadata.name < b->metadata.name;
  });
  ended.resize(static_cast<std::size_t>(surplus));
  for (const JobPointer& job : ended) plan_.remove.push_back({job->metadata.name, job->metadata.uid});
}

void CronPlanner::look_at_schedule() {
  const std::string& text = cron_job_.spec.schedule;
  if (in_.zone == nullptr) {
    return event(true, "UnknownTimeZone",
                 "invalid timeZone: \"" + cron_job_.spec.timeZone.value_or("") +
                     "\": the machine of the controller-manager does not know it (Debian package tzdata)");
  }
  const auto schedule = api::parse_cron_schedule(text);
  if (!schedule.ok()) {
    return event(true, "UnparseableSchedule",
                 "unparseable schedule: \"" + text + "\" : " + schedule.error().message);
  }
  const std::int64_t now = in_.now_unix_ms / 1000;
  const std::int64_t since =
      cron_job_.status.lastScheduleTime.value_or(cron_job_.metadata.creationTimestamp).unix_ms / 1000;
  const auto next = api::next_cron_time(
      *schedule, *in_.zone, api::last_cron_time(*schedule, *in_.zone, since, now).value_or(since));
  if (!next) {
    return event(
        true, "InvalidSchedule",
        "invalid schedule: " + text + " : time difference between two schedules is less than 1 second");
  }
  plan_.recheck_ms = std::max<std::int64_t>(kDelayMs, *next * 1000 - in_.now_unix_ms + kDelayMs);
  // No Job is created for a scheduled time that is more than startingDeadlineSeconds in the past.
  const std::int64_t deadline =
      std::min<std::int64_t>(cron_job_.spec.startingDeadlineSeconds.value_or(now), now);
  const std::int64_t from = std::max(since, now - deadline);
  const auto last = api::last_cron_time(*schedule, *in_.zone, from, now);
  if (!last) return;
  warn_of_missed(*schedule, from, *last);
  start(*last);
}

void CronPlanner::warn_of_missed(const api::CronSchedule& schedule, std::int64_t since, std::int64_t last) {
  const auto first = api::next_cron_time(schedule, *in_.zone, since);
  const auto second = first ? api::next_cron_time(schedule, *in_.zone, *first) : std::nullopt;
  if (!second || (last - *first) / (*second - *first) + 1 <= kManyMissed) return;
  event(true, "TooManyMissedTimes",
        "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew");
}

void CronPlanner::start(std::int64_t unix_seconds) {
  auto& active = plan_.status.active;
  const std::string name = name_of(cron_job_, unix_seconds);
  const bool made = std::any_of(active.begin(), active.end(),
                                [&](const auto& reference) { return reference.name == name; });
  if (made) return;
  if (cron_job_.spec.concurrencyPolicy == "Forbid" && !active.empty()) {
    return event(false, "JobAlreadyActive",
                 "Not starting job because prior execution is running and concurrency policy is Forbid");
  }
  if (cron_job_.spec.concurrencyPolicy == "Replace") {
    for (const auto& reference : active) plan_.remove.push_back({reference.name, reference.uid});
    active.clear();
  }
  plan_.start = unix_seconds;
}

}  // namespace

CronJobPlan plan_cron_job(const CronJobInput& input) { return CronPlanner(input).run(); }

Job job_of(const CronJob& cron_job, std::int64_t unix_seconds, const api::TimeZone& zone) {
  Job job;
  job.metadata.namespace_ = cron_job.metadata.namespace_;
  job.metadata.name = name_of(cron_job, unix_seconds);
  job.metadata.labels = cron_job.spec.jobTemplate.metadata.labels;
  job.metadata.annotations = cron_job.spec.jobTemplate.metadata.annotations;
  job.metadata.annotations[kTimeAnnotation] = local_text(unix_seconds, zone);
  job.metadata.ownerReferences = {owner_reference(client::ref_to(cron_job))};
  job.spec = cron_job.spec.jobTemplate.spec;
  return job;
}

}  // namespace coxswain::controllers
