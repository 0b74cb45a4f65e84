#include "services/scheduler/queue.h"

#include <algorithm>

namespace coxswain::scheduler {
namespace {

constexpr std::int64_t kBackoffMinMs = 1'000;
constexpr std::int64_t kBackoffMaxMs = 10'000;
constexpr std::int64_t kUnschedulableMaxMs = 300'000;

std::int64_t backoff_ms(int attempts) {
  std::int64_t delay = kBackoffMinMs;
  for (int i = 1; i < attempts && delay < kBackoffMaxMs; ++i) delay *= 2;
  return std::min(delay, kBackoffMaxMs);
}

bool held_back(const PodInfo& pod, Plugins plugins) {
  return std::any_of(plugins.begin(), plugins.end(), [&](const Plugin& plugin) {
    return plugin.pre_enqueue != nullptr && !plugin.pre_enqueue(pod);
  });
}

unsigned awaited_events(const Queue::Entry& entry) {
  unsigned events = entry.refused_by.empty() ? kNodeAdded : 0U;
  for (const Plugin* plugin : entry.refused_by) events |= plugin->retry_on;
  return events;
}

bool helps(const ClusterChange& change, const Queue::Entry& entry) {
  return entry.refused_by.empty() ||
         std::any_of(entry.refused_by.begin(), entry.refused_by.end(),
                     [&](const Plugin* plugin) { return may_help(*plugin, *entry.pod, change); });
}

bool update_helps(const Queue::Entry& entry, const PodInfo& now) {
  return std::any_of(entry.refused_by.begin(), entry.refused_by.end(), [&](const Plugin* plugin) {
    return plugin->update_helps != nullptr && plugin->update_helps(*entry.pod, now);
  });
}

}  // namespace

void Queue::unlink(const Slot& slot) {
  const std::string key = slot.entry.pod->key();
  timed_.erase({slot.due_ms, key});
  if (slot.subqueue == Subqueue::kUnschedulable)
    unschedulable_.erase(awaited_events(slot.entry), slot.entry.pod->ns, key);
}

void Queue::place(Slot slot, Subqueue where, std::int64_t due_ms) {
  const std::string key = slot.entry.pod->key();
  if (const auto old = entries_.find(key); old != entries_.end()) unlink(old->second);
  slot.subqueue = where;
  slot.due_ms = due_ms;
  const PodInfo& pod = *slot.entry.pod;
  if (where == Subqueue::kActive)
    active_.set({pod.ns, key, pod.priority, slot.entry.queued_ms, slot.entry.failed_ms});
  else
    active_.erase(key);
  if (where == Subqueue::kBackoff || where == Subqueue::kUnschedulable) timed_.insert({due_ms, key});
  if (where == Subqueue::kUnschedulable) unschedulable_.insert(awaited_events(slot.entry), pod.ns, key);
  entries_.insert_or_assign(key, std::move(slot));
}

void Queue::set(PodPointer pod, std::int64_t now_ms) {
  const std::string key = pod->key();
  const auto old = entries_.find(key);
  Slot slot;
  bool helped = false;
  if (old != entries_.end() && old->second.entry.pod->uid == pod->uid) {
    slot = old->second;
    helped = update_helps(slot.entry, *pod);
  }
  slot.entry.pod = std::move(pod);
  if (slot.entry.queued_ms == 0) slot.entry.queued_ms = now_ms;
  const std::int64_t due_ms = slot.due_ms;
  Subqueue where = slot.subqueue;
  if (held_back(*slot.entry.pod, plugins_))
    where = Subqueue::kGated;
  else if (where == Subqueue::kGated)
    where = Subqueue::kActive;
  place(std::move(slot), where, due_ms);
  // Other updates, such as the condition that the scheduler itself writes, are no reason to try again.
  if (helped && where == Subqueue::kUnschedulable) retry(key, now_ms);
}

void Queue::remove(const std::string& key) {
  const auto at = entries_.find(key);
  if (at == entries_.end()) return;
  unlink(at->second);
  active_.erase(key);
  entries_.erase(at);
}

void Queue::move_due(std::int64_t now_ms) {
  while (!timed_.empty() && timed_.begin()->first <= now_ms) {
    Slot slot = entries_.at(timed_.begin()->second);
    place(std::move(slot), Subqueue::kActive, 0);
  }
  for (const std::string& key : unschedulable_.take_due(now_ms)) retry(key, now_ms);
}

std::optional<Queue::Entry> Queue::pop(std::int64_t now_ms) {
  move_due(now_ms);
  if (active_.empty()) return std::nullopt;
  const std::string key = active_.pop();
  Entry entry = entries_.at(key).entry;
  remove(key);
  ++entry.attempts;
  return entry;
}

void Queue::add_unschedulable(Entry entry, std::vector<const Plugin*> refused_by, std::int64_t now_ms) {
  if (entries_.contains(entry.pod->key())) return;  // a newer version came meanwhile
  entry.failed_ms = now_ms;
  entry.refused_by = std::move(refused_by);
  place({std::move(entry), Subqueue::kActive, 0}, Subqueue::kUnschedulable, now_ms + kUnschedulableMaxMs);
}

void Queue::add_backoff(Entry entry, std::int64_t now_ms) {
  if (entries_.contains(entry.pod->key())) return;
  entry.failed_ms = now_ms;
  const std::int64_t due_ms = now_ms + backoff_ms(entry.attempts);
  place({std::move(entry), Subqueue::kActive, 0}, Subqueue::kBackoff, due_ms);
}

// Retries the pod at once if its back-off is over, and otherwise when it ends.
void Queue::retry(const std::string& key, std::int64_t now_ms) {
  Slot slot = entries_.at(key);
  const std::int64_t due_ms = slot.entry.failed_ms + backoff_ms(slot.entry.attempts);
  if (due_ms <= now_ms)
    place(std::move(slot), Subqueue::kActive, 0);
  else
    place(std::move(slot), Subqueue::kBackoff, due_ms);
}

void Queue::try_again(const std::string& key, std::int64_t now_ms) {
  const auto at = entries_.find(key);
  if (at != entries_.end() && at->second.subqueue == Subqueue::kUnschedulable) retry(key, now_ms);
}

void Queue::on_change(const ClusterChange& change, std::int64_t now_ms) {
  std::vector<std::string> keys;
  unschedulable_.for_each(change.events, now_ms, [&](const std::string& key) {
    if (helps(change, entries_.at(key).entry)) keys.push_back(key);
  });
  for (const std::string& key : keys) retry(key, now_ms);
}

std::int64_t Queue::next_due_ms(std::int64_t now_ms) const {
  if (!active_.empty()) return now_ms;
  const std::int64_t missed_ms = unschedulable_.next_due_ms();
  if (timed_.empty()) return missed_ms;
  return missed_ms < 0 ? timed_.begin()->first : std::min(timed_.begin()->first, missed_ms);
}

}  // namespace coxswain::scheduler
