// Finds the cgroups of a process, even on a node that is itself a container.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>

namespace coxswain {

// The files of a cgroup are in the folder `root + path`.
struct GroupFolder {
  std::string root;         // where the hierarchy is mounted
  std::string path;         // empty: the process has no such cgroup
  bool is_unified = false;  // cgroup v2
};
// Finds the cgroup that has `controller` in the text of /proc/PID/cgroup. On a machine with both versions, a
// controller belongs to v1 if it is listed there.
GroupFolder find_control_group(std::string_view groups, const std::string& controller,
                               const std::string& mount = "/sys/fs/cgroup");

// Makes the paths in the text of /proc/PID/cgroup relative to what is mounted at /sys/fs/cgroup. A container
// without a cgroup namespace, which is Docker's default with cgroup v1, has only its own cgroup mounted
// there.
std::string groups_below_mounts(std::string_view groups, std::string_view mountinfo);

// Returns groups_below_mounts() for a running process, or "" if the process has exited.
std::string read_control_groups(pid_t process);

}  // namespace coxswain
