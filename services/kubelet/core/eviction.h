// Decides which pods are evicted: those that exceed their limits on the disk, and those that use a resource
// that the node is short of. The messages and the ranking are those of Kubernetes. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

inline constexpr const char* kEvicted = "Evicted";  // the reason in both the status and the event

struct Use {
  std::int64_t bytes = 0;  // disk usage
  std::int64_t files = 0;
  std::int64_t memory_bytes = 0;
  std::int64_t processes = 0;  // threads and zombies count, too
};

struct ContainerUse : Use {  // its disk usage is its writable layer and its logs
  std::string name;
  bool running = false;
};

// The resource usage of a pod. Values that were not measured are 0.
struct PodUse {
  std::vector<ContainerUse> containers;  // includes exited containers
  // The usage of the pod's folder, including its volumes, and of its shared memory. This memory is also
  // charged to the containers that wrote it, while they run.
  Use folder;
  std::map<std::string, std::int64_t> volume_bytes;  // by name, for volumes with a sizeLimit
};

// --- Limits -------------------------------------------------------------------------------------------

struct DiskLimits {
  // The emptyDir volumes with a sizeLimit, by name. Those in memory are left out, because their tmpfs
  // enforces the limit.
  std::map<std::string, std::int64_t> volume_bytes;
  std::int64_t pod_bytes = 0;  // ephemeral-storage of all containers together; 0: none has a limit
};
DiskLimits disk_limits(const v1::Pod& pod);

// Containers that have ended do not count.
std::optional<Ended> exceeded_limit(const v1::Pod& pod, const PodUse& use);

// --- Pressure -----------------------------------------------------------------------------------------

// A signal of --eviction-hard that is below its threshold.
struct Shortage {
  enum class Of { kMemory, kProcesses, kBytes, kFiles };
  Of what = Of::kMemory;
  std::int64_t threshold = 0;
  std::int64_t available = 0;
  bool has_folders = true;     // the folders of pods are on this disk
  bool has_containers = true;  // the files and logs of containers are on this disk

  bool is_of_disk() const { return what == Of::kBytes || what == Of::kFiles; }
  bool is_of_bytes() const { return what == Of::kMemory || what == Of::kBytes; }  // only these have requests
};
std::string resource_name(const Shortage& shortage);  // "memory", "pids", "ephemeral-storage", "inodes"

struct Candidate {
  const v1::Pod* pod = nullptr;
  bool over = false;          // the pod has finished or was evicted, and still holds resources
  std::optional<PodUse> use;  // nullopt: the pod has too many files to count them in time
};

struct Eviction {
  std::string pod_uid;
  Ended why;
};

// Chooses the next response to a shortage. It is the first of these that is possible:
// - The resources of all finished or evicted pods are reclaimed.
// - One other pod is evicted. Pods that use more than they request come first, then those with the lowest
//   priority, then those that are furthest above their requests. Critical pods are spared: see
//   exemption.h for the disk and for PIDs.
// - Nothing, because pods are not the cause: the smallest ones are always spared, as long as they use little
//   together (decision 0030).
std::vector<Eviction> relieve(const Shortage& shortage, const std::vector<Candidate>& pods);

}  // namespace coxswain::kubelet
