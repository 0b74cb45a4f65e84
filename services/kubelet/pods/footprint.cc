#include "services/kubelet/pods/footprint.h"

#include <sys/statvfs.h>

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/files/disk_use.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kEndless = std::int64_t{1} << 50;  // more than any disk, and sums do not overflow

void add_folder(Use& use, const std::string& folder, std::int64_t enough, const std::stop_token& stop) {
  const auto used = disk_use(folder, enough, stop);
  if (!used.ok()) return log_warning("cannot measure the files of a pod", {{"error", used.error().message}});
  use.bytes = std::min(use.bytes + std::min(used->bytes, kEndless), kEndless);
  use.files = std::min(use.files + std::min(used->files, kEndless), kEndless);
}

std::int64_t group_bytes(const std::string& folder, const char* usage_file, const std::string& inactive_key) {
  std::int64_t bytes = parse_int64(trim(read_file(folder + usage_file).value_or(""))).value_or(0);
  for (const std::string& line : split(read_file(folder + "/memory.stat").value_or(""), '\n'))
    if (line.starts_with(inactive_key)) bytes -= parse_int64(line.substr(inactive_key.size())).value_or(0);
  return std::max<std::int64_t>(bytes, 0);
}

}  // namespace

Footprint footprint_of(const ObservedPod& observed, const PodMemory& memory, bool finished) {
  Footprint out;
  for (const ObservedContainer& c : observed.containers)
    out.containers.push_back({c.name, c.state == RunState::kRunning, c.process, c.folders});
  out.over = finished || memory.files_go;
  out.cleared = memory.folder_removed && observed.containers.empty();
  return out;
}

PodUse measure_disk(const v1::Pod& pod, const Footprint& footprint, const VolumeManager& volumes, bool all,
                    const std::stop_token& stop) {
  const DiskLimits limits = disk_limits(pod);
  PodUse out;
  for (const auto& [name, limit] : limits.volume_bytes) {
    Use volume;
    add_folder(volume, volumes.volume_dir(pod.metadata.uid, name), limit, stop);
    out.volume_bytes[name] = volume.bytes;
  }
  if (!all && limits.pod_bytes <= 0) return out;
  const std::int64_t enough = all ? kEndless : limits.pod_bytes;
  add_folder(out.folder, volumes.pod_dir(pod.metadata.uid), enough, stop);
  for (const Footprint::Container& c : footprint.containers) {
    if (!all && !c.running) continue;
    ContainerUse& used = out.containers.emplace_back(ContainerUse{{}, c.name, c.running});
    for (const std::string& folder : c.folders) add_folder(used, folder, enough, stop);
  }
  return out;
}

PodUse measure_memory(const v1::Pod& pod, const Footprint& footprint, const VolumeManager& volumes) {
  PodUse out;
  for (const Footprint::Container& c : footprint.containers) {
    if (!c.running) continue;
    const std::string groups = read_file("/proc/" + std::to_string(c.process) + "/cgroup").value_or("");
    out.containers.push_back({{.memory_bytes = working_set_bytes(groups)}, c.name, true});
  }
  for (const v1::Volume& volume : pod.spec.volumes) {
    if (!volume.emptyDir || volume.emptyDir->medium != "Memory") continue;
    const std::string folder = volumes.volume_dir(pod.metadata.uid, volume.name);
    struct statvfs tmpfs {};
    if (is_mount_point(folder) && ::statvfs(folder.c_str(), &tmpfs) == 0)
      out.folder.memory_bytes += static_cast<std::int64_t>((tmpfs.f_blocks - tmpfs.f_bfree) * tmpfs.f_frsize);
  }
  return out;
}

std::int64_t working_set_bytes(const std::string& groups, const std::string& mount) {
  std::string unified;
  for (const std::string& line : split(groups, '\n')) {
    // "4:memory:/coxswain/ID" in the first version of control groups, "0::/coxswain/ID" in the second. The
    // container may have made groups below its own.
    const std::vector<std::string> path = split(line, '/');
    if (path.size() < 3 || (path[1] != kPodsGroup && path[1] != std::string(kPodsGroup) + ".slice")) continue;
    const std::string group = "/" + path[1] + "/" + path[2];
    if (path[0].ends_with(":memory:"))
      return group_bytes(mount + "/memory" + group, "/memory.usage_in_bytes", "total_inactive_file ");
    if (path[0] == "0::") unified = mount + group;
  }
  return unified.empty() ? 0 : group_bytes(unified, "/memory.current", "inactive_file ");
}

}  // namespace coxswain::kubelet
