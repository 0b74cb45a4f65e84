#include "services/scheduler/scheduler.h"

#include <algorithm>
#include <functional>
#include <map>
#include <typeindex>
#include <utility>

#include "libs/client/api_client.h"
#include "libs/client/core_kinds.h"
#include "libs/client/pods.h"
#include "libs/client/without_managers.h"
#include "libs/common/base/sleep.h"
#include "libs/common/log/log.h"
#include "libs/common/metrics/metrics.h"

namespace coxswain::scheduler {
namespace {

constexpr std::size_t kMaxTasks = 1000;

// Watches a kind that a plugin reads, and passes each object to `take`. It passes null for a deleted object.
class KindInformer : public client::InformerCore {
 public:
  using Take = std::function<void(const std::string& key, std::shared_ptr<const void> object)>;

  KindInformer(client::ApiClient& client, const Kind& kind, Take take)
      : InformerCore(client, type_of(kind), {}) {
    add_core_handler(
        [take = std::move(take)](client::ChangeType type, const Pointer&, const Pointer& object) {
          const Kept& kept = *static_cast<const Kept*>(object.get());
          take(kept.key, type == client::ChangeType::kDeleted ? nullptr : kept.object);
        });
  }

 private:
  struct Kept {
    std::string key, version;
    std::shared_ptr<const void> object;
  };

