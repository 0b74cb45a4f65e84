#include "services/scheduler/framework.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/check.h"

namespace coxswain::scheduler {
namespace {

// The API shows a pod with its node some milliseconds after the bind. When it still shows the pod without a
// node after this time, the bind is lost, for example because the store was restored from a snapshot.
constexpr std::int64_t kBindIsLostMs = 60'000;
// After this many incomplete preemption searches, the pod waits for a cluster event.
constexpr int kMostIncompleteSearches = 30;

PodPointer with(const PodPointer& pod, const Details& reserved) {
  if (reserved.values().empty()) return pod;
  auto copy = std::make_shared<PodInfo>(*pod);
  copy->details.add_all(reserved);
  return copy;
}

PodPointer leaving_node(PodInfo pod, bool leaving) {
  pod.deleting = pod.preempted = leaving;
  return std::make_shared<const PodInfo>(std::move(pod));
}

}  // namespace

Framework::Framework(std::string scheduler_name, std::unique_ptr<Random> random, Plugins plugins)
    : scheduler_name_(std::move(scheduler_name)),
      random_(std::move(random)),
      plugins_(plugins),
      queue_(plugins) {
  for (const Plugin& plugin : plugins_) {
    if (plugin.permit != nullptr) steps_.push_back({&plugin, plugin.permit});
    if (binder_ == nullptr && plugin.bind != nullptr) binder_ = &plugin;
  }
  for (const Plugin& plugin : plugins_) {
    if (plugin.pre_bind != nullptr) steps_.push_back({&plugin, plugin.pre_bind});
  }
  COX_CHECK(binder_ != nullptr);
}

// ---- Changes of objects

void Framework::set_pod(PodPointer pod, std::int64_t now_ms) {
  const std::string key = pod->key();
  if (!pod->node_name.empty()) {
    queue_.remove(key);
    drop(key);
    changed(cluster_.withdraw(key, pod->node_name), now_ms);
    // A victim stays marked as preempted: the API shows its deletion later, and the kubelet may overwrite the
    // condition.
    const auto leaving = leaving_.find(key);
    if (leaving != leaving_.end() && leaving->second == pod->uid) pod = leaving_node(*pod, true);
    changed(cluster_.set_pod(std::move(pod)), now_ms);
    return;
  }
  if (pod->deleting || pod->finished || pod->scheduler_name != scheduler_name_) {
    remove_pod(key, now_ms);
    return;
  }
  if (const auto at = assumed_.find(key); at != assumed_.end()) {
    Assumed& assumed = at->second;
    const bool lost = assumed.bound && now_ms - assumed.since_ms > kBindIsLostMs;
    if (assumed.entry.pod->uid == pod->uid && !lost) {
      assumed.entry.pod = std::move(pod);
      assume(assumed, now_ms);
      if (waiting_.contains(key)) ready_.insert(key);
      return;
    }
    drop(key);
  }
  changed(cluster_.remove_pod(key), now_ms);
  // A nomination withholds resources from other pods, so a gated pod is never nominated. A nomination in a
  // pod's status counts only when the scheduler first sees the pod, and tries it at once.
  const std::string nominated = queue_.contains(key) ? cluster_.nominated_node(key) : pod->nominated_node;
  queue_.set(pod, now_ms);
  const std::string node = queue_.holds_back(key) ? "" : nominated;
  changed(cluster_.nominate(std::move(pod), node), now_ms);
}

void Framework::remove_pod(const std::string& key, std::int64_t now_ms) {
  leaving_.erase(key);
  queue_.remove(key);
  drop(key);
  changed(cluster_.withdraw(key), now_ms);
  changed(cluster_.remove_pod(key), now_ms);
}

void Framework::set_node(NodeInfo node, std::int64_t now_ms) {
  changed(cluster_.set_node(std::move(node)), now_ms);
}

void Framework::remove_node(const std::string& name, std::int64_t now_ms) {
  changed(cluster_.remove_node(name), now_ms);
}

void Framework::set_object(const std::type_info& type, const std::string& key,
                           std::shared_ptr<const void> object, std::int64_t now_ms) {
  changed(cluster_.set_object(type, key, std::move(object)), now_ms);
}

void Framework::changed(const ClusterChange& change, std::int64_t now_ms) {
  if (change.events == 0) return;
  queue_.on_change(change, now_ms);
  for (const std::string& key : waiting_) {
    const Assumed& assumed = assumed_.find(key)->second;
    // Pods whose node is gone are checked again, too.
    if ((change.events & kNodeRemoved) != 0 || may_help(*steps_[assumed.step].plugin, *assumed.pod, change))
      ready_.insert(key);
  }
}

// ---- From the queue to the node

std::optional<Task> Framework::next(std::int64_t now_ms) {
  while (tasks_.empty()) {
    if (!ready_.empty()) {
      move_on(ready_.extract(ready_.begin()).value(), now_ms);
    } else if (!limits_.empty() && limits_.begin()->first <= now_ms) {
      move_on(limits_.extract(limits_.begin()).value().second, now_ms);
    } else if (auto entry = queue_.pop(now_ms)) {
      schedule(std::move(*entry), now_ms);
    } else {
      return std::nullopt;
    }
  }
  Task task = std::move(tasks_.front());
  tasks_.pop_front();
  return task;
}

std::int64_t Framework::next_due_ms(std::int64_t now_ms) const {
  if (!tasks_.empty() || !ready_.empty()) return now_ms;
  const std::int64_t queue_ms = queue_.next_due_ms(now_ms);
  if (limits_.empty()) return queue_ms;
  const std::int64_t limit_ms = limits_.begin()->first;
  return queue_ms < 0 ? limit_ms : std::min(queue_ms, limit_ms);
}

void Framework::schedule(Queue::Entry entry, std::int64_t now_ms) {
  Decision decision = decide(*entry.pod, cluster_, next_start_, random_->next(), plugins_);
  if (decision.nodes_total > 0) next_start_ = (next_start_ + decision.nodes_seen) % decision.nodes_total;
  if (decision.node.empty()) {
    ++failed_;
    const PodPointer pod = entry.pod;
    changed(cluster_.nominate(pod, decision.nominated_node), now_ms);
    tasks_.push_back({.pod = pod, .message = decision.message(), .node = decision.nominated_node});
    const bool searches_on = decision.is_incomplete && entry.attempts < kMostIncompleteSearches;
    queue_.add_unschedulable(std::move(entry), std::move(decision.refused_by), now_ms);
    if (searches_on) queue_.try_again(pod->key(), now_ms);
    for (const PodPointer& victim : decision.victims) preempt(victim, pod, decision.nominated_node, now_ms);
    return;
  }
  const std::string key = entry.pod->key();
  changed(cluster_.withdraw(key, decision.node), now_ms);
  Assumed& assumed = assumed_[key];
  assumed.entry = std::move(entry);
  assumed.reserved = std::move(decision.reserved);
  assumed.node = std::move(decision.node);
  assumed.attempt = ++attempts_;
  assumed.since_ms = now_ms;
  assume(assumed, now_ms);
  move_on(key, now_ms);
}

// A victim that only waits for a plugin goes back to the queue. Other victims are deleted.
void Framework::preempt(const PodPointer& victim, const PodPointer& preemptor, const std::string& node,
                        std::int64_t now_ms) {
  const std::string key = victim->key();
  if (const auto at = assumed_.find(key); at != assumed_.end() && !at->second.sending && !at->second.bound) {
    queue_.add_backoff(release(key, now_ms), now_ms);
    return;
  }
  if (victim->deleting) return;
  leaving_[key] = victim->uid;
  const PodPointer leaving = leaving_node(*victim, true);
  tasks_.push_back({.kind = Task::Kind::kPreempt, .pod = leaving, .node = node, .preemptor = preemptor});
  // Marks the victim as deleted before the API shows it, so that the preemptor does not preempt a second
  // time.
  if (!assumed_.contains(key)) changed(cluster_.set_pod(leaving), now_ms);
}

void Framework::preempted(const Task& task, bool succeeded, std::int64_t now_ms) {
  if (succeeded) return;
  const std::string key = task.pod->key();
  leaving_.erase(key);
  if (const PodPointer now = cluster_.pod(key); now != nullptr && now->uid == task.pod->uid)
    changed(cluster_.set_pod(leaving_node(*now, false)), now_ms);
  queue_.try_again(task.preemptor->key(), now_ms);
}

void Framework::assume(Assumed& assumed, std::int64_t now_ms) {
  assumed.pod = with(assumed.entry.pod, assumed.reserved);
  changed(cluster_.assume(assumed.pod, assumed.node), now_ms);
}

void Framework::move_on(const std::string& key, std::int64_t now_ms) {
  Assumed& assumed = assumed_.find(key)->second;
  if (assumed.bound) return;
  // The API requests for one pod are never reordered.
  if (assumed.sending) {
    assumed.ask_again = true;
    return;
  }
  const NodeInfo* node = cluster_.node(assumed.node);
  if (node == nullptr) {
    queue_.add_backoff(release(key, now_ms), now_ms);
    return;
  }
  while (assumed.step < steps_.size()) {
    if (!pass_step(key, assumed, *node, now_ms)) return;
  }
  send(assumed, Task::Kind::kBind, binder_->bind({*assumed.pod, *node, cluster_}));
}

bool Framework::pass_step(const std::string& key, Assumed& assumed, const NodeInfo& node,
                          std::int64_t now_ms) {
  const Step& step = steps_[assumed.step];
  Answer answer = step.ask({*assumed.pod, node, cluster_});
  stop_waiting(key, assumed);
  assumed.wait_ms = answer.wait_ms;
  const std::int64_t limit_ms = assumed.since_ms + answer.wait_ms;
  if (answer.wait_ms > 0 && limit_ms <= now_ms)
    answer.refused = "rejected due to timeout after waiting " + std::to_string(answer.wait_ms / 1000) +
                     "s at plugin " + step.plugin->name;
  if (!answer.refused.empty()) {
    refuse(key, answer.refused, now_ms);
    if (answer.try_again) queue_.try_again(key, now_ms);
    return false;
  }
  if (answer.wait_ms > 0) {
    waiting_.insert(key);
    limits_.insert({limit_ms, key});
  }
  if (answer.write) send(assumed, Task::Kind::kPreBind, std::move(*answer.write));
  if (answer.write || answer.wait_ms > 0) return false;
  start_step(assumed, assumed.step + 1, now_ms);
  return true;
}

void Framework::start_step(Assumed& assumed, std::size_t step, std::int64_t now_ms) {
  assumed.step = step;
  assumed.since_ms = now_ms;
}

void Framework::send(Assumed& assumed, Task::Kind kind, Write write) {
  assumed.sending = true;
  tasks_.push_back({.kind = kind,
                    .pod = assumed.entry.pod,
                    .node = assumed.node,
                    .write = std::move(write),
                    .attempt = assumed.attempt});
}

void Framework::sent(const Task& task, bool succeeded, std::int64_t now_ms) {
  if (task.kind == Task::Kind::kPreempt) return preempted(task, succeeded, now_ms);
  const bool bound = succeeded && task.kind == Task::Kind::kBind;
  if (bound) ++scheduled_;
  const std::string key = task.pod->key();
  const auto at = assumed_.find(key);
  // The watch may have shown the result before the response arrived.
  if (at == assumed_.end() || at->second.attempt != task.attempt) return;
  Assumed& assumed = at->second;
  assumed.sending = false;
  const bool ask_again = std::exchange(assumed.ask_again, false);
  if (!succeeded) {
    queue_.add_backoff(release(key, now_ms), now_ms);
  } else if (bound) {
    assumed.bound = true;
    assumed.since_ms = now_ms;
  } else if (assumed.wait_ms == 0) {
    start_step(assumed, assumed.step + 1, now_ms);
    ready_.insert(key);
  } else if (ask_again) {
    ready_.insert(key);
  }
}

// ---- Back to the queue

void Framework::refuse(const std::string& key, const std::string& why, std::int64_t now_ms) {
  const Plugin* plugin = steps_[assumed_.find(key)->second.step].plugin;
  Queue::Entry entry = release(key, now_ms);
  ++failed_;
  tasks_.push_back({.pod = entry.pod, .message = list_reasons(1, {{why, 1}})});
  queue_.add_unschedulable(std::move(entry), {plugin}, now_ms);
}

void Framework::stop_waiting(const std::string& key, const Assumed& assumed) {
  waiting_.erase(key);
  limits_.erase({assumed.since_ms + assumed.wait_ms, key});
}

void Framework::drop(const std::string& key) {
  const auto at = assumed_.find(key);
  if (at == assumed_.end()) return;
  stop_waiting(key, at->second);
  ready_.erase(key);
  assumed_.erase(at);
}

// Releases the pod's reservation. Pods that wait for those resources are tried before this one.
Queue::Entry Framework::release(const std::string& key, std::int64_t now_ms) {
  Queue::Entry entry = std::move(assumed_.find(key)->second.entry);
  drop(key);
  changed(cluster_.remove_pod(key), now_ms);
  return entry;
}

}  // namespace coxswain::scheduler
