// Runtime over Kubernetes' Container Runtime Interface v1, as containerd 1.6 and newer serve it. The kubelet
// has to see the processes and the mounts of the runtime. Decision 0035 says why.
#pragma once

#include <memory>
#include <string>

#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// `owner` is written on every sandbox and container as a label; only those with it are seen. `folder` is
// made, and gets the logs of containers. Does not connect yet.
Result<std::unique_ptr<Runtime>> make_cri_runtime(const std::string& endpoint, const std::string& owner,
                                                  const std::string& folder);

}  // namespace coxswain::kubelet
