// runc creates the mounts of a container inside its cgroup, but sets the limits of that cgroup only
// afterwards. A pod can make this work very expensive, for example with mount paths that are links to deep
// folders. So the kubelet watches the cgroup while the container starts.
#pragma once

#include <string>

#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Whether the container uses too much of a resource whose limit runc has not set yet. `mount` is the folder
// where cgroups are mounted.
bool start_exceeds_limits(const std::string& id, const ContainerSize& size, const std::string& mount);

// Like Runtime::start(), but kills the container and returns kResourceExhausted if it exceeds the limits
// while starting.
Result<void> start_within_limits(Runtime& runtime, const std::string& id, const ContainerSize& size);

}  // namespace coxswain::kubelet
