#include "services/kubelet/node/process_limit.h"

#include "libs/common/base/strings.h"
#include "libs/common/files/control_groups.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/runtime/containers.h"
#include "services/kubelet/runtime/host/container_group.h"

namespace coxswain::kubelet {
namespace {

// Finds the cgroup of all pods when the sandbox's process is not visible. Its folder depends on the cgroup
// version, and on whether systemd manages cgroups.
std::string find_pods_group() {
  for (const char* root : {"/sys/fs/cgroup/pids/", "/sys/fs/cgroup/"}) {
    for (const char* suffix : {".slice", ""}) {
      std::string group = root + std::string(kPodsGroup) + suffix;
      if (read_file(group + "/pids.max").ok()) return group;
    }
  }
  return "";
}

}  // namespace

std::string pods_group(const std::string& groups) {
  const GroupFolder found = find_control_group(groups, "pids");
  // In cgroup v1, an exiting process is shown in the root cgroup.
  const std::vector<std::string> path = split(found.path, '/');
  return path.size() >= 2 && is_pods_group(path[1]) ? found.root + "/" + path[1] : "";
}

std::int64_t count_processes_of_pods() {
  const std::string group = find_pods_group();
  return group.empty() ? 0 : parse_int64(trim(read_file(group + "/pids.current").value_or(""))).value_or(0);
}

std::string end_together_file(const std::string& groups) {
  const GroupFolder found = find_control_group(groups, "memory");
  const std::string container = container_group(found.path);
  return found.is_unified && !container.empty() ? found.root + container + "/memory.oom.group" : "";
}

Result<void> end_together(pid_t process) {
  const std::string file = end_together_file(read_control_groups(process));
  return file.empty() || !read_file(file).ok() ? Result<void>() : write_setting(file, "1");
}

Result<void> limit_processes(pid_t process, std::int64_t most) {
  const std::string group = process != 0 ? pods_group(read_control_groups(process)) : find_pods_group();
  return group.empty() ? Result<void>() : write_setting(group + "/pids.max", std::to_string(most));
}

}  // namespace coxswain::kubelet
