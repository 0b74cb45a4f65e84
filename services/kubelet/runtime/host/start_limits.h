// runc makes the mounts of a container inside its control group, but sets the limits of that group only
// afterwards. A pod can make this work very large, for example with mount paths that are links to deep
// folders. So the kubelet watches the group during the start.
#pragma once

#include <string>

#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Whether the container uses too much of a resource whose limit runc has not set yet. `mount` is the folder
// where control groups are mounted.
bool start_exceeds_limits(const std::string& id, const ContainerSize& size, const std::string& mount);

// Like Runtime::start(), but kills a start that exceeds the limits, and returns kResourceExhausted then.
Result<void> start_within_limits(Runtime& runtime, const std::string& id, const ContainerSize& size);

}  // namespace coxswain::kubelet
