#include <algorithm>
#include <cmath>

#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

double share(std::int64_t used, std::int64_t allocatable) {
  if (allocatable <= 0) return 1;
  return std::min(1.0, static_cast<double>(used) / static_cast<double>(allocatable));
}

// The balance is higher the closer the used fractions of CPU and memory are. Their standard deviation is half
// their difference.
std::int64_t balance(const NodeInfo& node, std::int64_t more_cpu_milli, std::int64_t more_memory_bytes) {
  const double cpu = share(node.requested.cpu_milli + more_cpu_milli, node.allocatable.cpu_milli);
  const double memory = share(node.requested.memory_bytes + more_memory_bytes, node.allocatable.memory_bytes);
  return static_cast<std::int64_t>((1 - std::abs(cpu - memory) / 2) * 100);
}

// Scores how much the pod improves the balance. So a pod without requests prefers no node.
std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  const auto& requests = attempt.pod.requests;
  return 50 + (50 + balance(node, requests.cpu_milli, requests.memory_bytes) - balance(node, 0, 0)) / 2;
}

}  // namespace

Plugin node_resources_balanced_allocation() {
  return {.name = "NodeResourcesBalancedAllocation", .order = 160, .score = score};
}

}  // namespace coxswain::scheduler
