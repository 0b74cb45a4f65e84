// Removes the containers and folders of pods that were deleted while this kubelet was not watching the API,
// and old containers of finished pods. It also kills deleted and evicted pods whose workers are blocked.
#pragma once

#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "libs/common/threads/lanes.h"
#include "services/kubelet/pods/options.h"
#include "services/kubelet/pods/pod_entries.h"
#include "services/kubelet/pods/runtime_health.h"
#include "services/kubelet/runtime/runtime.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

// Thread-safe.
class Leftovers {
 public:
  Leftovers(Runtime& runtime, VolumeManager& volumes, PodEntries& entries, RuntimeHealth& health,
            const PodManagerOptions& options)
      : runtime_(runtime), volumes_(volumes), entries_(entries), health_(health), options_(options) {}

  // `all`: the runtime's list. The removals run in background threads. The first call after the kubelet
  // starts waits a few seconds for them, and reports folders that may belong to a user.
  void clear(const std::vector<ObservedContainer>& all, bool first);
  void stop() { clearing_.stop(); }

 private:
  void report_others() const;
  void clear_remains(const std::vector<ObservedContainer>& all);
  bool must_not_run(const std::string& uid) const;
  void end_held_pods(const std::vector<ObservedContainer>& all);
  void end_earlier_starts(const std::vector<ObservedContainer>& all, bool first);
  void kill_aside(const std::string& uid, std::vector<ObservedContainer> containers);
  void clear_aside(const std::string& uid, std::function<void()> work);
  void remove_orphans(const std::vector<ObservedContainer>& all);
  void wait_for_orphans();
  void remove_orphan(const std::string& uid, const std::vector<ObservedContainer>& containers);

  Runtime& runtime_;
  VolumeManager& volumes_;
  PodEntries& entries_;
  RuntimeHealth& health_;
  const PodManagerOptions& options_;
  std::mutex mutex_;
  std::set<std::string> cleared_now_;  // the pods in clearing_; guarded by mutex_
  // The containers that an earlier kubelet has created, and that have not started yet. Guarded by mutex_.
  std::set<std::string> earlier_starts_;
  std::int64_t earlier_starts_end_ms_ = 0;  // guarded by mutex_
  Lanes clearing_{1};                       // by pod uid
};

}  // namespace coxswain::kubelet
