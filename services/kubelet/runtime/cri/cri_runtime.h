// Runtime over Kubernetes' Container Runtime Interface v1. Some protections need the kubelet to see the
// processes and the mounts of the runtime (decision 0035).
#pragma once

#include <memory>
#include <string>

#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// What happens to a pod if the kubelet cannot see the process of its sandbox.
enum class HiddenSandboxes { kRefused, kAllowed };

// `owner` is written on every sandbox and container as a label; only those with it are seen. `folder` is
// created, and holds the container logs. Does not connect yet.
Result<std::unique_ptr<Runtime>> make_cri_runtime(const std::string& endpoint, const std::string& owner,
                                                  const std::string& folder,
                                                  HiddenSandboxes hidden = HiddenSandboxes::kRefused);

}  // namespace coxswain::kubelet
