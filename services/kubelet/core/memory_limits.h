// How much memory a pod may use for volumes and for shared memory, in addition to the limits of its
// containers. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

// The size of the tmpfs of an emptyDir in memory: its sizeLimit, and never more than the memory limits of the
// pod, or than half of the node's memory. All such volumes of a pod together get at most twice that, because
// the files of an exited container no longer count toward any container's limit.
std::int64_t memory_volume_bytes(const v1::Pod& pod, const v1::EmptyDirVolumeSource& source,
                                 std::int64_t node_memory_bytes);

// How many files such a tmpfs of `bytes` can have. The ACLs of an empty folder take up to 128 KiB of memory,
// which the kernel charges to no pod.
std::int64_t memory_volume_files(const v1::Pod& pod, std::int64_t bytes);

// The sysctls for System V shared memory, message queues and semaphores. These objects belong to the sandbox:
// they outlive the container that created them, and then count toward no container's limit. So they have the
// same limit as the pod's memory volumes.
std::map<std::string, std::string> ipc_settings(const v1::Pod& pod, std::int64_t node_memory_bytes);

}  // namespace coxswain::kubelet
