// Limits that protect the node, and for which the Container Runtime Interface has no field. The kubelet sets
// them itself.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::kubelet::cri {

bool has_unified_groups();  // the node uses cgroup v2

// Pure. The folder of a container's cgroup for `controller`, such as "pids". `groups` is the text of
// /proc/PID/cgroup. "": there is none.
std::string group_folder(const std::string& groups, const std::string& id, const std::string& controller);

// With cgroup v1, creates a container's cgroup before the runtime does, so that the process limit applies
// from the start.
Result<void> prepare_process_limit(const std::string& id, std::int64_t most);
void remove_prepared_limit(const std::string& id);

// Sets ContainerSpec::user_limit for containerd's shim of a sandbox. The containers of the pod, and the
// commands in them, inherit it from there. Nothing happens with other runtimes.
Result<void> limit_shim(pid_t sandbox, std::int64_t user_limit);

// Sets whichever of the two limits a started container lacks. A value of 0 means no limit.
Result<void> ensure_limits(pid_t process, const std::string& id, std::int64_t pids_limit,
                           std::int64_t user_limit);

// Sets resource limits on a sandbox, because a container that shares its pod's PID namespace may be able to
// run code in it.
Result<void> limit_sandbox(pid_t process, const std::string& id);

}  // namespace coxswain::kubelet::cri
