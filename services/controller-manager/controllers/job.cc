// Runs the pods of Jobs until enough of them have succeeded.
#include <algorithm>
#include <memory>
#include <mutex>

#include "libs/client/event_recorder.h"
#include "libs/common/base/text_map.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/job_pod.h"
#include "libs/controllers/own_writes.h"
#include "libs/controllers/pod_control.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/job_plan.h"
#include "services/controller-manager/controllers/job_pod_template.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::Job;
using api::batch::v1::JobStatus;

constexpr const char* kComponent = "job-controller";
// The pause between rounds, per pod. A Job's pods may change constantly, and each round reads all of them.
constexpr std::int64_t kPauseForPodMs = 2;
constexpr std::int64_t kLongestPauseMs = 1'000;

// The state of a Job that the informers do not show yet. Only one worker at a time works on a Job.
struct Memory {
  std::string key;
  std::string uid;
  TextMap<std::int64_t> released;  // pods without their finalizer: uid -> version
  JobFailures failures;
  std::int64_t not_before_ms = 0;
};

// A Job keeps its finished pods, because it has to count them.
Claimable claimable_for_job(const void* object) {
  Claimable pod = claimable<PodView>(object);
  pod.inactive = static_cast<const PodView*>(object)->metadata.deleting;
  return pod;
}

class Jobs {
 public:
  explicit Jobs(Context& context)
      : context_(context),
        jobs_(context.informers.get<Job>().lister()),
        pods_(context.informers.get<PodView>().lister()),
        control_(context, client::resource_of<Job>(), kComponent) {}

  ReconcileResult reconcile(const std::string& key);

 private:
  std::shared_ptr<Memory> memory_of(const std::string& key, const std::string& uid);
  void forget(const std::string& key);
  static TextSet still_released(Memory& memory, const std::vector<PodPointer>& pods);
  ReconcileResult apply(const Job& job, JobPlan plan, Memory& memory, const std::vector<PodPointer>& pods);
  ReconcileResult count(const Job& job, const JobPlan& plan, JobStatus status, Memory& memory,
                        const std::vector<PodPointer>& pods);
  api::ApiResult<bool> release(const std::vector<PodPointer>& pods, Memory& memory);
  api::ApiResult<void> write(Job& job, const JobStatus& status, Memory& memory);
  void tell(const Job& job, const std::vector<PlannedEvent>& events);

  Context& context_;
  const client::Lister<Job>& jobs_;
  const client::Lister<PodView>& pods_;
  PodControl control_;
  OwnWrites writes_;
  std::mutex mutex_;
  TextMap<std::shared_ptr<Memory>> memories_;  // by key; guarded by mutex_
};

std::shared_ptr<Memory> Jobs::memory_of(const std::string& key, const std::string& uid) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<Memory>& memory = memories_[key];
  if (!memory || memory->uid != uid) {
    control_.forget(key);  // drop the expectations of an earlier Job with this name
    memory = std::make_shared<Memory>();
    memory->key = key;
    memory->uid = uid;
  }
  return memory;
}

void Jobs::forget(const std::string& key) {
  control_.forget(key);
  writes_.forget(key);
  const std::lock_guard lock(mutex_);
  memories_.erase(key);
}

// Returns the uids of pods whose finalizer was removed but is still shown by the informer. Forgets the other
// uids.
TextSet Jobs::still_released(Memory& memory, const std::vector<PodPointer>& pods) {
  TextSet released;
  for (const PodPointer& pod : pods) {
    const auto known = memory.released.find(pod->metadata.uid);
    if (known != memory.released.end() && version_number(pod->metadata.resourceVersion) < known->second)
      released.insert(pod->metadata.uid);
  }
  std::erase_if(memory.released, [&](const auto& entry) { return !released.contains(entry.first); });
  return released;
}

void Jobs::tell(const Job& job, const std::vector<PlannedEvent>& events) {
  for (const PlannedEvent& event : events) {
    const auto type = event.warning ? client::EventType::kWarning : client::EventType::kNormal;
    context_.events.record_as(kComponent, {client::ref_to(job), type, event.reason, event.message});
  }
}

// Fails if the Job has changed since `job` was read, because the plan is then stale.
api::ApiResult<void> Jobs::write(Job& job, const JobStatus& status, Memory& memory) {
  if (to_json(status) == to_json(job.status)) return {};
  job.status = status;
  const auto written = context_.client.update(job, "status");
  if (!written.ok()) return written.error();
  job.metadata.resourceVersion = written->metadata.resourceVersion;
  writes_.wrote(memory.key, written->metadata.resourceVersion, context_.clock.now_ms());
  return {};
}

// Returns false if there are so many pods to release that the rest has to wait for the next reconciliation.
api::ApiResult<bool> Jobs::release(const std::vector<PodPointer>& pods, Memory& memory) {
  const Turn turn(context_.clock);
  for (const PodPointer& pod : pods) {
    if (memory.released.contains(pod->metadata.uid)) continue;
    if (turn.over()) return false;
    const auto released = remove_finalizer(context_.client, *pod, kJobFinalizer);
    if (!released.ok() && !client::is_not_found(released.error())) return released.error();
    const std::int64_t version =
        released.ok() ? version_number(released->get_string_path({"metadata", "resourceVersion"}))
                      : INT64_MAX;
    memory.released.emplace(pod->metadata.uid, version);
  }
  return true;
}

