// Executes the actions in a pod's plan (core/plan.h). Each of them may be repeated.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "libs/common/threads/lanes.h"
#include "services/kubelet/core/container_spec.h"
#include "services/kubelet/core/plan.h"
#include "services/kubelet/pods/node_room.h"
#include "services/kubelet/pods/options.h"
#include "services/kubelet/pods/pod_api.h"
#include "services/kubelet/pods/pod_entries.h"
#include "services/kubelet/pods/prober.h"
#include "services/kubelet/pods/runtime_health.h"
#include "services/kubelet/pods/status_writer.h"
#include "services/kubelet/runtime/runtime.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

class LogKeeper;
class PodImages;
class PullRecords;

// Only the pod's current worker may pass its entry. Methods without an entry are thread-safe.
class PodActions {
 public:
  struct Parts {
    Runtime& runtime;
    PodApi& pod_api;
    VolumeManager& volumes;
    const PodManagerOptions& options;
    PodEntries& entries;
    RuntimeHealth& health;
    NodeRoom& room;
    StatusWriter& statuses;
    Prober& prober;
    PullRecords& pulls;
    LogKeeper& logs;
  };
  explicit PodActions(const Parts& parts);
  ~PodActions();

  bool execute(PodEntry& entry, const Action& action);  // false: sync the pod again later
  // Reads the state of a container or sandbox into `entry`. Also succeeds if it no longer exists.
  Result<void> look_at(PodEntry& entry, const std::string& id);
  void end_pulls(PodEntry& entry);  // cancels image pulls that are no longer needed
  bool set_network_ready(bool ready, const std::string& why_not);  // returns whether `ready` has changed
  void forget(const std::string& pod_uid);  // the pod is gone: cancels its hooks and pulls
  bool busy(const std::string& pod_uid);    // whether a hook or pull of the pod is still running
  void stop();

 private:
  bool prepare_volumes(PodEntry& entry);
  void look_at_tokens_later(PodEntry& entry, std::int64_t now);
  Result<std::string> runtime_handler(const v1::Pod& pod);  // "": the default
  bool create_sandbox(PodEntry& entry, const Action& action);
  bool ensure_image(PodEntry& entry, const Action& action);
  bool start_container(PodEntry& entry, const Action& action);
  bool resize_container(PodEntry& entry, const Action& action);
  // Returns the images that the runtime has to mount itself, by the name of their volume.
  Result<std::map<std::string, std::string>> mount_images(PodEntry& entry, const std::string& container);
  Result<std::string> seccomp_profile(const std::string& file) const;
  Result<ContainerSpec> make_spec(PodEntry& entry, const v1::Container& container, const Action& action);
  void post_start(PodEntry& entry, const v1::Container& container, const std::string& id);
  bool begin_kill(PodEntry& entry, const Action& action);
  bool send_term(PodEntry& entry, const std::string& id);
  bool send_kill(PodEntry& entry, const std::string& id);
  bool remove_container(PodEntry& entry, const Action& action);
  void removal_failed(PodEntry& entry, const std::string& id, const Error& error);
  bool delete_object(PodEntry& entry);
  Result<ObservedContainer> inspect(const std::string& id);
  void observe(PodEntry& entry, ObservedContainer container);
  void container_ended(PodEntry& entry, ObservedContainer& container);
  PodFacts facts(const PodEntry& entry) const;
  std::int64_t now_ms() const { return options_.clock->now_ms(); }

  Runtime& runtime_;
  PodApi& pod_api_;
  VolumeManager& volumes_;
  const PodManagerOptions& options_;
  PodEntries& entries_;
  RuntimeHealth& health_;
  NodeRoom& room_;
  StatusWriter& statuses_;
  Prober& prober_;
  LogKeeper& logs_;
  const std::unique_ptr<PodImages> images_;  // a pointer avoids including images.h here
  Lanes hooks_;                              // by pod uid
  std::mutex mutex_;
  std::optional<bool> network_ready_;  // unknown until the kubelet has read its Node; guarded by mutex_
  std::string network_message_;        // guarded by mutex_
};

}  // namespace coxswain::kubelet
