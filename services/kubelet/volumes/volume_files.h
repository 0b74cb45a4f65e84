// Computes the contents of configMap, secret, downwardAPI and projected volumes. Pure.
#pragma once

#include "services/kubelet/core/env.h"
#include "services/kubelet/core/volume_kinds.h"
#include "services/kubelet/volumes/atomic_writer.h"

namespace coxswain::kubelet {

// The size limit for the files of all volumes of a pod together: one big ConfigMap can be named a thousand
// times. Most of them are in memory that is charged to no container. Each file and folder takes a page at
// least.
inline constexpr std::size_t kMostFileBytes = 16 << 20;
inline constexpr std::size_t kPageBytes = 4096;

// The error is the message of a FailedMount event. `left` is the remaining budget in bytes, and is reduced by
// the size of the files.
Result<VolumeFiles> volume_files(const v1::Pod& pod, const v1::Volume& volume, const PodFacts& facts,
                                 const ObjectSource& objects, std::size_t& left);

bool show_metadata(const v1::Pod& pod);  // whether a volume exposes the pod's labels or annotations

// The shortest lifetime of the tokens in the pod's volumes, or 0 if there are none.
std::int64_t token_seconds(const v1::Pod& pod);

}  // namespace coxswain::kubelet
