#include "services/controller-manager/controllers/failed_rounds.h"

#include <algorithm>
#include <functional>

#include "libs/controllers/ownership.h"

namespace coxswain::controllers {
namespace {

constexpr std::size_t kMaxRounds = 10;  // the back-off has reached its maximum by this round

// A pod that a rollout or a user deletes may end with the phase Failed, too. Neither such a deletion nor a
// drain causes a back-off: each needs an API request, so they cannot cause a loop. The pods of these
// workloads always restart, so the phase Succeeded is a failure, too.
bool failed(const PodView& pod) {
  return pod.metadata.deleting ? pod.disrupted && !pod.drained : pod.finished();
}

// A node may delete its own pods, and never end them. So terminating pods also count as failed if one node
// has more than 110 of them, which is the default limit for all pods of a node. `pods` have the same owner.
std::vector<PodPointer> failed_pods(const std::vector<PodPointer>& pods) {
  constexpr std::size_t kMostTerminating = 110;
  TextViewMap<std::size_t> terminating;  // by node
  for (const auto& pod : pods) {
    if (pod->metadata.deleting && !pod->node.empty()) ++terminating[pod->node];
  }
  std::vector<PodPointer> out;
  for (const auto& pod : pods) {
    if (failed(*pod) || (pod->metadata.deleting && terminating[pod->node] > kMostTerminating))
      out.push_back(pod);
  }
  return out;
}

FailedRounds add_rounds(FailedRounds before, const std::vector<PodPointer>& failures) {
  for (const auto& pod : failures) before.push_back(pod->metadata.created_ms);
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

// Users choose the names of pods and of their nodes, so an owner could collect any number of FailedPlaces
// entries.
void forget_older_half(FailedPlaces& places) {
  std::vector<FailedPlaces::iterator> all;
  for (auto at = places.begin(); at != places.end(); ++at) all.push_back(at);
  std::sort(all.begin(), all.end(), [](auto a, auto b) { return a->second.front() < b->second.front(); });
  all.resize(all.size() - kMostPlaces / 2);
  for (const auto at : all) places.erase(at);
}

}  // namespace

FailedRounds remember_failures(FailedRounds before, const std::vector<PodPointer>& pods) {
  return add_rounds(std::move(before), failed_pods(pods));
}

std::int64_t no_pods_before(const FailedRounds& rounds) {
  if (rounds.empty()) return 0;
  std::int64_t wait = kFirstFailureWaitMs;
  for (std::size_t i = 1; i < rounds.size(); ++i) wait = std::min(2 * wait, kLongestFailureWaitMs);
  return rounds[0] + wait;
}

void FailedPods::add(const PodView& pod) {
  // Times in objects are whole seconds, and come from the clock of the api-server.
  if (pod.metadata.created_ms >= since_ms_ - kFirstFailureWaitMs && uids_.size() < kMost)
    unreplaced_ += uids_.insert(pod.metadata.uid).second;
}

std::optional<int> FailedPods::count(int missing) {
  unreplaced_ = std::clamp(missing, 0, unreplaced_);  // a node can let a pod fail after it was replaced
  // Without any, the wait is due to an older pod, or the clocks differ.
  return uids_.empty() || uids_.size() == kMost ? std::nullopt : std::optional(unreplaced_);
}

void FailureMemory::begin_count(const std::string& owner, std::int64_t now_unix_ms) {
  const std::lock_guard lock(mutex_);
  counts_.insert_or_assign(owner, FailedPods(now_unix_ms));
}

std::optional<int> FailureMemory::count(const std::string& owner, int missing) {
  const std::lock_guard lock(mutex_);
  const auto known = counts_.find(owner);
  return known == counts_.end() ? std::nullopt : known->second.count(missing);
}

void FailureMemory::add(const std::string& owner, const std::vector<PodPointer>& failed) {
  if (const auto counted = counts_.find(owner); counted != counts_.end())
    for (const auto& pod : failed) counted->second.add(*pod);
  std::map<std::string, std::vector<PodPointer>> now;
  for (const auto& pod : failed) now[place_(*pod)].push_back(pod);
  for (const auto& [name, failures] : now) {
    FailedRounds& rounds = owners_[owner][name];
    rounds = add_rounds(rounds, failures);
  }
  if (!now.empty() && owners_[owner].size() > kMostPlaces) forget_older_half(owners_[owner]);
}

// A pod whose labels never matched the selector is released, and so will be its replacement. That happens if
// admission or the binding changes a selected label. It is no failure if a client takes a pod away by
// changing its labels.
PodPointer FailureMemory::lost_pod(const client::Change<PodView>& change, std::int64_t now_unix_ms) {
  const PodView& pod = *change.object;
  if (change.type == client::ChangeType::kDeleted) {
    relabelled_.erase(pod.metadata.uid);
    return pod.disrupted && !pod.drained ? change.object : nullptr;
  }
  const PodPointer& old = change.old_object;
  if (old == nullptr || controller_of(old->metadata.ownerReferences) == nullptr) return nullptr;
  if (old->node == pod.node && old->metadata.labels != pod.metadata.labels)
    relabelled_.insert(pod.metadata.uid);
  if (controller_of(pod.metadata.ownerReferences) != nullptr || relabelled_.erase(pod.metadata.uid) > 0)
    return nullptr;
  // The wait begins now, because the binding may have taken longer than the wait.
  const auto released = std::make_shared<PodView>(*old);
  released->metadata.created_ms = now_unix_ms;
  return released;
}

// The controller reconciles the owner after it has lost a pod, and calls forget() if the owner does not
// exist.
void FailureMemory::watch(client::Informer<PodView>& pods, const client::ResourceInfo& kind,
                          const Clock& clock) {
  pods.add_handler([this, kind, &clock](const client::Change<PodView>& change) {
    const std::lock_guard lock(mutex_);
    const PodPointer lost = lost_pod(change, clock.unix_ms());
    if (lost == nullptr) return;
    const std::string owner = controller_key(kind, lost->metadata.namespace_, lost->metadata.ownerReferences);
    if (!owner.empty()) add(owner, {lost});
  });
}

FailedPlaces FailureMemory::remember(const std::string& owner, const std::vector<PodPointer>& pods) {
  const std::lock_guard lock(mutex_);
  add(owner, failed_pods(pods));
  const auto known = owners_.find(owner);
  return known == owners_.end() ? FailedPlaces() : known->second;
}

void FailureMemory::forget(const std::string& owner) {
  const std::lock_guard lock(mutex_);
  owners_.erase(owner);
  counts_.erase(owner);
}

}  // namespace coxswain::controllers
