// Kills processes in a container from outside the container.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <string_view>

namespace coxswain::kubelet {

// Kills a process and its descendants. The kernel reuses process ids, so `is_ours` is called for each process
// only when its id can no longer be reused. Processes whose parent has ended belong to the container, and
// keep running. Returns false if `pid` was not ours, or could not be killed.
bool end_process(pid_t pid, const std::function<bool(pid_t)>& is_ours);

// Kills all processes in a container. Returns false if it had none.
bool end_container(std::string_view container_id);

// Whether a process is in a container: its cgroups are named after the container.
bool in_container(pid_t pid, std::string_view container_id);

}  // namespace coxswain::kubelet
