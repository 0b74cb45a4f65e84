#include "services/controller-manager/controllers/pod_gc_plan.h"

#include <algorithm>

namespace coxswain::controllers {
namespace {
constexpr std::int64_t kQuarantineMs = 40'000;  // the cache may not show a new node yet

// Whether the pod is in a terminal phase, and only finalizers keep it. A pod in another phase must still be
// collected, because its Job would wait for it.
bool is_done(const PodView& pod) { return pod.waits_for_finalizers && pod.finished(); }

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
  std::sort(finished.begin(), finished.end(), [](const PodPointer& a, const PodPointer& b) {
    return a->metadata.created_ms < b->metadata.created_ms;
  });
  plan.remove.insert(plan.remove.end(), finished.begin(), finished.begin() + surplus);
  return plan;
}

}  // namespace coxswain::controllers
