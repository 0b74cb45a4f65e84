#include "services/kubelet/pods/evictions.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/cpu_time.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kRestFactor = 20;  // the pause is this many times as long as the last measurement
constexpr std::int64_t kCountPatienceMs = 30'000;  // how long a decision waits until all pods are measured
// How long a decision waits for the last evicted pod to terminate. Aborting a hung container start takes up
// to 30 s.
constexpr std::int64_t kVictimPatienceMs = 60'000;
// A node can have thousands of finished pods, so their measurements share one task queue (lane).
constexpr const char* kLaneOfFinished = "finished pods";

bool has_disk_limits(const v1::Pod& pod) {
  const DiskLimits limits = disk_limits(pod);
  return limits.pod_bytes > 0 || !limits.volume_bytes.empty();
}

}  // namespace

std::int64_t Evictions::look() {
  const Subjects pods = subjects();
  // The node is read after the pods, so its numbers include the space that cleared pods have freed.
  const std::vector<Shortage> shortages = options_.shortages ? options_.shortages() : std::vector<Shortage>();
  if (std::ranges::none_of(shortages, &Shortage::is_of_disk))
    disk_shortage_ = 0;
  else if (disk_shortage_ == 0)
    disk_shortage_ = ++disk_shortages_;
  if (disk_shortage_ == 0) wait_.reset();
  if (shortages.empty()) said_spared_ = false;
  begin_measurements(pods);
  // Without free PIDs, no pod can run a probe or serve a request, so the next eviction must follow quickly.
  const bool lacks_pids = std::ranges::contains(shortages, Shortage::Of::kProcesses, &Shortage::what);
  const std::int64_t pause_ms = options_.eviction_ms / (lacks_pids ? 10 : 1);
  if (waits_for_victims(pods)) return pause_ms;
  for (const Shortage& shortage : shortages) {
    if (shortage.is_of_disk() && waits_for_counts(pods)) return options_.eviction_ms / 10;
    const std::vector<Eviction> chosen = relieve(shortage, candidates(shortage, pods));
    if (chosen.empty()) continue;
    for (const Eviction& eviction : chosen) {
      victims_.insert(eviction.pod_uid);
      evict_(eviction);
    }
    victims_until_ms_ = now_ms() + kVictimPatienceMs;
    wait_.reset();
    return pause_ms;
  }
  wait_.reset();
  if (!shortages.empty() && !std::exchange(said_spared_, true)) {
    log_warning(
        "this node is short of a resource, but evicting pods would free little of it: check what else uses "
        "it on this machine",
        {{"resource", resource_name(shortages.front())}});
  }
  return options_.eviction_ms;
}

// The pods that still hold resources on this node.
Evictions::Subjects Evictions::subjects() const {
  Subjects out;
  for (auto& pod : entries_.pods()) {
    const PodEntries::EntryPtr entry = entries_.find(pod->metadata.uid);
    if (!entry) continue;
    const std::lock_guard lock(entry->inbox_mutex);
    if (!entry->footprint || entry->footprint->cleared) continue;
    out[pod->metadata.uid] = {pod, entry->footprint, entry->footprint->over || entry->evicted_ms.has_value()};
  }
  return out;
}

// A shortage ends the pause between measurements for all pods, because the pod that causes it may have been
// small when it was last measured. A finished or evicted pod does not grow, and is measured once for each
// shortage.
void Evictions::begin_measurements(const Subjects& pods) {
  const std::int64_t now = now_ms();
  const std::lock_guard lock(mutex_);
  std::erase_if(measurements_, [&](const auto& known) { return !pods.contains(known.first); });
  for (const auto& [uid, subject] : pods) {
    const bool over = subject.over;
    if (disk_shortage_ == 0 && (over || !has_disk_limits(*subject.pod))) continue;
    Measurement& last = measurements_[uid];
    const bool is_needed = disk_shortage_ != 0 && !is_current(last, subject);
    if (last.busy_since_ms || (!is_needed && (over || now < last.due_ms))) continue;
    last.busy_since_ms = now;
    lanes_.run(over ? kLaneOfFinished : uid,
               [this, subject = subject, shortage = disk_shortage_](const std::stop_token& stop) {
                 measure(subject, shortage, stop);
               });
  }
}