  static Type type_of(const Kind& kind) {
    const auto decode = [read = kind.read](const json::Value& value) -> Decoded {
      auto kept = std::make_shared<Kept>();
      kept->key = client::object_key(value.get_string_path({"metadata", "namespace"}),
                                     value.get_string_path({"metadata", "name"}));
      kept->version = value.get_string_path({"metadata", "resourceVersion"});
      kept->object = read(value);
      const std::string key = kept->key;
      return {std::move(kept), key};
    };
    return {{kind.group, kind.version, kind.kind, kind.plural, kind.namespaced}, decode, version_of};
  }
  static const std::string& version_of(const void* object) {
    return static_cast<const Kept*>(object)->version;
  }
};

client::ObjectRef ref_of(const PodInfo& pod) { return client::ref_to_pod(pod.ns, pod.name, pod.uid); }

}  // namespace

void from_json(const json::Value& value, PodView& view) {
  api::core::v1::Pod pod;
  api::from_json(value, pod);
  view.metadata = {pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid,
                   pod.metadata.resourceVersion};
  view.info = pod_info(pod);
  for (const auto& condition : pod.status.conditions) {
    if (condition.type == "PodScheduled" && condition.status == "False" &&
        condition.reason == "Unschedulable")
      view.unschedulable = hash_text(condition.message);
  }
}

Scheduler::Scheduler(client::ApiClient& client, SchedulerOptions options, Clock& clock)
    : client_(client),
      options_(std::move(options)),
      clock_(clock),
      events_(client, options_.scheduler_name, "", clock),
      framework_(options_.scheduler_name, seeded_random(system_random().next())) {}

void Scheduler::on_pod(const client::Change<PodView>& change) {
  PodPointer pod(change.object, &change.object->info);
  const std::string key = pod->key();
  const bool waits = change.type != client::ChangeType::kDeleted && pod->node_name.empty();
  std::lock_guard lock(mutex_);
  if (change.type == client::ChangeType::kDeleted)
    framework_.remove_pod(key, clock_.now_ms());
  else
    framework_.set_pod(std::move(pod), clock_.now_ms());
  changed_.notify_all();
  std::lock_guard reports_lock(reports_mutex_);
  if (!waits)
    reports_.forget(key);
  else if (change.object->unschedulable != 0)
    reports_.shown(change.object->info, change.object->unschedulable, clock_.now_ms());
}

void Scheduler::on_node(const client::Change<api::core::v1::Node>& change) {
  std::lock_guard lock(mutex_);
  if (change.type == client::ChangeType::kDeleted)
    framework_.remove_node(change.object->metadata.name, clock_.now_ms());
  else
    framework_.set_node(node_info(*change.object), clock_.now_ms());
  changed_.notify_all();
}

void Scheduler::on_object(const Kind& kind, const std::string& key, std::shared_ptr<const void> object) {
  std::lock_guard lock(mutex_);
  framework_.set_object(*kind.type, key, std::move(object), clock_.now_ms());
  changed_.notify_all();
}

void Scheduler::run(std::stop_token stop) {
  client::InformerSet informers(client_);
  // Finished pods use no resources, so they are not watched.
  auto& pods = informers.get<PodView>({.field_selector = "status.phase!=Succeeded,status.phase!=Failed"});
  auto& nodes = informers.get<api::core::v1::Node>();
  pods.add_handler([this](const auto& change) { on_pod(change); });
  nodes.add_handler([this](const auto& change) { on_node(change); });
  std::map<std::type_index, KindInformer> others;
  for (const Plugin& plugin : plugins()) {
    for (const Kind& kind : plugin.kinds)
      others.try_emplace(*kind.type, client_, kind, [this, &kind](const std::string& key, auto object) {
        on_object(kind, key, std::move(object));
      });
  }
  informers.start();
  for (auto& [type, informer] : others) informer.start();
  if (!informers.wait_for_sync(stop)) return;
  for (const auto& [type, informer] : others) {
    while (!informer.synced()) {
      if (!sleep_for_ms(5, stop)) return;
    }
  }
  std::vector<std::jthread> binders;
  for (int i = 0; i < options_.binders; ++i)
    binders.emplace_back([this](std::stop_token done) { work(done); });
  const std::jthread reporter([this](std::stop_token done) { report(done); });
  loop(stop);
  informers.stop();
}

void Scheduler::loop(std::stop_token stop) {
  constexpr std::int64_t kMostLockedMs = 20;
  std::unique_lock lock(mutex_);
  std::int64_t locked_ms = clock_.now_ms();
  while (!stop.stop_requested()) {
    // Pauses when binds pile up behind a slow api-server, because more decisions would only use more memory.
    // Also releases the lock regularly, so that watches and binders can run even while thousands of
    // unschedulable pods are retried.
    if (const bool is_slow = backlogged(); is_slow || clock_.now_ms() - locked_ms >= kMostLockedMs) {
      lock.unlock();
      sleep_for_ms(is_slow ? 10 : 2, stop);
      lock.lock();
      locked_ms = clock_.now_ms();
      continue;
    }
    if (auto task = framework_.next(clock_.now_ms())) {
      submit(std::move(*task));
      continue;
    }
    const std::int64_t due_ms = framework_.next_due_ms(clock_.now_ms());
    const std::int64_t wait_ms = due_ms < 0 ? 60'000 : std::max<std::int64_t>(1, due_ms - clock_.now_ms());
    bool woken = false;
    changed_.wait_for(lock, stop, std::chrono::milliseconds(wait_ms),
                      [&] { return std::exchange(woken, true); });
    locked_ms = clock_.now_ms();
  }
}

void Scheduler::perform(const Task& task) {
  if (task.kind == Task::Kind::kPreempt)
    preempt(task);
  else
    send(task);
}

void Scheduler::finish(const Task& task, bool succeeded) {
  std::lock_guard lock(mutex_);
  framework_.sent(task, succeeded, clock_.now_ms());
  changed_.notify_all();
}

void Scheduler::send(const Task& task) {
  const PodInfo& pod = *task.pod;
  const Write& write = task.write;
  if (task.kind == Task::Kind::kBind) withdraw_report(pod.key());
  const auto answer =
      client_.raw(write.method, write.path, write.body, write.content_type, client::kAcceptObjects);
  if (answer.ok() && task.kind == Task::Kind::kBind)
    events_.record({ref_of(pod), client::EventType::kNormal, "Scheduled",
                    "Successfully assigned " + pod.key() + " to " + task.node});
  finish(task, answer.ok());
  // The pod is gone, or another scheduler has already bound it.
  if (answer.ok() || answer.error().code == 404 || answer.error().code == 409) return;
  const std::string& error = answer.error().message;
  log_warning("a request for a pod failed; the pod will be scheduled again",
              {{"pod", pod.key()}, {"node", task.node}, {"error", error}});
}

// Sets a condition in the status of the pod, and the nominated node if one is given ("": there is none). A
// pod of another uid is not changed.
api::ApiResult<json::Value> Scheduler::patch_status(const PodInfo& pod, json::Value condition,
                                                    std::optional<std::string> nominated_node) {
  json::Value patch = json::Value::object();
  patch["metadata"].set("uid", pod.uid);
  condition.set("observedGeneration", pod.generation);
  patch["status"].set("conditions", json::Value::array({std::move(condition)}));
  if (nominated_node)
    patch["status"].set("nominatedNodeName", nominated_node->empty() ? json::Value() : *nominated_node);
  return client_.patch_json(client::kPods, pod.ns, pod.name, client::PatchType::kStrategicMerge, patch,
                            "status");
}

void Scheduler::preempt(const Task& task) {
  const PodInfo& victim = *task.pod;
  const auto done = [](const api::Status& error) {
    return error.code == 404 || error.code == 409 || client::is_of_another_object(error);
  };
  const std::string message = options_.scheduler_name + ": preempting to accommodate a higher priority pod";
  const auto deleted = client::evict(
      client_, ref_of(victim),
      {.reason = kPreemptionByScheduler, .message = message, .needs_condition = true}, clock_.unix_ms());
  if (deleted.ok()) {
    events_.record({ref_of(victim), client::EventType::kNormal, "Preempted",
                    "Preempted by pod " + task.preemptor->uid + " on node " + task.node});
  } else if (!done(deleted.error())) {
    log_warning("cannot delete a preempted pod; the scheduler will try again",
                {{"pod", victim.key()}, {"for", task.preemptor->key()}, {"error", deleted.error().message}});
  }
  finish(task, deleted.ok() || done(deleted.error()));
}

void Scheduler::report(std::stop_token stop) {
  std::unique_lock lock(reports_mutex_);
  const auto is_next = [&] { return stop.stop_requested() || !reports_.empty(); };
  while (reports_changed_.wait(lock, stop, is_next) && !stop.stop_requested()) {
    const auto next = reports_.next(clock_.now_ms());
    reported_ = next->pod->key();
    lock.unlock();
    const bool sent = report_failure(*next);
    lock.lock();
    if (!sent) reports_.failed(*next, clock_.now_ms());
    reported_.clear();
    reports_changed_.notify_all();
    if (!sent) reports_changed_.wait_for(lock, stop, std::chrono::seconds(1), [] { return false; });
  }
}

// Cancels the pod's report, so that a bound pod is not marked unschedulable afterwards.
void Scheduler::withdraw_report(const std::string& key) {
  std::unique_lock lock(reports_mutex_);
  reports_.forget(key);
  reports_changed_.wait(lock, [&] { return reported_ != key; });
}

bool Scheduler::report_failure(const FailureReports::Report& report) {
  const PodInfo& pod = *report.pod;
  const std::string& message = report.message;
  events_.record({ref_of(pod), client::EventType::kWarning, "FailedScheduling", message});
  if (!report.changed) return true;
  json::Value condition = json::Value::object(
      {{"type", "PodScheduled"}, {"status", "False"}, {"reason", "Unschedulable"}, {"message", message}});
  // Only the first report sets lastTransitionTime.
  if (report.first) condition.set("lastTransitionTime", format_rfc3339(clock_.unix_ms()));
  const auto patched = patch_status(pod, std::move(condition), report.nominated_node);
  if (patched.ok() || client::is_not_found(patched.error()) || client::is_conflict(patched.error()))
    return true;
  // The message makes the pod too large, or the patch is invalid. A retry would only delay the reports of
  // other pods.
  const int code = patched.error().code;
  if (code == 400 || code == 413 || code == 422) return true;
  log_warning("cannot report why a pod is not scheduled",
              {{"pod", pod.key()}, {"error", patched.error().message}});
  return false;
}

void Scheduler::submit(Task task) {
  if (task.kind == Task::Kind::kReport) {
    std::lock_guard lock(reports_mutex_);
    if (reports_.add(task.pod, std::move(task.message), clock_.now_ms(), std::move(task.node)))
      reports_changed_.notify_all();
    return;
  }
  std::lock_guard lock(tasks_mutex_);
  const std::string& ns = task.pod->ns;
  tasks_.insert(ns, {++task_number_, std::move(task)});
  tasks_changed_.notify_one();
}

bool Scheduler::backlogged() {
  std::lock_guard lock(tasks_mutex_);
  return tasks_.size() >= kMaxTasks;
}

void Scheduler::work(std::stop_token stop) {
  std::unique_lock lock(tasks_mutex_);
  const auto is_next = [&] { return stop.stop_requested() || !tasks_.empty(); };
  while (tasks_changed_.wait(lock, stop, is_next) && !stop.stop_requested()) {
    const Task task = tasks_.pop().task;
    lock.unlock();
    perform(task);
    lock.lock();
  }
}

void Scheduler::write_metrics(std::string& out) const {
  std::lock_guard lock(mutex_);
  const std::string_view attempts = "scheduler_schedule_attempts_total";
  metrics::family(out, attempts, "counter", "Attempts to find a node for a pod, by result.");
  metrics::sample(out, attempts, "result=\"scheduled\"", framework_.scheduled());
  metrics::sample(out, attempts, "result=\"unschedulable\"", framework_.failed());
  metrics::family(out, "scheduler_pending_pods", "gauge", "Pods without a node.");
  metrics::sample(out, "scheduler_pending_pods", "", static_cast<std::int64_t>(framework_.queue().size()));
}

}  // namespace coxswain::scheduler
