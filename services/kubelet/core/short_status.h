// Shortens a status that would make the Pod object too large. A status repeats user-supplied text, such as
// images, paths and termination messages. The API must still get the phase and the start time: without them,
// the scheduler either ignores the pod's requests or never releases them. Pure.
#pragma once

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

// Truncates long texts, and removes the volume mounts of the containers.
v1::PodStatus with_short_texts(v1::PodStatus status);

// Like with_short_texts(), but also removes the container statuses. The kubelet's part of the result takes a
// few KiB for any pod.
v1::PodStatus without_containers(v1::PodStatus status);

}  // namespace coxswain::kubelet
