// Kernel limits that apply per user, not per container. Root in a pod is the same user as root on the
// node, so a pod could use them up, and no daemon of the node could watch a file or accept a connection
// any more.
#pragma once

#include <string>

namespace coxswain::kubelet {

// Raises these limits so far that a pod runs out of memory first. That memory is charged to the pod's cgroup.
// Higher limits are left unchanged. `proc_sys` is /proc/sys. Returns the names of the limits that could not
// be raised, separated by commas.
std::string raise_kernel_limits(const std::string& proc_sys = "/proc/sys");

// Raises the limits of this node, and logs those that could not be raised.
void share_kernel_limits();

}  // namespace coxswain::kubelet