// Returns whether the Job's selector excludes a planned pod. Such a pod would be released and replaced
// forever.
bool drop_unselected(const Job& job, std::vector<NewJobPod>& pods) {
  if (pods.empty() || pods.front().index < 0 || !job.spec.selector) return false;
  const api::PreparedSelector selector(*job.spec.selector);
  api::Labels labels = job.spec.template_.metadata.labels;
  return std::erase_if(pods, [&](const NewJobPod& pod) {
           labels[std::string(kJobIndex)] = std::to_string(pod.index);
           return !selector.matches(labels);
         }) > 0;
}

ReconcileResult Jobs::apply(const Job& job, JobPlan plan, Memory& memory,
                            const std::vector<PodPointer>& pods) {
  const client::ObjectRef owner = client::ref_to(job);
  Job current = job;
  // The outcome is stored first. Deleted pods count as failed, and the next reconciliation could otherwise
  // fail a Job that has succeeded.
  if (plan.end && !plan.remove.empty()) {
    JobStatus decided = job.status;
    decided.conditions = plan.status.conditions;
    decided.startTime = plan.status.startTime;
    COX_RETURN_IF_ERROR(write(current, decided, memory));
  }
  if (!plan.remove.empty()) {
    const auto removed =
        control_.remove(owner, plan.remove, plan.remove_uncounted ? kJobFinalizer : std::string_view());
    if (!removed.result.ok()) return removed.result;
    // The planned status is correct only after all these pods are deleted.
    if (static_cast<std::size_t>(removed.count) < plan.remove.size()) return Requeue::after(0);
  }
  if (drop_unselected(job, plan.create))
    tell(job,
         {{true, "FailedCreate",
           "The selector excludes the completion index of a pod: create the Job with another selector"}});
  PodControl::Changes created;
  if (!plan.create.empty()) {
    const json::Value base = pod_from_template(owner, job_pod_template(job));
    created = control_.create(owner, static_cast<int>(plan.create.size()), [&](int number) {
      json::Value pod = base;
      set_job_index(job, plan.create[static_cast<std::size_t>(number)], pod);
      return pod;
    });
    plan.status.active += created.count;
  }
  auto counted = count(current, plan, plan.status, memory, pods);
  return created.result.ok() ? counted : created.result;
}

ReconcileResult Jobs::count(const Job& job, const JobPlan& plan, JobStatus status, Memory& memory,
                            const std::vector<PodPointer>& pods) {
  Job current = job;
  auto written = write(current, status, memory);
  if (!written.ok()) return std::move(written).error();
  memory.failures = plan.failures;
  tell(job, plan.events);
  const auto all = release(plan.release, memory);
  TextSet tracked;
  for (const PodPointer& pod : pods) {
    if (pod->job && pod->job->tracked && !memory.released.contains(pod->metadata.uid))
      tracked.insert(pod->metadata.uid);
  }
  count_released(status, tracked);
  std::vector<PlannedEvent> events;
  if (all.ok() && *all) events = finish_job(job, plan, status, context_.clock.unix_ms());
  written = write(current, status, memory);
  if (!written.ok()) return std::move(written).error();
  tell(job, events);
  if (!all.ok()) return all.error();
  return *all && !plan.more ? Requeue{plan.recheck_ms} : Requeue::after(0);
}

ReconcileResult Jobs::reconcile(const std::string& key) {
  const auto job = jobs_.get(key);
  if (!job || is_managed_elsewhere(*job) || is_finished(*job)) {
    forget(key);
    return Requeue::none();
  }
  const std::int64_t now_ms = context_.clock.now_ms();
  const OwnWrites::Shown shown = writes_.shown(key, job->metadata.resourceVersion, now_ms);
  if (shown == OwnWrites::Shown::kNotYet) return Requeue::postponed(kLongestPauseMs);
  if (shown == OwnWrites::Shown::kNever) forget(key);
  const std::shared_ptr<Memory> memory = memory_of(key, job->metadata.uid);
  if (now_ms < memory->not_before_ms) return Requeue::postponed(memory->not_before_ms - now_ms);
  // Checked before the pods are read: a pod that arrives in between is counted at the next round.
  const bool settled = control_.settled(key);
  const auto claimed = claim(context_.client, claimant(*job), pods_, kJobFinalizer, claimable_for_job);
  if (!claimed.ok()) return ignore_not_found(claimed.error());
  if (!claimed->has_value()) return Requeue::after(0);  // more pods remain to be adopted
  const std::vector<PodPointer>& pods = **claimed;
  const TextSet released = still_released(*memory, pods);
  JobPlan plan = plan_job({*job, pods, settled, released, memory->failures, context_.clock.unix_ms()});
  if (!settled && plan.recheck_ms < 0) plan.recheck_ms = PodControl::kUnsettledMs;
  auto result = apply(*job, std::move(plan), *memory, pods);
  const bool goes_on = result.ok() && result->after_ms == 0;
  const auto pause_ms = goes_on ? 0 : static_cast<std::int64_t>(pods.size()) * kPauseForPodMs;
  memory->not_before_ms = context_.clock.now_ms() + std::min(pause_ms, kLongestPauseMs);
  return result.ok() ? result : ignore_not_found(result.error());
}

}  // namespace

std::unique_ptr<Loop> make_job(Context& context) {
  return build_controller<Jobs>(context, {.name = "job", .workers = 2})
      .reconciles<Job>()
      .owns<PodView>()
      .loop();
}

}  // namespace coxswain::controllers
