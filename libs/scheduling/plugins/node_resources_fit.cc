#include <algorithm>
#include <string_view>

#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

// A limit per pod, because each resource is looked up on each node.
constexpr std::size_t kMostExtendedResources = 50;

Prepared pre_filter(const PodInfo& pod, const Cluster&) {
  if (pod.requests.extended.size() <= kMostExtendedResources) return {};
  return {.fits_nowhere = "the pod asks for more than " + std::to_string(kMostExtendedResources) +
                          " different extended resources: use fewer"};
}

void check(std::int64_t wanted, std::int64_t allocatable, std::int64_t used, std::string_view name,
           std::vector<std::string>& reasons) {
  if (wanted > 0 && wanted > allocatable - used) reasons.push_back("Insufficient " + std::string(name));
}

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  const PodInfo& pod = attempt.pod;
  if (node.requested.pods + 1 > node.allocatable.pods) reasons.push_back("Too many pods");
  check(pod.requests.cpu_milli, node.allocatable.cpu_milli, node.requested.cpu_milli, "cpu", reasons);
  check(pod.requests.memory_bytes, node.allocatable.memory_bytes, node.requested.memory_bytes, "memory",
        reasons);
  check(pod.requests.ephemeral_bytes, node.allocatable.ephemeral_bytes, node.requested.ephemeral_bytes,
        "ephemeral-storage", reasons);
  for (const auto& [name, amount] : pod.requests.extended) {
    const auto has = node.allocatable.extended.find(name);
    const auto used = node.requested.extended.find(name);
    check(amount, has == node.allocatable.extended.end() ? 0 : has->second,
          used == node.requested.extended.end() ? 0 : used->second, name, reasons);
  }
}

// Whether an empty node could hold the pod. If not, preemption cannot help on this node.
bool fits_when_empty(const PodInfo& pod, const NodeInfo& node) {
  const Resources& wanted = pod.requests;
  const Resources& whole = node.allocatable;
  if (whole.pods < 1 || wanted.cpu_milli > whole.cpu_milli || wanted.memory_bytes > whole.memory_bytes ||
      wanted.ephemeral_bytes > whole.ephemeral_bytes)
    return false;
  for (const auto& [name, amount] : wanted.extended) {
    const auto has = whole.extended.find(name);
    if (amount > (has == whole.extended.end() ? 0 : has->second)) return false;
  }
  return true;
}

bool asks_for_less(const PodInfo& before, const PodInfo& now) {
  const Resources& a = before.requests;
  const Resources& b = now.requests;
  if (b.cpu_milli < a.cpu_milli || b.memory_bytes < a.memory_bytes || b.ephemeral_bytes < a.ephemeral_bytes)
    return true;
  return std::any_of(a.extended.begin(), a.extended.end(), [&](const auto& wanted) {
    const auto left = b.extended.find(wanted.first);
    return left == b.extended.end() || left->second < wanted.second;
  });
}

std::int64_t free_share(std::int64_t used, std::int64_t allocatable) {
  if (allocatable <= 0 || used > allocatable) return 0;
  return (allocatable - used) * 100 / allocatable;
}

// LeastAllocated: the emptier the node, the better; cpu and memory count alike.
std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  const PodInfo& pod = attempt.pod;
  return (free_share(node.scoring_cpu_milli + pod.scoring_cpu_milli, node.allocatable.cpu_milli) +
          free_share(node.scoring_memory_bytes + pod.scoring_memory_bytes, node.allocatable.memory_bytes)) /
         2;
}

}  // namespace

Plugin node_resources_fit() {
  return {.name = "NodeResourcesFit",
          .order = 80,
          .retry_on = kNodeAdded | kNodeAllocatable | kPodRemoved | kPodShrunk,
          .change_helps =
              [](const PodInfo& pod, const ClusterChange& change) {
                const NodeInfo* node = change.node != nullptr ? change.node : change.freed;
                return node == nullptr || fits_when_empty(pod, *node);
              },
          .update_helps = asks_for_less,
          .pre_filter = pre_filter,
          .filter = filter,
          .preemption_may_help = [](const Attempt& attempt,
                                    const NodeInfo& node) { return fits_when_empty(attempt.pod, node); },
          .score = score};
}

}  // namespace coxswain::scheduler
