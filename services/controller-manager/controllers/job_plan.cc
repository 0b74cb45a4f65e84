#include "services/controller-manager/controllers/job_plan.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "libs/api/rules/job_indexes.h"
#include "libs/controllers/conditions.h"
#include "libs/controllers/job_pod.h"
#include "services/controller-manager/controllers/job_policies.h"

namespace coxswain::controllers {
namespace {

using api::IndexRange;
using api::batch::v1::Job;
using api::batch::v1::JobCondition;
using api::batch::v1::JobStatus;

constexpr std::size_t kMostUncounted = 500;  // a longer list would make the status large
constexpr std::int32_t kMostChanged = 500;   // pods that are created or deleted in a round
// A Job with backoffLimitPerIndex slows down pod creation after this many consecutive failures.
constexpr std::int64_t kFailuresWithoutPause = 20;
constexpr std::int64_t kFirstWaitMs = 10'000;
constexpr std::int64_t kLongestWaitMs = 600'000;
constexpr std::int64_t kShortestRecheckMs = 1'000;

// How long to wait before a failed pod is replaced.
std::int64_t wait_after(std::int64_t failures, std::int64_t last_unix_ms, std::int64_t now_unix_ms) {
  if (failures == 0) return 0;
  std::int64_t wait = kFirstWaitMs;
  for (std::int64_t i = 1; i < failures && wait < kLongestWaitMs; ++i) wait *= 2;
  return std::max<std::int64_t>(0, std::min(wait, kLongestWaitMs) - (now_unix_ms - last_unix_ms));
}

int phase_rank(const std::string& phase) { return phase == "Running" ? 2 : phase == "Unknown" ? 1 : 0; }

// Pods that have done the least work are deleted first.
bool goes_before(const PodView& a, const PodView& b) {
  if (a.node.empty() != b.node.empty()) return a.node.empty();
  if (phase_rank(a.phase) != phase_rank(b.phase)) return phase_rank(a.phase) < phase_rank(b.phase);
  if (a.ready != b.ready) return !a.ready;
  if (a.ready && a.ready_since_ms != b.ready_since_ms) return a.ready_since_ms > b.ready_since_ms;
  if (a.restarts != b.restarts) return a.restarts > b.restarts;
  return a.metadata.created_ms > b.metadata.created_ms;
}

JobCondition make_condition(const char* type, const char* status, std::string reason, std::string message,
                            std::int64_t now_unix_ms) {
  JobCondition condition;
  condition.type = type;
  condition.status = status;
  condition.reason = std::move(reason);
  condition.message = std::move(message);
  condition.lastProbeTime = condition.lastTransitionTime = api::Time{now_unix_ms};
  return condition;
}

// Returns false if nothing has changed. A condition that is missing is not added with the status "False".
// Unlike set_condition(), a new reason or message also changes lastTransitionTime, as Kubernetes does it for
// Jobs.
bool change_condition(JobStatus& status, JobCondition condition) {
  for (JobCondition& old : status.conditions) {
    if (old.type != condition.type) continue;
    if (old.status == condition.status && old.reason == condition.reason && old.message == condition.message)
      return false;
    old = std::move(condition);
    return true;
  }
  if (condition.status == "False") return false;
  status.conditions.push_back(std::move(condition));
  return true;
}

class Planner {
 public:
  explicit Planner(const JobInput& input) : in_(input) {
    plan_.status = job_.status;
    if (!plan_.status.uncountedTerminatedPods) plan_.status.uncountedTerminatedPods.emplace();
    for (const std::string& uid : plan_.status.uncountedTerminatedPods->succeeded) uncounted_.insert(uid);
    for (const std::string& uid : plan_.status.uncountedTerminatedPods->failed) uncounted_.insert(uid);
  }

  JobPlan run() {
    look_at_pods();
    if (!plan_.status.startTime && !suspended_) plan_.status.startTime = api::Time{in_.now_unix_ms};
    look_at_ends();
    if (indexed_) look_at_indexes();
    find_end();
    if (plan_.end) {
      if (in_.settled || announced_ || !plan_.end->success) plan_.remove = active_;
      if (!in_.settled) plan_.end.reset();  // the informer may not show all pods yet
    } else {
      manage();
    }
    count_pods();
    track();
    announce_end();
    return std::move(plan_);
  }

