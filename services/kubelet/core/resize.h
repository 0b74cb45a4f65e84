// A pod can get more or less CPU and memory while it runs. Its size, the requests and limits of the pod and
// its containers, is then known in three states:
//
//   wanted      the spec in the API
//   allocated   what the node has reserved: the spec of the pod that the plan and the status see
//   in effect   what a container has: PodMemory::old_sizes, while it differs from the allocated size
//
// The status in the API shows the last two, and a restarted kubelet reads them from there. Pure.
#pragma once

#include <optional>

#include "libs/api/rules/resources.h"
#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

// Whether two versions of a pod have the same size.
bool same_size(const v1::Pod& a, const v1::Pod& b);
v1::Pod with_size_of(v1::Pod pod, const v1::Pod& other);
// Returns the pod with the container resources that its status reports.
v1::Pod with_reported_size(v1::Pod pod);
// Whether an earlier kubelet may have exited in the middle of a resize.
bool may_be_resizing(const v1::Pod& pod);

// Checks whether a pod's requests can change from `has` to `wanted`. `others` holds the requests of the
// node's other pods. Returns nullopt if the node has enough capacity.
std::optional<PendingResize> why_no_resize(const api::Resources& has, const api::Resources& wanted,
                                           const api::Resources& others, const api::Resources& allocatable);

// Records the old sizes of the containers that must be resized when the pod gets the size of `now`. With
// `all`, this includes containers whose own size is unchanged.
void note_old_sizes(const v1::Pod& before, const v1::Pod& now, const ObservedPod& observed, bool all,
                    PodMemory& memory);

// Whether the container's resizePolicy requires a restart to change from `has` to the resources in its spec.
bool resize_restarts(const v1::Container& container, const v1::ResourceRequirements& has);

}  // namespace coxswain::kubelet
