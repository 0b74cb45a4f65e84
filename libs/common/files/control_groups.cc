#include "libs/common/files/control_groups.h"

#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain {
namespace {

// The group that is mounted at `point`; "/" if there is none. A later mount covers an earlier one.
std::string group_mounted_at(const std::string& point, std::string_view mountinfo) {
  const std::size_t end = mountinfo.rfind(" " + point + " ");
  if (end == std::string_view::npos) return "/";
  const std::string_view before = mountinfo.substr(0, end);
  return std::string(before.substr(before.rfind(' ') + 1));
}

std::string read_mounts_of_groups() {
  std::string out;
  for (const std::string& line : split(read_file("/proc/self/mountinfo").value_or(""), '\n'))
    if (line.find(" /sys/fs/cgroup") != std::string::npos) out += line + "\n";
  return out;
}

}  // namespace

std::string groups_below_mounts(std::string_view groups, std::string_view mountinfo) {
  std::vector<std::string> lines = split(groups, '\n');
  for (std::string& line : lines) {
    // "3:cpu,cpuacct:/PATH" in cgroup v1, "0::/PATH" in v2.
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = line.substr(first + 1, second - first - 1);
    const std::string root =
        group_mounted_at(controllers.empty() ? "/sys/fs/cgroup" : "/sys/fs/cgroup/" + controllers, mountinfo);
    if (std::string_view(line).substr(second + 1).starts_with(root + "/"))
      line.erase(second + 1, root.size());
  }
  return join(lines, "\n");
}

std::string read_control_groups(pid_t process) {
  static const std::string mounts = read_mounts_of_groups();  // a node with many pods has thousands of others
  return groups_below_mounts(read_file("/proc/" + std::to_string(process) + "/cgroup").value_or(""), mounts);
}

}  // namespace coxswain
