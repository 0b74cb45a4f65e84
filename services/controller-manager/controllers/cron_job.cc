// Creates the Jobs of CronJobs on schedule.
#include <algorithm>
#include <mutex>

#include "libs/api/rules/time_zones.h"
#include "libs/client/event_recorder.h"
#include "libs/common/files/whole_file.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/own_writes.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/cron_job_plan.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::CronJob;
using api::batch::v1::Job;

constexpr const char* kComponent = "cronjob-controller";
constexpr std::int64_t kWaitMs = 1'000;
// Cached time zones expire, because Debian updates the zone files a few times a year.
constexpr std::int64_t kZoneLifeMs = 3'600'000;
constexpr std::size_t kMostZoneBytes = 65'536;

// The time zones of this machine.
class Zones {
 public:
  explicit Zones(Clock& clock) : clock_(clock) {}

  // An empty `name` means the local time zone. Returns null if this machine does not know the time zone.
  std::shared_ptr<const api::TimeZone> get(const std::string& name) {
    if (!name.empty() && !api::is_time_zone(name)) return nullptr;  // the name becomes part of a file path
    const std::lock_guard lock(mutex_);
    Known& known = zones_[name];
    if (known.zone && clock_.now_ms() - known.read_ms < kZoneLifeMs) return known.zone;
    const auto bytes =
        read_file_at_once(name.empty() ? "/etc/localtime" : "/usr/share/zoneinfo/" + name, kMostZoneBytes);
    auto zone = bytes.ok() ? api::TimeZone::from_file(*bytes) : Result<api::TimeZone>(bytes.error());
    if (zone.ok())
      known = {std::make_shared<const api::TimeZone>(std::move(*zone)), clock_.now_ms()};
    else if (name.empty() || name == "UTC")
      known = {std::make_shared<const api::TimeZone>(), clock_.now_ms()};
    return known.zone;
  }

 private:
  struct Known {
    std::shared_ptr<const api::TimeZone> zone;
    std::int64_t read_ms = 0;
  };
  Clock& clock_;
  std::mutex mutex_;
  TextMap<Known> zones_;  // guarded by mutex_
};

class CronJobs {
 public:
  explicit CronJobs(Context& context)
      : context_(context),
        cron_jobs_(context.informers.get<CronJob>().lister()),
        jobs_(context.informers.get<Job>().lister()),
        zones_(context.clock) {}

  ReconcileResult reconcile(const std::string& key);

 private:
  std::vector<JobPointer> jobs_of(const std::string& key, const CronJob& cron_job);
  api::ApiResult<TextSet> find_gone(const CronJob& cron_job, const std::vector<JobPointer>& jobs);
  api::ApiResult<bool> remove(const std::string& key, const CronJob& cron_job, const CronJobPlan& plan);
  api::ApiResult<void> start(const CronJob& cron_job, const api::TimeZone& zone, CronJobPlan& plan);
  api::ApiResult<void> write(const std::string& key, const CronJob& cron_job,
                             const api::batch::v1::CronJobStatus& status);
  void forget(const std::string& key);
  void event(const CronJob& cron_job, bool warning, std::string reason, std::string message) {
    const auto type = warning ? client::EventType::kWarning : client::EventType::kNormal;
    context_.events.record_as(kComponent,
                              {client::ref_to(cron_job), type, std::move(reason), std::move(message)});
  }

  Context& context_;
  const client::Lister<CronJob>& cron_jobs_;
  const client::Lister<Job>& jobs_;
  Zones zones_;
  OwnWrites writes_;
  std::mutex mutex_;
  TextMap<TextSet> removed_;  // uids of deleted Jobs that the informer may still show; guarded by mutex_
};

void CronJobs::forget(const std::string& key) {
  writes_.forget(key);
  const std::lock_guard lock(mutex_);
  removed_.erase(key);
}

// The Jobs of a CronJob, without those that this controller has just deleted.
std::vector<JobPointer> CronJobs::jobs_of(const std::string& key, const CronJob& cron_job) {
  std::vector<JobPointer> jobs = controlled_by(jobs_, cron_job.metadata.namespace_, cron_job.metadata.uid);
  const std::lock_guard lock(mutex_);
  const auto removed = removed_.find(key);
  if (removed == removed_.end()) return jobs;
  TextSet shown;
  std::erase_if(jobs, [&](const JobPointer& job) {
    if (!removed->second.contains(job->metadata.uid)) return false;
    shown.insert(job->metadata.uid);
    return true;
  });
  if (shown.empty())
    removed_.erase(removed);
  else
    removed->second = std::move(shown);
  return jobs;
}

