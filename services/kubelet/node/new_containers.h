// Sets additional limits on sandboxes and containers that have just started: their control groups do not
// limit everything that the pods of a node share.
#pragma once

#include "libs/common/base/result.h"
#include "services/kubelet/core/resources.h"
#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Limits the processes and the shared memory of a pod, and connects it to the network. Call it before
// programs of the pod start.
Result<void> prepare_sandbox(const ObservedContainer& sandbox, Runtime& runtime, const NodeCapacity& node,
                             PodNetwork& network);

// Limits the files that a container or sandbox keeps in memory. A program that exceeded the limit before it
// was set is killed. Its container starts again later, as after other failures.
void limit_memory(const ObservedContainer& running, Runtime& runtime);

}  // namespace coxswain::kubelet
