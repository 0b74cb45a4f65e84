// The cgroups of pods. The containers of all pods are in one cgroup (`coxswain`, or `coxswain.slice` where
// systemd manages them), which limits their processes and threads. The remaining PIDs are reserved for the
// node, so users and daemons can always start a process.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// Pure. Returns the cgroup of all pods, given the text of a container's /proc/PID/cgroup. Returns "" if the
// container is outside of that cgroup, like containers of earlier releases.
std::string pods_group(const std::string& groups);

// Sets the limit if it is not set. `process` may belong to any container of any pod.
Result<void> limit_processes(pid_t process, std::int64_t most);

// Counts the processes and threads of all pods.
std::int64_t count_processes_of_pods();

// Pure. Returns the cgroup v2 file that makes the OOM killer kill all processes of a container together, or
// "" if there is none. `groups` is the same as for pods_group().
std::string end_together_file(const std::string& groups);

// Makes the OOM killer kill all processes of a container together. Otherwise it kills only one, the container
// keeps running, and a program that restarts the process fills the kernel log. `process` belongs to the
// container.
Result<void> end_together(pid_t process);

}  // namespace coxswain::kubelet