 private:
  struct Pod {
    PodPointer pod;
    const JobPod* job;
    bool tracked;  // the pod still has the Job finalizer
  };

  std::int32_t completions() const { return job_.spec.completions.value_or(0); }
  bool has_index(const Pod& p) const { return p.job->index >= 0 && p.job->index < completions(); }
  // Whether the Job counts this pod.
  bool valid(const Pod& p) const { return p.tracked && (!indexed_ || has_index(p)); }
  // A pod that is being deleted counts as failed, unless the Job waits for the pod to terminate.
  bool failed(const Pod& p) const {
    if (p.pod->phase == "Failed") return true;
    return !waits_for_end_ && p.pod->metadata.deleting && p.pod->phase != "Succeeded";
  }
  bool ignored(const Pod& p) const { return judge_failure(job_, *p.pod).action == FailureAction::kIgnore; }
  void look_again(std::int64_t ms) {
    if (plan_.recheck_ms < 0 || ms < plan_.recheck_ms) plan_.recheck_ms = std::max<std::int64_t>(ms, 1);
  }
  void end(bool success, std::string reason, std::string message) {
    plan_.end = JobEnd{success, std::move(reason), std::move(message)};
  }

  void look_at_pods();
  void look_at_ends();
  void look_at_indexes();
  void find_delayed();
  void find_end();
  void find_announced_end();
  void find_failure_of_pods();
  void find_end_of_indexes();
  std::int64_t restarts() const;
  void manage();
  void scale();
  void create(std::int32_t missing);
  std::vector<std::int32_t> missing_indexes(std::int32_t count) const;
  std::vector<PodPointer> surplus(std::int32_t at_least) const;
  void note_suspension();
  void count_pods();
  void track();
  void track(const Pod& p);
  bool may_release(const Pod& p) const;
  void announce_end();
  std::vector<IndexRange> indexes_of(const std::vector<const Pod*>& pods) const;

  const JobInput& in_;
  const Job& job_ = in_.job;
  const bool indexed_ = job_.spec.completionMode.value_or("") == "Indexed";
  const bool per_index_ = indexed_ && job_.spec.backoffLimitPerIndex.has_value();
  const bool suspended_ = job_.spec.suspend.value_or(false);
  const bool waits_for_end_ =
      job_.spec.podReplacementPolicy.value_or("") == "Failed" || job_.spec.podFailurePolicy.has_value();

