#include "services/scheduler/active_pods.h"

namespace coxswain::scheduler {

void ActivePods::set(const Pod& pod) {
  const auto at = pods_.find(pod.key);
  if (at != pods_.end() && at->second.pod == pod) return;
  erase(pod.key);
  pods_.emplace(pod.key, Known{pod, ++number_});
  lane_of(pod)[pod.priority].insert(pod.ns, {pod.failed_ms, pod.queued_ms, number_, pod.key});
}

void ActivePods::erase(const std::string& key) {
  const auto at = pods_.find(key);
  if (at == pods_.end()) return;
  const auto& [pod, number] = at->second;
  Lane& lane = lane_of(pod);
  const auto equals = lane.find(pod.priority);
  equals->second.erase(pod.ns, {pod.failed_ms, pod.queued_ms, number, key});
  if (equals->second.empty()) lane.erase(equals);
  pods_.erase(at);
}

bool ActivePods::new_pod_is_next() const {
  if (new_.empty() || failed_.empty()) return failed_.empty();
  if (retries_ >= kRetriesInARow) return true;
  const std::int32_t best_new = new_.begin()->first, best_failed = failed_.begin()->first;
  return best_new != best_failed ? best_new > best_failed : retries_ > 0;
}

// Selects the highest priority. After kFirstInARow consecutive pods, it selects one of the lower priorities,
// round-robin.
ActivePods::Lane::iterator ActivePods::next_new() {
  const auto highest = new_.begin();
  if (new_.size() == 1) first_ = 0;
  if (new_.size() == 1 || ++first_ <= kFirstInARow) return highest;
  first_ = 0;
  auto other = new_.upper_bound(other_);  // the next lower priority
  if (other == new_.end() || other == highest) other = std::next(highest);
  other_ = other->first;
  return other;
}

std::string ActivePods::pop() {
  const bool is_new = new_pod_is_next();
  retries_ = is_new ? 0 : retries_ + 1;
  Lane& lane = is_new ? new_ : failed_;
  const auto equals = is_new ? next_new() : lane.begin();
  std::string key = equals->second.pop().key;
  if (equals->second.empty()) lane.erase(equals);
  pods_.erase(key);
  return key;
}

}  // namespace coxswain::scheduler
