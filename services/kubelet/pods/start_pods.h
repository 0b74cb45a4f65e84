// Starts the pods of a new kubelet process, as soon as the container runtime answers and all pods of the node
// are known.
#pragma once

#include <functional>
#include <stop_token>

#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Waits until the runtime answers and `synced` says that `pods` has all pods of the API. Then it adopts the
// running containers, and starts the workers. Returns false on a stop request.
bool start_pods(Runtime& runtime, PodManager& pods, const std::function<bool()>& synced,
                std::stop_token stop);

}  // namespace coxswain::kubelet
