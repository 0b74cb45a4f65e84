#include "services/kubelet/node/process_limit.h"

#include <fstream>

#include "libs/common/base/strings.h"
#include "libs/common/files/control_groups.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/runtime/containers.h"

namespace coxswain::kubelet {

std::string pods_group(const std::string& groups) {
  const std::string name(kPodsGroup);
  std::string unified;
  for (const std::string& line : split(groups, '\n')) {
    // "9:pids:/coxswain/ID" in cgroup v1, "0::/coxswain/ID" in v2.
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (first == std::string::npos || second == std::string::npos) continue;
    const std::string controller = line.substr(first + 1, second - first - 1), path = line.substr(second + 1);
    const std::string group = path.substr(0, path.find('/', 1));
    const bool of_pods = group == "/" + name || group == "/" + name + ".slice";
    // A machine with both cgroup versions limits processes in v1. There, an exiting process is shown in the
    // root.
    if (controller == "pids") return of_pods ? "/sys/fs/cgroup/pids" + group : "";
    if (controller.empty() && of_pods) unified = "/sys/fs/cgroup" + group;
  }
  return unified;
}

std::string end_together_file(const std::string& groups) {
  const std::string all = pods_group(groups);
  for (const std::string& line : split(groups, '\n')) {
    if (all.empty() || !line.starts_with("0::/")) continue;
    const std::vector<std::string> path = split(line, '/');  // "0::", the group of all pods, the container
    if (path.size() < 3 || !all.ends_with("/" + path[1]) || path[2].empty()) continue;
    return "/sys/fs/cgroup/" + path[1] + "/" + path[2] + "/memory.oom.group";
  }
  return "";
}

Result<void> end_together(pid_t process) {
  const std::string file = end_together_file(read_control_groups(process));
  if (file.empty()) return {};
  const auto now = read_file(file);
  if (!now.ok() || trim(*now) == "1") return {};  // cgroup v1 has no such file
  std::ofstream out(file);
  if (!(out << "1" << std::flush)) return make_error(ErrorCode::kIo, "cannot write into " + file);
  return {};
}

Result<void> limit_processes(pid_t process, std::int64_t most) {
  const std::string group = pods_group(read_control_groups(process));
  if (group.empty()) return {};
  const std::string file = group + "/pids.max", wanted = std::to_string(most);
  if (trim(read_file(file).value_or("")) == wanted) return {};
  std::ofstream out(file);
  if (!(out << wanted << std::flush))
    return make_error(ErrorCode::kIo, "cannot write the number of processes that pods may have into " + file);
  return {};
}

}  // namespace coxswain::kubelet
