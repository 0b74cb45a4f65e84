#include "services/kubelet/core/memory_limits.h"

#include <algorithm>

#include "libs/api/rules/resources.h"
#include "services/kubelet/core/resources.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kLeastBytes = 4096;  // a tmpfs with the size 0 has no limit
constexpr std::int64_t kBytesPerFile = 64 << 10;
constexpr std::int64_t kFewFiles = 1024;  // the file count that a pod's small volumes may always share
constexpr std::int64_t kLeastFiles = 16;

std::int64_t memory_volumes(const v1::Pod& pod) {
  return std::count_if(pod.spec.volumes.begin(), pod.spec.volumes.end(),
                       [](const v1::Volume& v) { return v.emptyDir && v.emptyDir->medium == "Memory"; });
}

// The memory limit of all containers of the pod together; 0: there is no limit.
std::int64_t memory_limit_bytes(const v1::Pod& pod) {
  if (const std::int64_t whole = shared_limit_milli(pod, "memory"); whole > 0)
    return std::max<std::int64_t>(whole / 1000, 1);
  for (const auto* containers : {&pod.spec.containers, &pod.spec.initContainers}) {
    for (const v1::Container& c : *containers)
      if (resource_milli(c.resources.limits, "memory").value_or(0) <= 0) return 0;
  }
  return api::pod_limits(pod.spec).memory_bytes;
}

// The limit for data that stays in memory after the container that wrote it has exited.
std::int64_t lasting_bytes(const v1::Pod& pod, std::int64_t node_memory_bytes) {
  const std::int64_t most = node_memory_bytes / 2, limit = memory_limit_bytes(pod);
  return limit > 0 ? std::min(most, limit) : most;
}

}  // namespace

std::int64_t memory_volume_bytes(const v1::Pod& pod, const v1::EmptyDirVolumeSource& source,
                                 std::int64_t node_memory_bytes) {
  std::int64_t most = lasting_bytes(pod, node_memory_bytes);
  most = most / std::max<std::int64_t>(memory_volumes(pod), 2) * 2;
  if (source.sizeLimit) {
    const std::int64_t own = quantity_milli(*source.sizeLimit).value_or(0) / 1000;
    if (own > 0) most = std::min(most, own);
  }
  return std::max(most, kLeastBytes);
}

std::int64_t memory_volume_files(const v1::Pod& pod, std::int64_t bytes) {
  const std::int64_t few = kFewFiles / std::max<std::int64_t>(memory_volumes(pod), 1);
  return std::max({bytes / kBytesPerFile, few, kLeastFiles});
}

// A full queue takes about 1 MiB, and a semaphore 64 bytes.
std::map<std::string, std::string> ipc_settings(const v1::Pod& pod, std::int64_t node_memory_bytes) {
  const std::int64_t bytes = lasting_bytes(pod, node_memory_bytes);
  const auto between = [](std::int64_t least, std::int64_t wanted, std::int64_t most) {
    return std::to_string(std::clamp(wanted, least, most));
  };
  return {{"kernel.shmall", std::to_string(std::max<std::int64_t>(bytes / 4096, 1))},
          {"kernel.msgmni", between(16, bytes >> 22, 32'000)},
          {"kernel.sem", "32000 " + between(32'000, bytes / 256, 1'024'000'000) + " 500 32000"}};
}

}  // namespace coxswain::kubelet
