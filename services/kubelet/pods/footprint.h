// Measures the disk, memory and PIDs that a pod uses. Measuring never asks the container runtime, which may
// be slow when the node is under resource pressure.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "services/kubelet/core/eviction.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

inline constexpr const char* kGroupsMount = "/sys/fs/cgroup";

// The information about a pod that its worker shares with other threads.
struct Footprint {
  struct Container {
    std::string name;
    bool running = false;
    std::int64_t process = 0;
    std::vector<std::string> folders;
    std::string id{};
    std::int64_t started_ms = 0;
  };
  std::vector<Container> containers;
  std::vector<std::int64_t> sandbox_processes;
  bool over = false;     // the pod has finished, or has been evicted
  bool cleared = false;  // its containers and its folder are gone, or it was refused and never had any
};
Footprint footprint_of(const ObservedPod& observed, const PodMemory& memory, bool finished);

// The running time grows with the number of the pod's files. Without `all`, it counts only the files to which
// a limit applies.
PodUse measure_disk(const v1::Pod& pod, const Footprint& footprint, const VolumeManager& volumes, bool all,
                    const std::stop_token& stop);

// Adds deleted files that still take disk space, because the pod has them open, mapped or mounted. `use` is
// the result of measure_disk() with `all`. The running time grows with the number of descriptors and
// mappings.
void add_deleted_files(PodUse& use, const Footprint& footprint, const std::string& uid,
                       const VolumeManager& volumes, const std::stop_token& stop);

// Reads a few small files for each container, and asks the kernel for the sandbox's IPC memory.
PodUse measure_memory(const v1::Pod& pod, const Footprint& footprint, const VolumeManager& volumes);

// The processes and threads of each PID namespace, including zombies. The first call reads all of /proc.
class ProcessCensus {
 public:
  std::int64_t in_namespace_of(std::int64_t process);

 private:
  std::optional<std::map<std::uint64_t, std::int64_t>> by_inode_;
};

// Reads two small files for each container. If the containers share their PID namespace, one of them can keep
// the zombies of those that have ended. Only `census` finds these.
PodUse measure_processes(const v1::Pod& pod, const Footprint& footprint, ProcessCensus& census);
// The processes and threads in the container of a process. The arguments are those of working_set_bytes().
std::int64_t count_processes(const std::string& groups, const std::string& mount = kGroupsMount);

// The deleted files that processes have open or mapped. Each counts once.
struct DeletedFiles {
  // `device` is the device of the pod's folder. Files that are neither on it nor in the container are
  // ignored.
  void add_process(const std::string& process, dev_t device, Use& in_folder, Use& in_container,
                   const std::stop_token& stop);

  std::set<std::pair<dev_t, std::uint64_t>> seen;
};

// The memory that the container of a process uses, without cached files that it has not used lately.
// `groups` is the text of /proc/PID/cgroup, and `mount` is the folder where cgroups are mounted.
// Returns 0 if the process does not run in a container of a pod.
std::int64_t working_set_bytes(const std::string& groups, const std::string& mount = kGroupsMount);
// The working set of the cgroup in `folder` (v1 or v2). nullopt: the cgroup has no memory accounting.
std::optional<std::int64_t> working_set_in(const std::string& folder);

// Returns the text of /proc/PID/cgroup for the container's first process, or "" if that process has ended.
std::string groups_of(const Footprint::Container& container);

// In cgroup v1, a process whose first thread has ended is shown in the root of each hierarchy, although its
// other threads go on. This replaces such roots in `groups` with the cgroup of the container `id`.
std::string with_hidden_group(const std::string& groups, const std::string& id, const std::string& mount);

}  // namespace coxswain::kubelet