// The uids in status.active whose Jobs no longer exist. This asks the server, because the informer may not
// show a new Job yet.
api::ApiResult<TextSet> CronJobs::find_gone(const CronJob& cron_job, const std::vector<JobPointer>& jobs) {
  TextSet gone, shown;
  for (const JobPointer& job : jobs) shown.insert(job->metadata.uid);
  const Turn turn(context_.clock);
  for (const auto& reference : cron_job.status.active) {
    if (shown.contains(reference.uid)) continue;
    if (turn.over()) break;  // a later round checks the remaining Jobs
    const auto live =
        context_.client.get_json(client::resource_of<Job>(), cron_job.metadata.namespace_, reference.name);
    if (!live.ok() && !client::is_not_found(live.error())) return live.error();
    if (!live.ok() || live->get_string_path({"metadata", "uid"}) != reference.uid) gone.insert(reference.uid);
  }
  return gone;
}

// Returns false if there are so many Jobs to delete that the rest has to wait for the next reconciliation.
api::ApiResult<bool> CronJobs::remove(const std::string& key, const CronJob& cron_job,
                                      const CronJobPlan& plan) {
  const Turn turn(context_.clock);
  for (const auto& [name, uid] : plan.remove) {
    if (turn.over()) return false;
    client::DeleteOptions options;
    options.propagation_policy = "Background";
    options.precondition_uid = uid;
    const auto removed =
        context_.client.remove_json(client::resource_of<Job>(), cron_job.metadata.namespace_, name, options);
    if (!removed.ok() && !client::is_not_found(removed.error())) {
      event(cron_job, true, "FailedDelete", "Deleted job: " + removed.error().message);
      return removed.error();
    }
    if (removed.ok()) event(cron_job, false, "SuccessfulDelete", "Deleted job " + name);
    const std::lock_guard lock(mutex_);
    removed_[key].insert(uid);
  }
  return true;
}

api::ApiResult<void> CronJobs::start(const CronJob& cron_job, const api::TimeZone& zone, CronJobPlan& plan) {
  const Job wanted = job_of(cron_job, *plan.start, zone);
  auto job = context_.client.create(wanted);
  if (job.ok()) {
    event(cron_job, false, "SuccessfulCreate", "Created job " + job->metadata.name);
  } else if (client::is_already_exists(job.error())) {
    // Another client has created the Job, or this controller has created it and failed to write the status.
    job = context_.client.get<Job>(wanted.metadata.namespace_, wanted.metadata.name);
    if (!job.ok()) return job.error();
    const auto* owner = controller_of(job->metadata.ownerReferences);
    if (owner == nullptr || owner->uid != cron_job.metadata.uid) return {};
  } else {
    if (client::is_namespace_terminating(job.error())) return {};
    event(cron_job, true, "FailedCreate", "Error creating job: " + job.error().message);
    return job.error();
  }
  api::core::v1::ObjectReference reference;
  reference.apiVersion = "batch/v1";
  reference.kind = "Job";
  reference.namespace_ = job->metadata.namespace_;
  reference.name = job->metadata.name;
  reference.uid = job->metadata.uid;
  reference.resourceVersion = job->metadata.resourceVersion;
  plan.status.active.push_back(std::move(reference));
  plan.status.lastScheduleTime = api::Time{*plan.start * 1000};
  return {};
}

api::ApiResult<void> CronJobs::write(const std::string& key, const CronJob& cron_job,
                                     const api::batch::v1::CronJobStatus& status) {
  if (to_json(status) == to_json(cron_job.status)) return {};
  CronJob update = cron_job;
  update.status = status;
  const auto written = context_.client.update(update, "status");
  if (!written.ok()) return written.error();
  writes_.wrote(key, written->metadata.resourceVersion, context_.clock.now_ms());
  return {};
}

ReconcileResult CronJobs::reconcile(const std::string& key) {
  const auto cron_job = cron_jobs_.get(key);
  if (!cron_job) {
    forget(key);
    return Requeue::none();
  }
  const auto shown = writes_.shown(key, cron_job->metadata.resourceVersion, context_.clock.now_ms());
  if (shown == OwnWrites::Shown::kNotYet) return Requeue::postponed(kWaitMs);
  const std::vector<JobPointer> jobs = jobs_of(key, *cron_job);
  const auto gone = find_gone(*cron_job, jobs);
  if (!gone.ok()) return gone.error();
  const auto zone = zones_.get(cron_job->spec.timeZone.value_or(""));
  CronJobPlan plan = plan_cron_job({*cron_job, jobs, *gone, zone.get(), context_.clock.unix_ms()});
  const auto removed = remove(key, *cron_job, plan);
  if (!removed.ok()) return removed.error();
  if (!*removed) return Requeue::after(0);
  const auto started = plan.start ? start(*cron_job, *zone, plan) : api::ApiResult<void>();
  const auto written = write(key, *cron_job, plan.status);
  if (!written.ok()) return ignore_not_found(written.error());
  for (auto& [warning, reason, message] : plan.events)
    event(*cron_job, warning, std::move(reason), std::move(message));
  if (!started.ok()) return started.error();
  return Requeue{plan.recheck_ms};
}

}  // namespace

std::unique_ptr<Loop> make_cron_job(Context& context) {
  return build_controller<CronJobs>(context, {.name = "cronjob", .workers = 2})
      .reconciles<CronJob>()
      .owns<Job>()
      .loop();
}

}  // namespace coxswain::controllers
