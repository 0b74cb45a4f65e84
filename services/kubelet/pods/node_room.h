// Admits pods to this node: it tracks the resources that they take, and core/admission.h decides.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "services/kubelet/core/admission.h"
#include "services/kubelet/pods/options.h"
#include "services/kubelet/pods/pod_api.h"
#include "services/kubelet/pods/pod_entries.h"

namespace coxswain::kubelet {

// Thread-safe. A pod reserves resources for as long as the API, and so the scheduler, counts it: until its
// status says that it has finished, or until it is deleted.
class NodeRoom {
 public:
  NodeRoom(PodApi& pod_api, PodEntries& entries, const PodManagerOptions& options)
      : pod_api_(pod_api), entries_(entries), options_(options) {}

  // Call it once, before the workers start. `running`: the uids of pods that have containers.
  Result<void> admit_known(const std::set<std::string>& running);
  // Admits or rejects a pod in its first sync. Returns false if the caller must try again later.
  bool admit(PodEntry& entry);
  // Allocates the resources that a pod now requests, or records in PodMemory why the resize must wait.
  void resize(PodEntry& entry);
  void release(const std::string& uid);

 private:
  bool waits_for_gone_pods(const v1::Pod& pod);
  // Admits a pod that is already running, even if the node has become too small for it.
  void adopt(const v1::Pod& pod);
  // Reserves resources for the pod, or returns why it is rejected.
  std::optional<Rejection> take(const v1::Pod& pod, const v1::Node& node);
  std::optional<Ended> judge(const v1::Pod& pod, const v1::Node& node);
  // Changes an admitted pod's reservation to its new size, or returns why the resize is pending.
  std::optional<PendingResize> change(const v1::Pod& pod, const api::Resources& allocatable);
  void wake_deferred();  // needs mutex_
  Result<v1::Node> node();
  Result<api::Resources> allocatable();

  PodApi& pod_api_;
  PodEntries& entries_;
  const PodManagerOptions& options_;
  std::mutex mutex_;
  std::map<std::string, PodRoom> room_;  // by pod uid; guarded by mutex_
  std::set<std::string> deferred_;       // uids of pods whose resize waits for capacity; guarded by mutex_
  // The uids of pods that wait for the removal of deleted pods; guarded by mutex_.
  std::set<std::string> waiting_;
  std::optional<api::Resources> allocatable_;  // guarded by mutex_
};

}  // namespace coxswain::kubelet
