// Runs the pods that the API assigns to this node. One thread at a time works on a pod. Everything that
// happens meanwhile (API changes, runtime events, probes, hooks, pulls) is posted to the pod and read at the
// start of its next sync.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "services/kubelet/pods/actions.h"
#include "services/kubelet/pods/evictions.h"
#include "services/kubelet/pods/leftovers.h"
#include "services/kubelet/pods/log_keeper.h"
#include "services/kubelet/pods/node_room.h"
#include "services/kubelet/pods/options.h"
#include "services/kubelet/pods/pod_api.h"
#include "services/kubelet/pods/pod_entries.h"
#include "services/kubelet/pods/prober.h"
#include "services/kubelet/pods/pull_records.h"
#include "services/kubelet/pods/runtime_health.h"
#include "services/kubelet/pods/status_writer.h"
#include "services/kubelet/runtime/runtime.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

class PodManager {
 public:
  PodManager(Runtime& runtime, PodApi& pod_api, VolumeManager& volumes, PodManagerOptions options);
  ~PodManager();

  // Adopts the running containers, then starts the threads. Call when the runtime answers and the pods of the
  // API are known (every one was given to set_pod), because containers without a pod are removed.
  Result<void> start();
  void stop();

  void set_pod(std::shared_ptr<const v1::Pod> pod);  // added or changed
  void pod_gone(const std::string& uid);             // deleted from the API
  void references_changed(const std::string& ns);    // a ConfigMap or Secret in `ns`
  void set_network_ready(bool ready, const std::string& why_not);
  bool runtime_ok() const { return health_.ok(); }
  std::vector<std::shared_ptr<const v1::Pod>> pods() const { return entries_.pods(); }
  std::shared_ptr<const Footprint> footprint(const std::string& uid) const;  // null: it is not known yet
  // The id of a container whose logs to show: the running or latest one, or the one before it. The
  // error is a message for users.
  Result<std::string> log_container(const std::string& ns, const std::string& pod,
                                    const std::string& container, bool previous) const;
  const LogKeeper& logs_of_deleted_pods() const { return logs_; }

 private:
  struct Worker {
    std::atomic<std::int64_t> since_ms{0};  // when the worker took its current pod; 0: it has none
    std::jthread thread;
  };
  void add_worker();
  void replace_stuck_workers(std::stop_token stop);
  void work(Worker& worker, std::stop_token stop);
  void sync(const std::string& uid);
  bool carry_out(PodEntry& entry, const Plan& plan);  // false: there is nothing more to do now
  bool waits_for_address(PodEntry& entry);
  bool refresh(PodEntry& entry);
  void publish(PodEntry& entry);
  void forget(const std::string& uid);

  void watch_loop(std::stop_token stop);
  void relist_loop(std::stop_token stop);
  void eviction_loop(std::stop_token stop);
  void sub_path_loop(std::stop_token stop);
  void evict(const Eviction& eviction);
  Result<void> relist(bool first);
  std::int64_t unix_ms() const { return options_.clock->unix_ms(); }

  Runtime& runtime_;
  PodApi& pod_api_;
  VolumeManager& volumes_;
  const PodManagerOptions options_;
  RuntimeHealth health_;
  PodEntries entries_;
  NodeRoom room_;
  StatusWriter statuses_;
  Prober prober_;
  Evictions evictions_;
  PullRecords pulls_;
  LogKeeper logs_{runtime_, *options_.clock};
  PodActions actions_;
  Leftovers leftovers_;
  std::vector<std::jthread> threads_;
  std::list<Worker> workers_;  // after start(), only replace_stuck_workers() adds workers
};

}  // namespace coxswain::kubelet
