// Detects when a node has too little memory, disk or PIDs left (--eviction-hard). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "services/kubelet/core/eviction.h"
#include "services/kubelet/node/machine.h"

namespace coxswain::kubelet {

// An absolute amount, or a fraction of the capacity. If both are 0, there is no limit.
struct Threshold {
  std::int64_t amount = 0;
  double share = 0;
  std::int64_t of(std::int64_t whole) const {
    return amount + static_cast<std::int64_t>(share * static_cast<double>(whole));
  }
};

// The defaults are those of Kubernetes, which has none for PIDs. As in Kubernetes, a signal that the flag
// omits has no limit. pid.available counts the PIDs that the pods may still take, without the node's reserve.
struct EvictionHard {
  Threshold memory, disk, disk_files, image_disk, image_disk_files, processes;
};
inline constexpr const char* kDefaultEvictionHard =
    "memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,"
    "imagefs.available<15%,imagefs.inodesFree<5%,pid.available<10%";
Result<EvictionHard> parse_eviction_hard(const std::string& text);

// Pods may request the capacity minus the thresholds, so pods that stay within their requests cause no
// eviction.
std::map<std::string, std::string> allocatable(const Machine& machine, const EvictionHard& limits,
                                               int max_pods);

// Memory is listed first, because the kernel kills processes when it runs out.
std::vector<Shortage> shortages_of(const EvictionHard& limits, const Machine& machine);

struct Pressure {
  bool memory = false;
  bool disk = false;
  bool processes = false;
};
Pressure pressure_of(const EvictionHard& limits, const Machine& machine);

// A pressure condition stays set for a while after the pressure ends, so that it does not flap.
class LastingPressure {
 public:
  Pressure update(const Pressure& seen, std::int64_t now_ms);

 private:
  std::int64_t memory_until_ms_ = 0, disk_until_ms_ = 0, processes_until_ms_ = 0;
};

}  // namespace coxswain::kubelet
