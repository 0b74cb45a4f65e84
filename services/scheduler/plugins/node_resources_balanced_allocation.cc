#include <algorithm>
#include <cmath>

#include "services/scheduler/plugin.h"

namespace coxswain::scheduler {
namespace {

double share(std::int64_t used, std::int64_t allocatable) {
  if (allocatable <= 0) return 1;
  return std::min(1.0, static_cast<double>(used) / static_cast<double>(allocatable));
}

// The score is higher the closer the used shares of CPU and memory are. Their standard deviation is half
// their difference.
std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  const PodInfo& pod = attempt.pod;
  const double cpu = share(node.requested.cpu_milli + pod.requests.cpu_milli, node.allocatable.cpu_milli);
  const double memory =
      share(node.requested.memory_bytes + pod.requests.memory_bytes, node.allocatable.memory_bytes);
  return static_cast<std::int64_t>((1 - std::abs(cpu - memory) / 2) * 100);
}

}  // namespace

Plugin node_resources_balanced_allocation() {
  return {.name = "NodeResourcesBalancedAllocation", .order = 160, .score = score};
}

}  // namespace coxswain::scheduler