  JobPlan plan_;
  TextSet uncounted_;  // uids in the status, from earlier rounds
  std::vector<Pod> pods_;
  std::vector<PodPointer> active_;
  std::int32_t terminating_ = 0;
  std::int32_t succeeded_ = 0;
  std::int32_t failed_ = 0;
  bool announced_ = false;                   // the status already announces the Job's outcome
  std::vector<IndexRange> counted_indexes_;  // the indexes that earlier rounds have counted
  std::vector<IndexRange> succeeded_indexes_;
  std::vector<IndexRange> failed_indexes_;
  std::vector<IndexRange> active_indexes_;
  // The last failed pod of each index. Its replacement needs the failure counts that this pod carries.
  std::map<std::int32_t, const Pod*> delayed_;
  std::size_t new_indexes_ = 0;
};

void Planner::look_at_pods() {
  static const JobPod kNone;
  for (const PodPointer& pod : in_.pods) {
    const JobPod* job = pod->job ? pod->job.get() : &kNone;
    pods_.push_back({pod, job, job->tracked && !in_.released.contains(pod->metadata.uid)});
    if (pod->active()) active_.push_back(pod);
    if (pod->metadata.deleting && !pod->finished()) ++terminating_;
  }
  if (!indexed_) return;
  std::stable_sort(pods_.begin(), pods_.end(),
                   [](const Pod& a, const Pod& b) { return a.job->index < b.job->index; });
}

// Processes the pods that have ended since the status was written.
void Planner::look_at_ends() {
  std::int64_t last_success = 0;
  std::vector<std::int64_t> failures;
  for (const Pod& p : pods_) {
    if (!valid(p) || uncounted_.contains(p.pod->metadata.uid)) continue;
    if (p.pod->phase == "Succeeded") {
      ++succeeded_;
      last_success = std::max(last_success, p.job->finished_ms);
    } else if (failed(p)) {
      failures.push_back(p.job->finished_ms);
      if (!ignored(p)) ++failed_;
    }
  }
  plan_.failures = succeeded_ > 0 ? JobFailures() : in_.failures;
  for (const std::int64_t finished_ms : failures) {
    if (succeeded_ > 0 && finished_ms <= last_success) continue;
    ++plan_.failures.count;
    plan_.failures.last_unix_ms = std::max(plan_.failures.last_unix_ms, finished_ms);
  }
  const auto& uncounted = *plan_.status.uncountedTerminatedPods;
  succeeded_ += job_.status.succeeded + static_cast<std::int32_t>(uncounted.succeeded.size());
  failed_ += job_.status.failed + static_cast<std::int32_t>(uncounted.failed.size());
}

std::vector<IndexRange> Planner::indexes_of(const std::vector<const Pod*>& pods) const {
  std::set<std::int32_t> indexes;
  for (const Pod* p : pods) {
    if (has_index(*p)) indexes.insert(p->job->index);
  }
  std::vector<IndexRange> ranges;
  for (const std::int32_t index : indexes) ranges.push_back({index, index});
  return api::join_job_indexes(ranges, {});
}

void Planner::look_at_indexes() {
  std::vector<const Pod*> active, succeeded, failed_for_good;
  for (const Pod& p : pods_) {
    if (p.pod->active()) active.push_back(&p);
    if (!valid(p)) continue;
    if (p.pod->phase == "Succeeded") succeeded.push_back(&p);
    if (!per_index_ || !failed(p)) continue;
    const FailureAction action = judge_failure(job_, *p.pod).action;
    const bool last = p.job->failures >= *job_.spec.backoffLimitPerIndex;
    if (action == FailureAction::kFailIndex || (last && action != FailureAction::kIgnore))
      failed_for_good.push_back(&p);
  }
  active_indexes_ = indexes_of(active);
  counted_indexes_ = api::known_job_indexes(job_.status.completedIndexes, completions());
  succeeded_indexes_ = api::join_job_indexes(counted_indexes_, indexes_of(succeeded));
  succeeded_ = static_cast<std::int32_t>(api::count_job_indexes(succeeded_indexes_));
  if (!per_index_) return;
  failed_indexes_ =
      api::join_job_indexes(api::known_job_indexes(job_.status.failedIndexes.value_or(""), completions()),
                            indexes_of(failed_for_good));
  find_delayed();
}

void Planner::find_delayed() {
  const auto before = [](const Pod& p) { return std::int64_t{p.job->failures} + p.job->ignored_failures; };
  for (const Pod& p : pods_) {
    if (!valid(p) || !failed(p)) continue;
    const std::int32_t index = p.job->index;
    if (api::has_job_index(succeeded_indexes_, index) || api::has_job_index(failed_indexes_, index) ||
        api::has_job_index(active_indexes_, index)) {
      continue;
    }
    const Pod*& last = delayed_[index];
    if (last == nullptr || (before(*last) <= before(p) && last->job->finished_ms <= p.job->finished_ms))
      last = &p;
  }
}

// --- how the Job ends ------------------------------------------------------------------------------

void Planner::find_announced_end() {
  for (const bool success : {true, false}) {
    const char* type = success ? "SuccessCriteriaMet" : "FailureTarget";
    const JobCondition* condition = find_condition(job_.status.conditions, type);
    if (condition == nullptr || condition->status != "True") continue;
    announced_ = true;
    return end(success, condition->reason, condition->message);
  }
}

void Planner::find_failure_of_pods() {
  if (!job_.spec.podFailurePolicy) return;
  for (const Pod& p : pods_) {
    if (!failed(p)) continue;
    Failure failure = judge_failure(job_, *p.pod);
    if (failure.action == FailureAction::kFailJob)
      return end(false, "PodFailurePolicy", std::move(failure.message));
  }
}

// Returns the number of container restarts. There are none with restartPolicy Never.
std::int64_t Planner::restarts() const {
  std::int64_t count = 0;
  if (job_.spec.template_.spec.restartPolicy != "OnFailure") return count;
  for (const Pod& p : pods_) {
    if (p.pod->phase == "Running" || p.pod->phase == "Pending") count += p.job->restarts;
  }
  return count;
}

void Planner::find_end() {
  find_announced_end();
  if (!plan_.end) find_failure_of_pods();
  if (plan_.end) return;
  const std::int64_t limit = job_.spec.backoffLimit.value_or(6);
  const std::int64_t restarted = restarts();
  if (failed_ > limit || (restarted > 0 && restarted >= limit))
    return end(false, "BackoffLimitExceeded", "Job has reached the specified backoff limit");
  if (job_.spec.activeDeadlineSeconds && !suspended_) {
    // Timestamps have whole seconds. The deadline is capped, because it may be large enough to overflow.
    const std::int64_t seconds = std::min<std::int64_t>(*job_.spec.activeDeadlineSeconds, INT32_MAX);
    const std::int64_t left = plan_.status.startTime->unix_ms + seconds * 1000 - in_.now_unix_ms;
    if (left <= 0) return end(false, "DeadlineExceeded", "Job was active longer than specified deadline");
    look_again(left);
  }
  if (indexed_) find_end_of_indexes();
}

void Planner::find_end_of_indexes() {
  const std::int64_t lost = api::count_job_indexes(failed_indexes_);
  if (job_.spec.maxFailedIndexes && lost > *job_.spec.maxFailedIndexes) {
    return end(false, "MaxFailedIndexesExceeded",
               "Job has exceeded the specified maximal number of failed indexes");
  }
  if (lost > 0 && lost + succeeded_ >= completions())
    return end(false, "FailedIndexes", "Job has failed indexes");
  if (auto why = early_success(job_, succeeded_indexes_)) end(true, "SuccessPolicy", std::move(*why));
}

// --- which pods there are --------------------------------------------------------------------------

void Planner::manage() {
  const bool managed = in_.settled && !job_.metadata.deletionTimestamp;
  if (managed) scale();
  const bool over = active_.size() == plan_.remove.size() && plan_.create.empty();
  const bool enough = job_.spec.completions ? succeeded_ >= completions() : succeeded_ > 0;
  if (in_.settled && over && enough)
    end(true, "CompletionsReached", "Reached expected number of succeeded pods");
  else if (managed)
    note_suspension();
}

void Planner::scale() {
  const auto active = static_cast<std::int32_t>(active_.size());
  std::int32_t wanted = job_.spec.parallelism.value_or(1);
  if (job_.spec.completions)
    wanted = std::clamp(completions() - succeeded_, 0, wanted);
  else if (succeeded_ > 0)
    wanted = active;  // running pods continue, and no new pods are created
  if (suspended_) wanted = 0;
  plan_.remove_uncounted = true;
  plan_.remove = suspended_ ? active_ : surplus(std::max(0, active - wanted));
  if (!plan_.remove.empty() || suspended_) return;
  const std::int32_t missing = wanted - active - (waits_for_end_ ? terminating_ : 0);
  if (missing > 0) create(std::min(missing, kMostChanged));
}

// The pods to delete. An Indexed Job always deletes pods with a missing or duplicate index.
std::vector<PodPointer> Planner::surplus(std::int32_t at_least) const {
  std::vector<PodPointer> remove, left;
  if (indexed_) {
    std::map<std::int32_t, PodPointer> best;
    for (const Pod& p : pods_) {
      if (!p.pod->active()) continue;
      if (!has_index(p)) {
        remove.push_back(p.pod);
        continue;
      }
      PodPointer& kept = best[p.job->index];
      if (kept == nullptr) {
        kept = p.pod;
      } else {
        const bool worse = goes_before(*p.pod, *kept);
        remove.push_back(worse ? p.pod : kept);
        if (!worse) kept = p.pod;
      }
    }
    for (auto& [index, pod] : best) left.push_back(std::move(pod));
  } else {
    left = active_;
  }
  if (remove.size() < static_cast<std::size_t>(at_least)) {
    std::stable_sort(left.begin(), left.end(),
                     [](const PodPointer& a, const PodPointer& b) { return goes_before(*a, *b); });
    left.resize(std::min(left.size(), static_cast<std::size_t>(at_least) - remove.size()));
    remove.insert(remove.end(), left.begin(), left.end());
  }
  if (remove.size() > kMostChanged) remove.resize(kMostChanged);
  return remove;
}

void Planner::create(std::int32_t missing) {
  const std::int64_t now = in_.now_unix_ms;
  if (!per_index_) {
    const std::int64_t wait = wait_after(plan_.failures.count, plan_.failures.last_unix_ms, now);
    if (wait > 0) return look_again(std::max(wait, kShortestRecheckMs));
  } else if (plan_.failures.count >= kFailuresWithoutPause &&
             std::abs(now - plan_.failures.last_unix_ms) < kShortestRecheckMs) {
    // The back-off applies per index. Without this pause, a Job whose pods fail immediately would create pods
    // for further indexes in a tight loop.
    return look_again(kShortestRecheckMs);
  }
  if (!indexed_) {
    plan_.create.resize(static_cast<std::size_t>(missing));
    return;
  }
  std::int64_t shortest = -1;
  for (const std::int32_t index : missing_indexes(missing)) {
    NewJobPod next{.index = index};
    if (const auto last = delayed_.find(index); last != delayed_.end()) {
      const Pod& old = *last->second;
      const std::int64_t failures = std::int64_t{old.job->failures} + old.job->ignored_failures + 1;
      if (const std::int64_t wait = wait_after(failures, old.job->finished_ms, now); wait > 0) {
        shortest = shortest < 0 ? wait : std::min(shortest, wait);
        continue;
      }
      const bool counts = !ignored(old);
      next.failures = old.job->failures + (counts ? 1 : 0);
      next.ignored_failures = old.job->ignored_failures + (counts ? 0 : 1);
    }
    plan_.create.push_back(next);
  }
  if (shortest > 0) look_again(std::max(shortest, kShortestRecheckMs));
}

// The lowest indexes that have neither succeeded nor failed, and have no pod.
std::vector<std::int32_t> Planner::missing_indexes(std::int32_t count) const {
  std::vector<IndexRange> taken = api::join_job_indexes(succeeded_indexes_, active_indexes_);
  taken = api::join_job_indexes(taken, failed_indexes_);
  if (waits_for_end_) {
    std::vector<const Pod*> terminating;
    for (const Pod& p : pods_) {
      if (p.pod->metadata.deleting && !p.pod->finished()) terminating.push_back(&p);
    }
    taken = api::join_job_indexes(taken, indexes_of(terminating));
  }
  taken.push_back({completions(), completions()});
  std::vector<std::int32_t> missing;
  std::int64_t next = 0;
  for (const IndexRange& range : taken) {
    for (; next < range.first && missing.size() < static_cast<std::size_t>(count); ++next)
      missing.push_back(static_cast<std::int32_t>(next));
    next = std::max(next, range.last + 1);
  }
  return missing;
}

void Planner::note_suspension() {
  const std::int64_t now = in_.now_unix_ms;
  if (suspended_) {
    if (!change_condition(plan_.status,
                          make_condition("Suspended", "True", "JobSuspended", "Job suspended", now)))
      return;
    plan_.events.push_back({false, "Suspended", "Job suspended"});
    plan_.status.startTime.reset();
  } else if (change_condition(plan_.status,
                              make_condition("Suspended", "False", "JobResumed", "Job resumed", now))) {
    plan_.events.push_back({false, "Resumed", "Job resumed"});
    plan_.status.startTime = api::Time{now};  // the deadline counts from here
  }
}

// --- the status ------------------------------------------------------------------------------------

void Planner::count_pods() {
  const auto ready = [](const std::vector<PodPointer>& pods) {
    return static_cast<std::int32_t>(
        std::count_if(pods.begin(), pods.end(), [](const PodPointer& pod) { return pod->ready; }));
  };
  const auto removed = static_cast<std::int32_t>(plan_.remove.size());
  plan_.status.active = static_cast<std::int32_t>(active_.size()) - removed;
  plan_.status.ready = ready(active_) - ready(plan_.remove);
  plan_.status.terminating = terminating_ + removed;
}

bool Planner::may_release(const Pod& p) const {
  if (job_.metadata.deletionTimestamp || plan_.end || p.pod->phase == "Succeeded") return true;
  if (!failed(p)) return false;
  const auto delayed = delayed_.find(p.job->index);
  return delayed == delayed_.end() || delayed->second->pod != p.pod;
}

void Planner::track() {
  TextSet tracked;
  for (const Pod& p : pods_) {
    if (p.tracked) tracked.insert(p.pod->metadata.uid);
  }
  count_released(plan_.status, tracked);
  for (const Pod& p : pods_) {
    if (!p.tracked || !may_release(p)) continue;
    const auto& uncounted = *plan_.status.uncountedTerminatedPods;
    const std::size_t changes = new_indexes_ + uncounted.succeeded.size() + uncounted.failed.size();
    if (changes >= kMostUncounted && valid(p) && !uncounted_.contains(p.pod->metadata.uid))
      plan_.more = true;
    else
      track(p);
  }
  if (!indexed_) return;
  plan_.status.succeeded = static_cast<std::int32_t>(api::count_job_indexes(succeeded_indexes_));
  plan_.status.completedIndexes = api::write_job_indexes(succeeded_indexes_);
  if (per_index_) plan_.status.failedIndexes = api::write_job_indexes(failed_indexes_);
}

void Planner::track(const Pod& p) {
  plan_.release.push_back(p.pod);
  const std::string& uid = p.pod->metadata.uid;
  auto& uncounted = *plan_.status.uncountedTerminatedPods;
  if (!valid(p) || uncounted_.contains(uid)) return;
  if (p.pod->phase == "Succeeded") {
    if (!indexed_)
      uncounted.succeeded.push_back(uid);
    else if (!api::has_job_index(counted_indexes_, p.job->index))
      ++new_indexes_;
    return;
  }
  // If the Job has failed, the pods that still ran count as failed. If it has succeeded, they do not count.
  const bool counts = plan_.end ? !plan_.end->success || p.pod->phase == "Failed" : failed(p);
  if (counts && !ignored(p)) uncounted.failed.push_back(uid);
}

// This condition says how the Job ends. Complete or Failed follows when all pods are counted and gone.
void Planner::announce_end() {
  if (!plan_.end || announced_) return;
  change_condition(plan_.status,
                   make_condition(plan_.end->success ? "SuccessCriteriaMet" : "FailureTarget", "True",
                                  plan_.end->reason, plan_.end->message, in_.now_unix_ms));
}

}  // namespace

JobPlan plan_job(const JobInput& input) { return Planner(input).run(); }

bool is_finished(const Job& job) {
  return is_true(job.status.conditions, "Complete") || is_true(job.status.conditions, "Failed");
}

bool is_managed_elsewhere(const Job& job) {
  return job.spec.managedBy && *job.spec.managedBy != "kubernetes.io/job-controller";
}

void count_released(JobStatus& status, const TextSet& tracked) {
  if (!status.uncountedTerminatedPods) return;
  const auto count = [&](std::vector<std::string>& uids, std::int32_t& number) {
    number += static_cast<std::int32_t>(
        std::erase_if(uids, [&](const std::string& uid) { return !tracked.contains(uid); }));
  };
  count(status.uncountedTerminatedPods->succeeded, status.succeeded);
  count(status.uncountedTerminatedPods->failed, status.failed);
}

std::vector<PlannedEvent> finish_job(const Job& job, const JobPlan& plan, JobStatus& status,
                                     std::int64_t now_unix_ms) {
  const auto& uncounted = status.uncountedTerminatedPods;
  const bool all_counted = !uncounted || (uncounted->succeeded.empty() && uncounted->failed.empty());
  if (!plan.end || plan.more || !all_counted || status.terminating.value_or(0) > 0) return {};
  const JobEnd& end = *plan.end;
  change_condition(status, make_condition(end.success ? "Complete" : "Failed", "True", end.reason,
                                          end.message, now_unix_ms));
  if (!end.success) return {{true, end.reason, end.message}};
  status.completionTime = api::Time{now_unix_ms};
  std::vector<PlannedEvent> events;
  if (job.spec.completions && status.succeeded > *job.spec.completions) {
    events.push_back(
        {true, "TooManySucceededPods", "Too many succeeded pods running after completion count reached"});
  }
  events.push_back({false, "Completed", "Job completed"});
  return events;
}

}  // namespace coxswain::controllers
