// How long controllers wait before they replace pods that fail again and again.
//
// A pod that a kubelet refuses, or that is evicted at once, is replaced. The replacement may fail in the same
// way, so the wait doubles with each round of such pods. The wait counts from the creation of the failed
// pods, so a pod that ran for longer than the wait is replaced at once. For a released pod, it counts from
// the release. Rounds more than ten minutes apart count as unrelated.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "libs/client/informer.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/text_map.h"
#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {

inline constexpr std::int64_t kFirstFailureWaitMs = 2'000;  // times in objects are whole seconds
inline constexpr std::int64_t kLongestFailureWaitMs = 300'000;

// The creation times of pods that have failed, in Unix time.
using FailedRounds = std::vector<std::int64_t>;

// Adds the rounds of `pods` to the earlier rounds, because failed pods may be deleted soon. The result has
// one time per round, the latest first, and only as many rounds as affect the wait.
FailedRounds remember_failures(FailedRounds before, const std::vector<PodPointer>& pods);
// When pods may be created again, in Unix time; 0: now.
std::int64_t no_pods_before(const FailedRounds& rounds);

// The failed rounds of one owner, by node (DaemonSet) or by pod name (StatefulSet). Each node or name has its
// own back-off, because the owner's other pods may be healthy.
using FailedPlaces = std::map<std::string, FailedRounds>;
inline constexpr std::size_t kMostPlaces = 10'000;  // per owner; twice the nodes of a large cluster

// The pods of one ReplicaSet that have failed since it last created pods without a wait. Only their
// replacements wait, so that a node that lets its pods fail does not hold back the pods of other nodes.
class FailedPods {
 public:
  static constexpr std::size_t kMost = 1'000;
  explicit FailedPods(std::int64_t since_unix_ms) : since_ms_(since_unix_ms) {}
  void add(const PodView& pod);
  // Returns how many of the `missing` pods wait, or nothing if too many have failed to count them.
  std::optional<int> count(int missing);

 private:
  std::int64_t since_ms_;
  TextSet uids_;
  int unreplaced_ = 0;
};

// Remembers, for each owner, when its rounds of failed pods were created. Thread-safe.
class FailureMemory {
 public:
  // `place` returns a pod's key in FailedPlaces.
  explicit FailureMemory(std::string (*place)(const PodView& pod)) : place_(place) {}

  // Also remembers the pods that their owner, an object of this `kind`, has released, and evicted
  // pods that disappear before it is reconciled. Call it before the controller watches the pods, so that the
  // reconciliation knows of them.
  void watch(client::Informer<PodView>& pods, const client::ResourceInfo& kind, const Clock& clock);
  // The result contains only keys with failed pods.
  FailedPlaces remember(const std::string& owner, const std::vector<PodPointer>& pods);
  void forget(const std::string& owner);  // call it when the owner is deleted
  // See FailedPods. The count is unknown until begin_count() is called.
  void begin_count(const std::string& owner, std::int64_t now_unix_ms);
  std::optional<int> count(const std::string& owner, int missing);

 private:
  void add(const std::string& owner, const std::vector<PodPointer>& failed);  // requires mutex_
  // Returns the pod as its owner last had it, if the change is a failure that the owner cannot see later.
  // Requires mutex_.
  PodPointer lost_pod(const client::Change<PodView>& change, std::int64_t now_unix_ms);

  std::string (*const place_)(const PodView& pod);
  std::mutex mutex_;
  TextMap<FailedPlaces> owners_;  // by key; guarded by mutex_
  TextMap<FailedPods> counts_;    // by key; guarded by mutex_
  TextSet relabelled_;  // the uids of owned pods whose labels a client has changed; guarded by mutex_
};

}  // namespace coxswain::controllers
