#include "services/kubelet/pods/pod_entries.h"

#include <algorithm>

#include "services/kubelet/core/resize.h"

namespace coxswain::kubelet {

void PodEntry::start_failed(const std::string& container, const std::string& reason,
                            const std::string& message, std::int64_t retry_at_ms) {
  StartNote& note = memory.notes[container];
  note.reason = reason;
  note.message = message;
  note.retry_at_ms = retry_at_ms;
}

void PodEntry::set_pod(std::shared_ptr<const v1::Pod> wanted, const v1::Pod& allocated) {
  if (same_size(*wanted, allocated)) {
    pod = std::move(wanted);
    resized = nullptr;
    memory.pending_resize.reset();
    return;
  }
  pod = std::make_shared<const v1::Pod>(with_size_of(*wanted, allocated));
  resized = std::move(wanted);
}

PodEntries::PodEntries()
    : queue_({.namespace_of = [this](const std::string& uid) { return namespace_of(uid); }}) {}

std::string PodEntries::namespace_of(const std::string& uid) const {
  const std::lock_guard lock(mutex_);
  if (const auto pod = wanted_.find(uid); pod != wanted_.end()) return pod->second->metadata.namespace_;
  const auto gone = gone_.find(uid);
  return gone == gone_.end() ? "" : gone->second;
}

void PodEntries::set_pod(std::shared_ptr<const v1::Pod> pod) {
  const std::string uid = pod->metadata.uid;
  const std::lock_guard lock(mutex_);
  wanted_[uid] = std::move(pod);
  gone_.erase(uid);
  EntryPtr& entry = entries_[uid];
  if (!entry) entry = std::make_shared<PodEntry>();
}

void PodEntries::pod_gone(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  const auto was = wanted_.extract(uid);
  if (was && entries_.contains(uid)) gone_[uid] = was.mapped()->metadata.namespace_;
}

std::vector<std::shared_ptr<const v1::Pod>> PodEntries::pods() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::shared_ptr<const v1::Pod>> out;
  for (const auto& [uid, pod] : wanted_) out.push_back(pod);
  return out;
}

std::shared_ptr<const v1::Pod> PodEntries::pod(const std::string& uid) const {
  const std::lock_guard lock(mutex_);
  const auto it = wanted_.find(uid);
  return it == wanted_.end() ? nullptr : it->second;
}

PodEntries::EntryPtr PodEntries::find(const std::string& uid) const {
  const std::lock_guard lock(mutex_);
  const auto it = entries_.find(uid);
  return it == entries_.end() ? nullptr : it->second;
}

std::map<std::string, PodEntries::EntryPtr> PodEntries::all() const {
  const std::lock_guard lock(mutex_);
  return entries_;
}

void PodEntries::erase(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  entries_.erase(uid);
  gone_.erase(uid);
}

std::size_t PodEntries::gone_pods(const std::string& ns) const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(
      std::count_if(gone_.begin(), gone_.end(), [&](const auto& pod) { return pod.second == ns; }));
}

void PodEntries::post(const std::string& uid, const std::string& topic, PodEntry::Change change) {
  const EntryPtr entry = find(uid);
  if (!entry) return;
  {
    const std::lock_guard lock(entry->inbox_mutex);
    const auto waiting = std::find_if(entry->inbox.begin(), entry->inbox.end(),
                                      [&](const auto& posted) { return posted.first == topic; });
    if (waiting == entry->inbox.end())
      entry->inbox.emplace_back(topic, std::move(change));
    else
      waiting->second.swap(change);
  }
  queue_.add(uid);
}

void PodEntries::mark_dirty(const std::string& uid, const std::string& id) {
  const EntryPtr entry = find(uid);
  if (!entry) return;
  {
    const std::lock_guard lock(entry->inbox_mutex);
    entry->dirty.insert(id);
  }
  queue_.add(uid);
}

}  // namespace coxswain::kubelet
