// Where a pod takes disk and memory, and how much. Measuring never asks the container runtime, which may be
// slow when the node is short of something.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <vector>

#include "services/kubelet/core/eviction.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

// What the worker of a pod tells other threads about it.
struct Footprint {
  struct Container {
    std::string name;
    bool running = false;
    std::int64_t process = 0;
    std::vector<std::string> folders;
  };
  std::vector<Container> containers;
  bool over = false;     // the pod has finished, or has been evicted
  bool cleared = false;  // its containers and its folder are gone
};
Footprint footprint_of(const ObservedPod& observed, const PodMemory& memory, bool finished);

// Takes as long as the pod has files. Without `all`, it counts only what the limits of the pod need.
PodUse measure_disk(const v1::Pod& pod, const Footprint& footprint, const VolumeManager& volumes, bool all,
                    const std::stop_token& stop);

// Reads a few small files for each container.
PodUse measure_memory(const v1::Pod& pod, const Footprint& footprint, const VolumeManager& volumes);

// The memory that the container of a process uses, without cached files that it has not used lately.
// `groups`: the text of /proc/PID/cgroup. `mount`: where control groups are. 0: it is no container of a pod.
std::int64_t working_set_bytes(const std::string& groups, const std::string& mount = "/sys/fs/cgroup");

}  // namespace coxswain::kubelet
