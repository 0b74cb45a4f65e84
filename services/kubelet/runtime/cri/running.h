// Tracks running sandboxes and containers, and reports their events. containerd 1.6 has no stream of events,
// and Kubernetes asks it for all containers every second. Here the kernel reports when the first process of a
// container has ended, so the kubelet need not poll the runtime. Only containers without a visible process
// are polled.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/common/files/descriptor.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet::cri {

// Thread-safe.
class Running {
 public:
  Running();

  // Tracks a container that the runtime says is running. Returns false if its process is not visible, usually
  // because it has just ended. Then watch() asks the runtime about it.
  bool follow(const ObservedContainer& container, const std::string& log_folder);
  void started(const ObservedContainer& container);
  void removed(const ObservedContainer& container);
  bool has_process(const std::string& id);
  bool send_signal(const std::string& id, int signal);
  std::map<std::string, std::string> log_folders();  // by the id of the container

  // As Runtime::watch(), for one caller at a time. The runtime learns of a container's exit a moment after
  // the kernel does; `has_ended` asks the runtime.
  using HasEnded = std::function<Result<bool>(const std::string& id)>;
  Result<void> watch(const HasEnded& has_ended, const std::function<void(const RuntimeEvent&)>& on_event,
                     std::stop_token stop);

 private:
  struct Followed {
    std::string pod_uid, log_folder;
    std::shared_ptr<const Descriptor> process;  // null: the process has exited, or is not visible
    std::int64_t ask_at_ms = 0, pause_ms = 0;   // the polling schedule until the runtime reports the exit
  };
  void tell(RuntimeEvent event);
  void wake() const;
  std::vector<std::string> wait_for_ends();
  void note_answer(const std::string& id, bool ended);

  const Descriptor wake_;
  std::mutex mutex_;  // guards everything below
  std::map<std::string, Followed> followed_;
  std::vector<RuntimeEvent> events_;
};

}  // namespace coxswain::kubelet::cri
