// The parts of /proc and /sys that unprivileged containers must not read or write, as in Kubernetes. CRI
// runtimes protect only the paths that a request lists, and Docker's own list depends on its version. Unlike
// in Kubernetes, /proc/locks is masked too, because all file locks of the node wait while a program reads it.
//
// `procMount: Unmasked` would lift this protection. It needs `hostUsers: false`, which this kubelet refuses.
#pragma once

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "libs/common/base/strings.h"

namespace coxswain::kubelet {

inline std::vector<std::string> masked_paths(const std::string& cpu_folder = "/sys/devices/system/cpu") {
  std::vector<std::string> out = split(
      "/proc/acpi /proc/asound /proc/interrupts /proc/kcore /proc/keys /proc/latency_stats /proc/locks "
      "/proc/sched_debug /proc/scsi /proc/timer_list /proc/timer_stats /sys/devices/virtual/powercap "
      "/sys/firmware",
      ' ');
  const long cpus = ::sysconf(_SC_NPROCESSORS_CONF);
  for (long cpu = 0; cpu < cpus; ++cpu) {
    const std::string path = cpu_folder + "/cpu" + std::to_string(cpu) + "/thermal_throttle";
    if (::access(path.c_str(), F_OK) == 0) out.push_back(path);
  }
  return out;
}

// Returns all entries of /proc that describe the machine and are not masked; Kubernetes protects only a few.
// If root in a container changes the mode of /proc/meminfo, the kernel keeps it for every later container.
// And the kernel closes the triggers in /proc/pressure so slowly that a container with thousands of them
// takes minutes to end.
inline std::vector<std::string> read_only_paths() {
  // These stay protected even if /proc cannot be listed.
  std::vector<std::string> out = split(
      "/proc/bus /proc/cpuinfo /proc/filesystems /proc/fs /proc/irq /proc/loadavg /proc/meminfo "
      "/proc/pressure /proc/stat /proc/sys /proc/sysrq-trigger /proc/uptime",
      ' ');
  const std::vector<std::string> masked = masked_paths();
  std::error_code ec;
  for (std::filesystem::directory_iterator at("/proc", ec); !ec && at != end(at); at.increment(ec)) {
    if (parse_uint64(at->path().filename().native())) break;  // the processes come last
    const std::string path = at->path();
    if (!at->is_symlink(ec) && !std::ranges::contains(out, path) && !std::ranges::contains(masked, path))
      out.push_back(path);
  }
  return out;
}

}  // namespace coxswain::kubelet
