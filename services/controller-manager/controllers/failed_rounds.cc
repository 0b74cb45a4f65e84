#include "services/controller-manager/controllers/failed_rounds.h"

#include <algorithm>
#include <functional>

namespace coxswain::controllers {
namespace {

constexpr std::size_t kMaxRounds = 10;  // the back-off has reached its maximum by this round

bool failed(const PodView& pod) { return pod.phase == "Failed" || (pod.metadata.deleting && pod.disrupted); }

}  // namespace

FailedRounds remember_failures(FailedRounds before, const std::vector<PodPointer>& pods) {
  for (const auto& pod : pods) {
    if (failed(*pod)) before.push_back(pod->metadata.created_ms);
  }
  std::sort(before.begin(), before.end(), std::greater<>());
  FailedRounds rounds;
  std::int64_t last = 0;
  for (const std::int64_t made : before) {
    if (rounds.size() == kMaxRounds || (!rounds.empty() && last - made > 2 * kLongestFailureWaitMs)) break;
    if (rounds.empty() || last - made >= kFirstFailureWaitMs) rounds.push_back(made);
    last = made;
  }
  return rounds;
}

std::int64_t no_pods_before(const FailedRounds& rounds) {
  if (rounds.empty()) return 0;
  std::int64_t wait = kFirstFailureWaitMs;
  for (std::size_t i = 1; i < rounds.size(); ++i) wait = std::min(2 * wait, kLongestFailureWaitMs);
  return rounds[0] + wait;
}

FailedPlaces FailureMemory::remember(const std::string& owner, const std::vector<PodPointer>& pods,
                                     std::string (*place)(const PodView& pod)) {
  std::map<std::string, std::vector<PodPointer>> now;
  for (const auto& pod : pods) {
    if (failed(*pod)) now[place(*pod)].push_back(pod);
  }
  const std::lock_guard lock(mutex_);
  const auto known = owners_.find(owner);
  if (now.empty()) return known == owners_.end() ? FailedPlaces() : known->second;
  FailedPlaces& places = owners_[owner];
  for (const auto& [name, failures] : now) places[name] = remember_failures(places[name], failures);
  return places;
}

void FailureMemory::forget(const std::string& owner) {
  const std::lock_guard lock(mutex_);
  owners_.erase(owner);
}

}  // namespace coxswain::controllers
