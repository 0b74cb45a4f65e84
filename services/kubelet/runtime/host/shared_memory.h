// The memory that the containers of a pod share, at /dev/shm.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

inline constexpr std::uint64_t kMostSharedFiles = 2048;

// Limits the number of files in /dev/shm; runtimes limit only its size. The ACLs of an empty folder take up
// to 128 KiB, which is charged to no pod and is not freed by killing a process. Does nothing if the sandbox
// uses the node's /dev/shm (`hostIPC`), or if the runtime's mounts are not visible here. `end` is the suffix
// of the runtime's mount path, and contains the sandbox id.
Result<void> limit_shared_files(const std::string& end);

}  // namespace coxswain::kubelet
