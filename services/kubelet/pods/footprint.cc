#include "services/kubelet/pods/footprint.h"

#include <fcntl.h>
#include <linux/kcmp.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <system_error>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/control_groups.h"
#include "libs/common/files/disk_use.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "services/kubelet/pods/ipc_memory.h"
#include "services/kubelet/runtime/host/container_group.h"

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
  const GroupFolder found = find_control_group(groups, "memory", mount);
  const std::string container = container_group(found.path);
  return {container.empty() ? "" : found.root + container};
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

// Calls `visit` with the path of each entry. Returns false if the folder is empty, or its process has exited.
bool for_each_entry(const std::string& folder, const std::stop_token& stop,
                    const std::function<void(const std::string&)>& visit) {
  bool any = false;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end;
       !error && entry != end && !stop.stop_requested(); entry.increment(error)) {
    any = true;
    visit(entry->path().native());
  }
  return any;
}

// `process` is its folder in /proc.
std::optional<std::uint64_t> pid_namespace_of(const std::string& process) {
  struct stat file {};
  return ::stat((process + "/ns/pid").c_str(), &file) == 0 ? std::optional(file.st_ino) : std::nullopt;
}

// Calls `visit` with "/proc/ID" of each thread. Where the kernel cannot compare descriptor tables, all
// threads are assumed to share the table of the first thread.
void for_each_thread(const std::string& process, const std::stop_token& stop,
                     const std::function<void(const std::string&, bool has_own_descriptors)>& visit) {
  long earlier = 0;
  for_each_entry("/proc/" + process + "/task", stop, [&](const std::string& path) {
    const long id = parse_int64(path.substr(path.rfind('/') + 1)).value_or(0);
    const long differs = earlier == 0 ? 1 : ::syscall(SYS_kcmp, earlier, id, KCMP_FILES, 0, 0);
    const bool has_own = differs > 0 || (differs < 0 && errno == ESRCH);
    if (has_own) earlier = id;
    visit("/proc/" + std::to_string(id), has_own);
  });
}

void add_if_deleted(const std::string& path, dev_t device, std::set<std::pair<dev_t, std::uint64_t>>& seen,
                    Use& in_folder, Use& in_container) {
  struct statx file {};
  // AT_STATX_DONT_SYNC avoids blocking on a network file system whose server does not answer.
  if (::statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, STATX_BASIC_STATS, &file) != 0) return;
  if (!S_ISREG(file.stx_mode) || file.stx_nlink != 0) return;
  const dev_t own = makedev(file.stx_dev_major, file.stx_dev_minor);
  if (!seen.emplace(own, file.stx_ino).second) return;
  const std::int64_t bytes = static_cast<std::int64_t>(file.stx_blocks) * 512;
  struct statfs system {};
  if (own == device)
    add(in_folder, bytes, 1);
  else if (::statfs(path.c_str(), &system) == 0 && system.f_type == OVERLAYFS_SUPER_MAGIC)
    add(in_container, bytes, 1);
}

// `info` is /proc/ID/fdinfo/NUMBER of a socket.
bool has_unread_descriptors(const std::string& info) {
  const std::string text = read_file_at_once(info, 256).value_or("");
  return text.contains("\nscm_fds: ") && !text.contains("\nscm_fds: 0");
}

// A descriptor in transit in a socket keeps its file open. Ordinary programs receive descriptors at once, so
// a socket counts only if it still holds one a second later.
bool keeps_files_in_sockets(const std::vector<std::string>& processes, const std::stop_token& stop) {
  constexpr std::size_t kMostSockets = 1000;  // a pod with more such sockets counts without the wait
  std::vector<std::string> sockets;
  for (const std::string& process : processes) {
    for_each_thread(process, stop, [&](const std::string& thread, bool has_own_descriptors) {
      if (!has_own_descriptors) return;
      for_each_entry(thread + "/fd", stop, [&](const std::string& path) {
        std::error_code error;
        if (sockets.size() == kMostSockets) return;
        if (!std::filesystem::read_symlink(path, error).native().starts_with("socket:")) return;
        const std::string info = thread + "/fdinfo" + path.substr(path.rfind('/'));
        if (has_unread_descriptors(info)) sockets.push_back(info);
      });
    });
  }
  if (sockets.size() == kMostSockets) return true;
  return !sockets.empty() && sleep_for_ms(1000, stop) && std::ranges::any_of(sockets, has_unread_descriptors);
}

}  // namespace

std::string groups_of(const Footprint::Container& container) {
  return with_hidden_group(read_control_groups(container.process), container.id, kGroupsMount);
}

