// The memory that belongs to the IPC namespace of a pod. It stays when the container that has filled it
// exits, and is then charged to no cgroup.
#pragma once

#include <cstdint>

namespace coxswain::kubelet {

// Returns the size of the System V segments, messages and semaphores, and the files in /dev/shm, as the
// process of a sandbox sees them. Returns 0 if the process has ended, or shares this memory with the kubelet.
// It takes a few system calls.
std::int64_t ipc_memory_bytes(std::int64_t sandbox_process);

}  // namespace coxswain::kubelet
