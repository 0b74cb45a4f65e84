#include "services/kubelet/node/new_containers.h"

#include <sys/types.h>

#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "services/kubelet/node/process_limit.h"
#include "services/kubelet/pods/footprint.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/runtime/host/end_process.h"
#include "services/kubelet/runtime/host/socket_limit.h"

namespace coxswain::kubelet {

Result<void> prepare_sandbox(const ObservedContainer& sandbox, Runtime& runtime, const NodeCapacity& node,
                             PodNetwork& network) {
  const auto process = static_cast<pid_t>(sandbox.process);
  if (const auto limited = limit_processes(process, most_processes(node)); !limited.ok())
    log_warning("cannot set the PID limit of a pod, so it could use all PIDs of this node",
                {{"error", limited.error().message}});
  if (const auto limited = runtime.limit_shared_files(sandbox); !limited.ok())
    log_warning(
        "cannot limit the number of files in a pod's /dev/shm, so they could use all memory of this node",
        {{"pod", sandbox.pod_uid}, {"error", limited.error().message}});
  return network.connect(sandbox);
}

void limit_memory(const ObservedContainer& running, Runtime& runtime) {
  update_socket_limit(running.id);
  if (!running.sandbox) {
    if (const auto together = end_together(static_cast<pid_t>(running.process)); !together.ok())
      log_warning(
          "when a container exceeds its memory limit, the kernel may kill only some of its "
          "processes",
          {{"error", together.error().message}});
  }
  const auto limited = runtime.limit_own_files(running);
  if (limited.ok()) return;
  const bool end = limited.error().code == ErrorCode::kResourceExhausted;
  log_warning(end ? "killing a container, because it could fill the memory of this node with empty files"
                  : "cannot limit the number of files in a container's /dev, so they could use all memory of "
                    "this node",
              {{"pod", running.pod_namespace + "/" + running.pod_name},
               {"container", running.name},
               {"error", limited.error().message}});
  if (end) (void)runtime.kill(running.id);
}

// Errors are ignored: the container may have just ended, and other errors were logged at its start.
void keep_limits(const PodManager& pods, const NodeCapacity& node, std::stop_token stop) {
  constexpr std::int64_t kEveryMs = 10'000;
  const auto set_limits = [&] {
    for (const auto& pod : pods.pods()) {
      const std::shared_ptr<const Footprint> footprint = pods.footprint(pod->metadata.uid);
      if (footprint == nullptr) continue;
      for (const Footprint::Container& c : footprint->containers) {
        if (c.running) update_socket_limit(c.id);
        if (!c.running || !in_container(static_cast<pid_t>(c.process), c.id))
          continue;  // the PID may be reused
        (void)limit_processes(static_cast<pid_t>(c.process), most_processes(node));
        (void)end_together(static_cast<pid_t>(c.process));
      }
    }
  };
  while (sleep_for_ms(kEveryMs, stop)) contain("limits of pods", set_limits);
}

}  // namespace coxswain::kubelet