std::string with_hidden_group(const std::string& groups, const std::string& id, const std::string& mount) {
  const GroupFolder memory = find_control_group(groups, "memory", mount);
  if (memory.is_unified || memory.path != "/" || id.empty()) return groups;
  std::string found = "/";
  for (const char* suffix : {"", ".slice"}) {
    for_each_entry(memory.root + "/" + std::string(kPodsGroup) + suffix, {}, [&](const std::string& folder) {
      const bool is_monitor = folder.contains("crio-conmon-");
      if (folder.contains(id) && !is_monitor) found = folder.substr(memory.root.size());
    });
  }
  std::vector<std::string> lines = split(groups, '\n');
  for (std::string& line : lines)
    if (line.ends_with(":/")) line += found.substr(1);
  return join(lines, "\n");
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
  const auto count = [&](const std::string& path) {
    add_if_deleted(path, device, seen, in_folder, in_container);
  };
  bool has_seen_mappings = false;  // an exited main thread shows no mappings
  for_each_thread(process, stop, [&](const std::string& thread, bool has_own_descriptors) {
    if (has_own_descriptors) for_each_entry(thread + "/fd", stop, count);
    if (!has_seen_mappings) has_seen_mappings = for_each_entry(thread + "/map_files", stop, count);
    if (has_own_descriptors) count(thread + "/exe");
  });
}

void add_deleted_files(PodUse& use, const Footprint& footprint, const std::string& uid,
                       const VolumeManager& volumes, const std::stop_token& stop) {
  struct stat folder {};
  if (::stat(volumes.pod_dir(uid).c_str(), &folder) != 0) return;
  DeletedFiles files;
  for (const auto& file : volumes.sub_path_files(uid))
    add_if_deleted("/proc/self/fd/" + std::to_string(file->get()), folder.st_dev, files.seen, use.folder,
                   use.folder);
  std::vector<std::string> processes;
  for (const Footprint::Container& c : footprint.containers) {
    const auto used = std::find_if(use.containers.begin(), use.containers.end(),
                                   [&](const ContainerUse& u) { return u.running && u.name == c.name; });
    if (!c.running || used == use.containers.end()) continue;
    const Group group = memory_group(groups_of(c), kGroupsMount);
    if (group.folder.empty()) continue;
    for (const std::string& process : split(read_file(group.folder + "/cgroup.procs").value_or(""), '\n')) {
      if (process.empty()) continue;
      files.add_process(process, folder.st_dev, use.folder, *used, stop);
      processes.push_back(process);
    }
  }
  if (!keeps_files_in_sockets(processes, stop)) return;
  // The kernel does not report the size or the disk of files that are held in sockets, so the pod counts as
  // the largest one on both disks.
  add(use.folder, kEndless, kEndless);
  add(use.containers.emplace_back(), kEndless, kEndless);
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

std::int64_t ProcessCensus::in_namespace_of(std::int64_t process) {
  if (!by_inode_) {
    by_inode_.emplace();
    for_each_entry("/proc", {}, [this](const std::string& folder) {
      struct stat threads {};
      if (!parse_int64(folder.substr(folder.rfind('/') + 1)) ||
          ::stat((folder + "/task").c_str(), &threads) != 0)
        return;
      // A folder has two links, and one more for each folder in it.
      if (const auto inode = pid_namespace_of(folder))
        (*by_inode_)[*inode] += static_cast<std::int64_t>(threads.st_nlink) - 2;
    });
  }
  const auto inode = pid_namespace_of("/proc/" + std::to_string(process));
  return inode ? (*by_inode_)[*inode] : 0;
}

PodUse measure_processes(const v1::Pod& pod, const Footprint& footprint, ProcessCensus& census) {
  PodUse out;
  // As for memory, an eviction takes the larger one of this number and the sum of the containers.
  if (pod.spec.shareProcessNamespace.value_or(false)) {
    for (const std::int64_t sandbox : footprint.sandbox_processes)
      out.folder.processes += census.in_namespace_of(sandbox);
  }
  for (const Footprint::Container& c : footprint.containers) {
    if (c.running) out.containers.push_back({{.processes = count_processes(groups_of(c))}, c.name, true});
  }
  return out;
}

std::int64_t count_processes(const std::string& groups, const std::string& mount) {
  const GroupFolder found = find_control_group(groups, "pids", mount);
  const std::string container = container_group(found.path);
  if (container.empty()) return 0;
  return parse_int64(trim(read_file(found.root + container + "/pids.current").value_or(""))).value_or(0);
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
