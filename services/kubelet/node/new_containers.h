// Sets additional limits on sandboxes and containers that have just started: their cgroups do not limit
// everything that the pods of a node share.
#pragma once

#include <stop_token>

#include "libs/common/base/result.h"
#include "services/kubelet/core/resources.h"
#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Limits the processes and the shared memory of a pod, and connects it to the network. Call it before
// programs of the pod start.
Result<void> prepare_sandbox(const ObservedContainer& sandbox, Runtime& runtime, const NodeCapacity& node,
                             PodNetwork& network);

// Limits the socket buffers of a container or sandbox, and the files that it keeps in memory. A program that
// had too many files before the limit was set is killed. Its container starts again later, as after other
// failures.
void limit_memory(const ObservedContainer& running, Runtime& runtime);

class PodManager;

// systemd resets the limit for the processes of all pods, and the setting of end_together(), whenever it
// reloads its units or a container is resized. So this sets them again regularly, until `stop`. It also
// adapts the limits of socket buffers to resized containers.
void keep_limits(const PodManager& pods, const NodeCapacity& node, std::stop_token stop);

}  // namespace coxswain::kubelet
