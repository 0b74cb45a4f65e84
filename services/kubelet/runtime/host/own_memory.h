// The in-memory file systems, such as /dev, that a runtime creates for a single container.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// The ACLs of a folder take up to 128 KiB of memory, which the kernel charges to no pod. With this limit, the
// files take no more than the 64 MiB of data that fit into /dev.
inline constexpr std::uint64_t kMostOwnFiles = 512;

struct OwnMemory {
  std::string path;    // as the container sees it
  std::string device;  // "0:52"
};

// Returns the container's own memory file systems that have no limit, or a higher one. Both texts are in the
// format of /proc/PID/mountinfo. Mounts shared with the node (volumes, /dev/shm, host folders) are skipped.
Result<std::vector<OwnMemory>> own_memory(std::string_view container_mounts, std::string_view node_mounts);

// Limits the number of files in these file systems. `process` is the container's first process.
// kResourceExhausted means that the limit is already exceeded or the program evades the check, so the
// container must be killed. Does nothing if the container may mount file systems itself.
Result<void> limit_own_files(pid_t process);

}  // namespace coxswain::kubelet
