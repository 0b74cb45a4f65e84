#include "services/kubelet/pods/footprint.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "libs/common/base/strings.h"
#include "libs/common/files/disk_use.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "services/kubelet/pods/ipc_memory.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kEndless = std::int64_t{1} << 50;  // more than any disk, and sums do not overflow

void add(Use& use, std::int64_t bytes, std::int64_t files) {
  use.bytes = std::min(use.bytes + std::min(bytes, kEndless), kEndless);
  use.files = std::min(use.files + std::min(files, kEndless), kEndless);
}

void add_folder(Use& use, const std::string& folder, std::int64_t enough, const std::stop_token& stop) {
  const auto used = disk_use(folder, enough, stop);
  if (!used.ok()) return log_warning("cannot measure the files of a pod", {{"error", used.error().message}});
  add(use, used->bytes, used->files);
}

struct Group {
  std::string folder;  // "": the process is not in a container of a pod
};

Group memory_group(const std::string& groups, const std::string& mount) {
  Group out;
  for (const std::string& line : split(groups, '\n')) {
    // "4:memory:/coxswain/ID" in the first version of control groups, "0::/coxswain/ID" in the second. The
    // container may have made groups below its own.
    const std::vector<std::string> path = split(line, '/');
    if (path.size() < 3 || (path[1] != kPodsGroup && path[1] != std::string(kPodsGroup) + ".slice")) continue;
    const std::string group = "/" + path[1] + "/" + path[2];
    if (path[0].ends_with(":memory:")) return {mount + "/memory" + group};
    if (path[0] == "0::") out = {mount + group};
  }
  return out;
}

std::optional<std::int64_t> group_bytes(const std::string& folder, const char* usage_file,
                                        const std::string& inactive_key) {
  const std::optional<std::int64_t> usage = parse_int64(trim(read_file(folder + usage_file).value_or("")));
  if (!usage) return std::nullopt;
  std::int64_t bytes = *usage;
  for (const std::string& line : split(read_file(folder + "/memory.stat").value_or(""), '\n'))
    if (line.starts_with(inactive_key)) bytes -= parse_int64(line.substr(inactive_key.size())).value_or(0);
  return std::max<std::int64_t>(bytes, 0);
}

}  // namespace

std::string groups_of(const Footprint::Container& container) {
  return read_file("/proc/" + std::to_string(container.process) + "/cgroup").value_or("");
}

Footprint footprint_of(const ObservedPod& observed, const PodMemory& memory, bool finished) {
  Footprint out;
  for (const ObservedContainer& c : observed.containers)
    out.containers.push_back(
        {c.name, c.state == RunState::kRunning, c.process, c.folders, c.id, c.started_ms});
  for (const ObservedContainer& sandbox : observed.sandboxes)
    if (sandbox.state == RunState::kRunning) out.sandbox_processes.push_back(sandbox.process);
  out.over = finished || memory.files_go;
  const bool refused = memory.ended && !memory.admitted;
  out.cleared = (memory.folder_removed || refused) && observed.containers.empty();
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

void DeletedFiles::add_process(const std::string& process, dev_t device, Use& in_folder, Use& in_container,
                               const std::stop_token& stop) {
  std::error_code error;  // the process may end meanwhile
  for (std::filesystem::directory_iterator fd("/proc/" + process + "/fd", error), end;
       !error && fd != end && descriptors_left > 0 && !stop.stop_requested(); fd.increment(error)) {
    --descriptors_left;
    struct statx file {};
    // The file may be on a server that does not answer.
    if (::statx(AT_FDCWD, fd->path().c_str(), AT_STATX_DONT_SYNC, STATX_BASIC_STATS, &file) != 0) continue;
    if (!S_ISREG(file.stx_mode) || file.stx_nlink != 0) continue;
    const dev_t own = makedev(file.stx_dev_major, file.stx_dev_minor);
    if (!seen.emplace(own, file.stx_ino).second) continue;
    const std::int64_t bytes = static_cast<std::int64_t>(file.stx_blocks) * 512;
    struct statfs system {};
    if (own == device)
      add(in_folder, bytes, 1);
    else if (::statfs(fd->path().c_str(), &system) == 0 && system.f_type == OVERLAYFS_SUPER_MAGIC)
      add(in_container, bytes, 1);
  }
}

void add_deleted_files(PodUse& use, const Footprint& footprint, const std::string& pod_dir,
                       const std::stop_token& stop) {
  struct stat folder {};
  if (::stat(pod_dir.c_str(), &folder) != 0) return;
  DeletedFiles files;
  for (const Footprint::Container& c : footprint.containers) {
    const auto used = std::find_if(use.containers.begin(), use.containers.end(),
                                   [&](const ContainerUse& u) { return u.running && u.name == c.name; });
    if (!c.running || used == use.containers.end()) continue;
    const Group group = memory_group(groups_of(c), kGroupsMount);
    if (group.folder.empty()) continue;
    for (const std::string& process : split(read_file(group.folder + "/cgroup.procs").value_or(""), '\n'))
      if (!process.empty()) files.add_process(process, folder.st_dev, use.folder, *used, stop);
  }
}

PodUse measure_memory(const v1::Pod& pod, const Footprint& footprint, const VolumeManager& volumes) {
  PodUse out;
  for (const Footprint::Container& c : footprint.containers) {
    if (!c.running) continue;
    out.containers.push_back({{.memory_bytes = working_set_bytes(groups_of(c))}, c.name, true});
  }
  for (const v1::Volume& volume : pod.spec.volumes) {
    if (!volume.emptyDir || volume.emptyDir->medium != "Memory") continue;
    const std::string folder = volumes.volume_dir(pod.metadata.uid, volume.name);
    struct statvfs tmpfs {};
    if (is_mount_point(folder) && ::statvfs(folder.c_str(), &tmpfs) == 0)
      out.folder.memory_bytes += static_cast<std::int64_t>((tmpfs.f_blocks - tmpfs.f_bfree) * tmpfs.f_frsize);
  }
  if (pod.spec.hostIPC) return out;
  for (const std::int64_t sandbox : footprint.sandbox_processes)
    out.folder.memory_bytes += ipc_memory_bytes(sandbox);
  return out;
}

std::int64_t working_set_bytes(const std::string& groups, const std::string& mount) {
  const Group group = memory_group(groups, mount);
  return group.folder.empty() ? 0 : working_set_in(group.folder).value_or(0);
}

std::optional<std::int64_t> working_set_in(const std::string& folder) {
  if (const auto bytes = group_bytes(folder, "/memory.current", "inactive_file ")) return bytes;
  return group_bytes(folder, "/memory.usage_in_bytes", "total_inactive_file ");
}

}  // namespace coxswain::kubelet
