// Smaller forms of a status, for a pod whose object has no room for the whole one. A status repeats texts of
// the pod's user, such as images, paths and termination messages. The API must still get the phase and the
// start time: without them, the scheduler does not count the pod, or counts it for ever. Pure.
#pragma once

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

// Only the start of each long text stays, and the containers have no volume mounts.
v1::PodStatus with_short_texts(v1::PodStatus status);

// Also without the statuses of containers. The kubelet's part of it takes a few KiB, whatever the pod is.
v1::PodStatus without_containers(v1::PodStatus status);

}  // namespace coxswain::kubelet