bool Evictions::is_current(const Measurement& measurement, const Subject& subject) const {
  return measurement.shortage == disk_shortage_ && measurement.over == subject.over;
}

void Evictions::measure(const Subject& subject, int shortage, const std::stop_token& stop) {
  const std::string& uid = subject.pod->metadata.uid;
  {
    const std::lock_guard lock(mutex_);
    if (const auto own = measurements_.find(uid); own != measurements_.end()) own->second.has_turn = true;
  }
  const std::int64_t began = now_ms(), began_cpu_us = thread_cpu_us();
  PodUse use = measure_disk(*subject.pod, *subject.footprint, volumes_, shortage != 0, stop);
  if (stop.stop_requested()) return;
  if (!subject.over) {
    if (auto why = exceeded_limit(*subject.pod, use)) evict_({uid, *std::move(why)});
  }
  // Deleted files count only during a shortage, because Kubernetes does not count them for limits.
  if (shortage != 0) add_deleted_files(use, *subject.footprint, uid, volumes_, stop);
  const std::int64_t ended = now_ms(), processor_ms = (thread_cpu_us() - began_cpu_us) / 1000;
  const std::lock_guard lock(mutex_);
  const auto own = measurements_.find(uid);
  if (own == measurements_.end()) return;
  own->second = {std::nullopt, false, 0, processor_ms, std::move(use), shortage, subject.over};
  // Pods with many files share one CPU budget for measurements, so they do not delay smaller pods.
  std::int64_t shared_ms = 0;
  for (const auto& [other, last] : measurements_)
    shared_ms += last.over ? 0 : std::min(last.processor_ms, processor_ms);
  own->second.due_ms =
      ended + std::max(std::max(ended - began, shared_ms) * kRestFactor, options_.eviction_ms / 2);
}

bool Evictions::waits_for_victims(const Subjects& pods) {
  std::erase_if(victims_, [&](const std::string& uid) { return !pods.contains(uid); });
  return !victims_.empty() && now_ms() < victims_until_ms_;
}

bool Evictions::waits_for_counts(const Subjects& pods) {
  const std::int64_t now = now_ms();
  if (!wait_) {
    wait_ = Wait{{}, now + kCountPatienceMs};
    for (const auto& [uid, subject] : pods) wait_->pods.insert(uid);
  }
  if (now >= wait_->until_ms) return false;
  const std::lock_guard lock(mutex_);
  return std::any_of(pods.begin(), pods.end(), [&](const auto& pod) {
    const auto& [uid, subject] = pod;
    const Measurement& last = measurements_[uid];
    return wait_->pods.contains(uid) && !victims_.contains(uid) && !is_current(last, subject) &&
           now - last.busy_since_ms.value_or(now) < kCountPatienceMs;
  });
}

// Returns the candidates for an eviction. For a disk shortage, wait_ must be set. An unmeasured pod is left
// out if it arrived too late, or if its measurement is queued behind that of another finished pod.
std::vector<Candidate> Evictions::candidates(const Shortage& shortage, const Subjects& pods) {
  std::vector<Candidate> out;
  ProcessCensus census;
  for (const auto& [uid, subject] : pods) {
    if (victims_.contains(uid)) continue;  // a slow victim must not block further evictions
    if (shortage.what == Shortage::Of::kMemory) {
      out.push_back(
          {subject.pod.get(), subject.over, measure_memory(*subject.pod, *subject.footprint, volumes_)});
      continue;
    }
    if (shortage.what == Shortage::Of::kProcesses) {
      out.push_back(
          {subject.pod.get(), subject.over, measure_processes(*subject.pod, *subject.footprint, census)});
      continue;
    }
    const std::lock_guard lock(mutex_);
    const Measurement& last = measurements_[uid];
    if (is_current(last, subject))
      out.push_back({subject.pod.get(), subject.over, last.use});
    else if (wait_->pods.contains(uid) && (!subject.over || last.has_turn))
      out.push_back({subject.pod.get(), subject.over, std::nullopt});
  }
  return out;
}

}  // namespace coxswain::kubelet
