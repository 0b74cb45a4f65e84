// Saves the last lines of a container before it is removed with its pod (decision 0127).
#pragma once

#include <mutex>

#include "libs/common/base/clock.h"
#include "services/kubelet/core/kept_logs.h"
#include "services/kubelet/core/model.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Thread-safe.
class LogKeeper {
 public:
  LogKeeper(Runtime& runtime, const Clock& clock) : runtime_(runtime), clock_(clock) {}

  // The removal of the pod waits meanwhile, so its logs share a time limit, which `spent_ms` counts.
  void keep(const v1::Pod& pod, const ObservedContainer& container, std::int64_t& spent_ms);
  void expire();
  // Returns null if there is no such log.
  std::shared_ptr<const KeptLog> find(const std::string& ns, std::string_view pod, std::string_view pod_uid,
                                      std::string_view container) const;

 private:
  Runtime& runtime_;
  const Clock& clock_;
  mutable std::mutex mutex_;
  KeptLogs logs_;  // guarded by mutex_
};

}  // namespace coxswain::kubelet
