// The memory that the containers of a pod share, at /dev/shm.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

inline constexpr std::uint64_t kMostSharedFiles = 2048;

// Runtimes limit the size of this memory, but not the number of its files. The access lists of an empty
// folder take up to 128 KiB, which the kernel counts for no pod, and which no kill of a process frees.
// Nothing happens when the sandbox has the node's /dev/shm (`hostIPC`), or when the runtime's mounts are not
// visible here. `end` is how the path of the runtime's mount ends. It has the id of the sandbox.
Result<void> limit_shared_files(const std::string& end);

}  // namespace coxswain::kubelet
