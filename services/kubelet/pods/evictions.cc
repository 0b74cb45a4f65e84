#include "services/kubelet/pods/evictions.h"

#include <time.h>

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kRestFactor = 20;  // times as long as the last measurement took
// How long a decision waits for the measurement of a pod, and for the end of the last pod that was evicted.
constexpr std::int64_t kPatienceMs = 30'000;
// A node can have thousands of finished pods, so they share one lane.
constexpr const char* kLaneOfFinished = "finished pods";

std::int64_t thread_processor_ms() {
  timespec now{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

bool has_disk_limits(const v1::Pod& pod) {
  const DiskLimits limits = disk_limits(pod);
  return limits.pod_bytes > 0 || !limits.volume_bytes.empty();
}

}  // namespace

std::int64_t Evictions::look() {
  const Subjects pods = subjects();
  // The node is read after the pods, so it shows the room of those that are cleared.
  const std::vector<Shortage> shortages = options_.shortages ? options_.shortages() : std::vector<Shortage>();
  if (std::all_of(shortages.begin(), shortages.end(),
                  [](const auto& s) { return s.what == Shortage::Of::kMemory; }))
    disk_shortage_ = 0;
  else if (disk_shortage_ == 0)
    disk_shortage_ = ++disk_shortages_;
  if (shortages.empty()) said_spared_ = false;
  begin_measurements(pods);
  if (waits_for_victims(pods)) return options_.eviction_ms;
  for (const Shortage& shortage : shortages) {
    const auto measured = candidates(shortage, pods);
    if (!measured) return options_.eviction_ms / 10;
    const std::vector<Eviction> chosen = relieve(shortage, *measured);
    if (chosen.empty()) continue;
    for (const Eviction& eviction : chosen) {
      victims_.insert(eviction.pod_uid);
      evict_(eviction);
    }
    victims_until_ms_ = system_clock().now_ms() + kPatienceMs;
    return options_.eviction_ms;
  }
  if (!shortages.empty() && !std::exchange(said_spared_, true)) {
    log_warning("this node is short of a resource, but evicting pods would free little of it: make room",
                {{"resource", resource_name(shortages.front())}});
  }
  return options_.eviction_ms;
}

// The pods that hold something on this node.
Evictions::Subjects Evictions::subjects() const {
  Subjects out;
  for (auto& pod : entries_.pods()) {
    const PodEntries::EntryPtr entry = entries_.find(pod->metadata.uid);
    if (!entry) continue;
    const std::lock_guard lock(entry->inbox_mutex);
    if (entry->footprint && !entry->footprint->cleared) out[pod->metadata.uid] = {pod, entry->footprint};
  }
  return out;
}

// A shortage ends the rest of all pods, because the pod that causes it may have been small when it was last
// measured. A pod that is over does not grow, and is measured once for each shortage.
void Evictions::begin_measurements(const Subjects& pods) {
  const std::int64_t now = system_clock().now_ms();
  const std::lock_guard lock(mutex_);
  std::erase_if(measurements_, [&](const auto& known) { return !pods.contains(known.first); });
  for (const auto& [uid, subject] : pods) {
    const bool over = subject.footprint->over;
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
  return measurement.shortage == disk_shortage_ && measurement.over == subject.footprint->over;
}

void Evictions::measure(const Subject& subject, int shortage, const std::stop_token& stop) {
  const std::string& uid = subject.pod->metadata.uid;
  const std::int64_t began = system_clock().now_ms(), began_processor = thread_processor_ms();
  PodUse use = measure_disk(*subject.pod, *subject.footprint, volumes_, shortage != 0, stop);
  if (stop.stop_requested()) return;
  const std::int64_t ended = system_clock().now_ms(), processor_ms = thread_processor_ms() - began_processor;
  if (!subject.footprint->over) {
    if (auto why = exceeded_limit(*subject.pod, use)) evict_({uid, *std::move(why)});
  }
  const std::lock_guard lock(mutex_);
  const auto own = measurements_.find(uid);
  if (own == measurements_.end()) return;
  own->second = {std::nullopt, 0, processor_ms, std::move(use), shortage, subject.footprint->over};
  // Pods with many files share their part of the processor, and do not lengthen the rest of smaller ones.
  std::int64_t shared_ms = 0;
  for (const auto& [other, last] : measurements_)
    shared_ms += last.over ? 0 : std::min(last.processor_ms, processor_ms);
  own->second.due_ms =
      ended + std::max(std::max(ended - began, shared_ms) * kRestFactor, options_.eviction_ms / 2);
}

bool Evictions::waits_for_victims(const Subjects& pods) {
  std::erase_if(victims_, [&](const std::string& uid) { return !pods.contains(uid); });
  return !victims_.empty() && system_clock().now_ms() < victims_until_ms_;
}

std::optional<std::vector<Candidate>> Evictions::candidates(const Shortage& shortage, const Subjects& pods) {
  const std::int64_t now = system_clock().now_ms();
  std::vector<Candidate> out;
  for (const auto& [uid, subject] : pods) {
    if (victims_.contains(uid)) continue;  // it is slow to end, and must not protect the others
    Candidate& candidate =
        out.emplace_back(Candidate{subject.pod.get(), subject.footprint->over, std::nullopt});
    if (shortage.what == Shortage::Of::kMemory) {
      candidate.use = measure_memory(*subject.pod, *subject.footprint, volumes_);
      continue;
    }
    const std::lock_guard lock(mutex_);
    const Measurement& last = measurements_[uid];
    if (is_current(last, subject))
      candidate.use = last.use;
    else if (now - last.busy_since_ms.value_or(now) < kPatienceMs)
      return std::nullopt;
  }
  return out;
}

}  // namespace coxswain::kubelet
