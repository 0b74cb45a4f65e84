#include "services/controller-manager/controllers/pod_gc_plan.h"

#include <algorithm>

namespace coxswain::controllers {
namespace {
constexpr std::int64_t kQuarantineMs = 40'000;  // the cache may not show a new node yet

// Whether the pod is in a terminal phase, and only finalizers keep it. A pod in another phase must still be
// collected, because its Job would wait for it.
bool is_done(const PodView& pod) { return pod.waits_for_finalizers && pod.finished(); }

// Kubernetes takes the oldest pods of the cluster. One tenant could then delete the results of all others.
std::vector<PodPointer> oldest_of_largest_namespaces(std::vector<PodPointer> pods, std::int64_t count) {
  std::ranges::sort(pods, std::greater(), [](const PodPointer& pod) { return pod->metadata.created_ms; });
  std::map<std::string_view, std::size_t> seen;
  std::vector<std::pair<std::size_t, std::size_t>>
      ranks;  // how many pods are newer: in its namespace, and in all
  for (const PodPointer& pod : pods) ranks.emplace_back(seen[pod->metadata.namespace_]++, ranks.size());
  std::ranges::sort(ranks, std::greater());
  std::vector<PodPointer> out;
  for (std::int64_t i = 0; i < count; ++i) out.push_back(pods[ranks[i].second]);
  return out;
}

}  // namespace

bool ends_without_kubelet(const PodView& pod) {
  return pod.node.empty() && pod.metadata.deleting && !is_done(pod);
}

PodGcPlan plan_pod_gc(const PodGcInput& input) {
  PodGcPlan plan;
  std::vector<PodPointer> finished;
  for (const auto& pod : input.pods) {
    if (pod->finished() && !pod->metadata.deleting) finished.push_back(pod);
    if (ends_without_kubelet(*pod)) plan.remove.push_back(pod);
    if (pod->node.empty() || is_done(*pod)) continue;
    if (!input.nodes.count(pod->node)) {
      const auto known = input.missing_since_ms.find(pod->node);
      const std::int64_t since = known == input.missing_since_ms.end() ? input.now_ms : known->second;
      plan.missing_since_ms[pod->node] = since;
      if (input.now_ms - since >= kQuarantineMs) plan.orphaned.push_back(pod);
    } else if (pod->metadata.deleting && input.out_of_service.count(pod->node)) {
      plan.remove.push_back(pod);
    }
  }
  const std::int64_t surplus = static_cast<std::int64_t>(finished.size()) - input.terminated_threshold;
  if (input.terminated_threshold <= 0 || surplus <= 0) return plan;
  plan.remove.append_range(oldest_of_largest_namespaces(std::move(finished), surplus));
  return plan;
}

}  // namespace coxswain::controllers
