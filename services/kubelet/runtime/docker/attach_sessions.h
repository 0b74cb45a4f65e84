// Attaches clients to the containers of a Docker Engine, within the limits of attach_counts.h.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "services/kubelet/runtime/docker/attach_counts.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Thread-safe.
class AttachSessions {
 public:
  explicit AttachSessions(const DockerClient& engine) : engine_(engine) {}

  // Returns when the session ends. `is_counted`: this Engine does not release its sessions.
  Result<void> run(const std::string& container, ProcessStreams& client, bool is_counted);
  // `all` are the containers of the node. The sessions of those that have ended no longer count.
  void forget_ended(const std::vector<ObservedContainer>& all);

 private:
  Result<void> count(const std::string& ns, const std::string& container);

  const DockerClient& engine_;
  std::mutex mutex_;
  AttachCounts counts_;  // guarded by mutex_
};

}  // namespace coxswain::kubelet
