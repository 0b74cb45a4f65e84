#include "libs/common/files/control_groups.h"

#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain {
namespace {

// The cgroup that is mounted at `point`; "/" if there is none. A later mount covers an earlier one.
std::string group_mounted_at(const std::string& point, std::string_view mountinfo) {
  const std::size_t end = mountinfo.rfind(" " + point + " ");
  if (end == std::string_view::npos) return "/";
  const std::string_view before = mountinfo.substr(0, end);
  return std::string(before.substr(before.rfind(' ') + 1));
}

std::string read_mounts_of_groups() {
  std::string out;
  for (const std::string& line : split(read_file("/proc/self/mountinfo").value_or(""), '\n'))
    if (line.contains(" /sys/fs/cgroup")) out += line + "\n";
  return out;
}

// A line of /proc/PID/cgroup: "3:cpu,cpuacct:/PATH" in cgroup v1, "0::/PATH" in v2.
struct ControlGroup {
  std::string hierarchy;
  std::string controllers;  // separated by commas; empty in v2
  std::string path;
};

std::vector<ControlGroup> parse_control_groups(std::string_view groups) {
  std::vector<ControlGroup> out;
  for (const std::string& line : split(groups, '\n')) {
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    out.push_back(
        {line.substr(0, first), line.substr(first + 1, second - first - 1), line.substr(second + 1)});
  }
  return out;
}

}  // namespace

GroupFolder find_control_group(std::string_view groups, const std::string& controller,
                               const std::string& mount) {
  GroupFolder unified;
  for (const ControlGroup& group : parse_control_groups(groups)) {
    if (("," + group.controllers + ",").contains("," + controller + ","))
      return {mount + "/" + controller, group.path};
    if (group.controllers.empty()) unified = {mount, group.path, true};
  }
  return unified;
}

std::string groups_below_mounts(std::string_view groups, std::string_view mountinfo) {
  std::string out;
  for (auto& [hierarchy, controllers, path] : parse_control_groups(groups)) {
    const std::string root =
        group_mounted_at(controllers.empty() ? "/sys/fs/cgroup" : "/sys/fs/cgroup/" + controllers, mountinfo);
    if (path.starts_with(root + "/")) path.erase(0, root.size());
    out += hierarchy + ":" + controllers + ":" + path + "\n";
  }
  return out;
}

std::string read_control_groups(pid_t process) {
  // Cached, because a node with many pods has thousands of unrelated mounts.
  static const std::string mounts = read_mounts_of_groups();
  return groups_below_mounts(read_file("/proc/" + std::to_string(process) + "/cgroup").value_or(""), mounts);
}

}  // namespace coxswain
