// Facts about this machine, read from /proc and other kernel interfaces.
#pragma once

#include <cstdint>
#include <string>

#include "services/kubelet/core/resources.h"

namespace coxswain::kubelet {

struct DiskSpace {
  std::int64_t bytes = 0, free_bytes = 0;
  std::int64_t files = 0, free_files = 0;  // 0 files: the file system has no limit
  std::uint64_t device = 0;                // tells file systems apart
};

struct Machine {
  NodeCapacity capacity;
  DiskSpace disk;        // the disk with the kubelet's root folder
  DiskSpace image_disk;  // the disk with the images and containers
  std::int64_t memory_available_bytes = 0;
  std::int64_t processes_of_pods = 0;
  std::string machine_id, boot_id, system_uuid, kernel, os_image, architecture;
};

// If `image_path` is empty (unknown), the disk of `path` is also used as the image disk.
Machine read_machine(const std::string& path, const std::string& image_path = {});
std::string go_architecture();  // "amd64", "arm64"

}  // namespace coxswain::kubelet
