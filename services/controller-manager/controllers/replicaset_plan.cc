#include "services/controller-manager/controllers/replicaset_plan.h"

#include <algorithm>
#include <cmath>

#include "libs/api/rules/selector.h"

namespace coxswain::controllers {
namespace {

constexpr int kBurst = 500;

int phase_rank(const std::string& phase) {
  if (phase == "Running") return 2;
  if (phase == "Unknown") return 1;
  return 0;
}

int related_on(const std::map<std::string, int>& related, const std::string& node) {
  const auto it = related.find(node);
  return it == related.end() ? 0 : it->second;
}

// Ages are compared by order of magnitude, so that a scale-down spreads over equally old pods.
int age_rank(std::int64_t since_ms, std::int64_t now_ms) {
  const std::int64_t age = std::max<std::int64_t>(0, now_ms - since_ms);
  return static_cast<int>(std::log2(static_cast<double>(age) + 1));
}

void look_again(ReplicaSetPlan& plan, std::int64_t wait_ms) {
  if (plan.recheck_ms < 0 || wait_ms < plan.recheck_ms) plan.recheck_ms = std::max<std::int64_t>(wait_ms, 1);
}

}  // namespace

bool more_expendable(const PodView& a, const PodView& b, const std::map<std::string, int>& related_per_node,
                     std::int64_t now_unix_ms) {
  if (a.node.empty() != b.node.empty()) return a.node.empty();
  if (phase_rank(a.phase) != phase_rank(b.phase)) return phase_rank(a.phase) < phase_rank(b.phase);
  if (a.ready != b.ready) return !a.ready;
  if (a.deletion_cost != b.deletion_cost) return a.deletion_cost < b.deletion_cost;
  const int crowd_a = related_on(related_per_node, a.node);
  const int crowd_b = related_on(related_per_node, b.node);
  if (crowd_a != crowd_b) return crowd_a > crowd_b;
  if (a.ready && a.ready_since_ms != b.ready_since_ms) {
    const int rank_a = age_rank(a.ready_since_ms, now_unix_ms);
    const int rank_b = age_rank(b.ready_since_ms, now_unix_ms);
    if (rank_a != rank_b) return rank_a < rank_b;
    return a.metadata.uid < b.metadata.uid;
  }
  if (a.restarts != b.restarts) return a.restarts > b.restarts;
  if (a.metadata.created_ms != b.metadata.created_ms) {
    const int rank_a = age_rank(a.metadata.created_ms, now_unix_ms);
    const int rank_b = age_rank(b.metadata.created_ms, now_unix_ms);
    if (rank_a != rank_b) return rank_a < rank_b;
  }
  return a.metadata.uid < b.metadata.uid;
}

ReplicaSetPlan plan_replicaset(const api::apps::v1::ReplicaSet& set, const std::vector<PodPointer>& pods,
                               const std::map<std::string, int>& related_per_node, std::int64_t now_unix_ms,
                               const FailedRounds& failed, std::optional<int> failed_pods) {
  ReplicaSetPlan plan;
  std::vector<PodPointer> active;
  plan.status.terminatingReplicas = 0;
  for (const auto& pod : pods) {
    if (pod->active()) active.push_back(pod);
    if (pod->metadata.deleting && !pod->finished()) ++*plan.status.terminatingReplicas;
  }
  plan.status.conditions = set.status.conditions;
  plan.status.observedGeneration = set.metadata.generation;
  plan.status.replicas = static_cast<std::int32_t>(active.size());
  for (const auto& pod : active) {
    if (api::labels_contain(pod->metadata.labels, set.spec.template_.metadata.labels)) {
      ++plan.status.fullyLabeledReplicas;
    }
    if (!pod->ready) continue;
    ++plan.status.readyReplicas;
    if (pod->available(set.spec.minReadySeconds, now_unix_ms)) {
      ++plan.status.availableReplicas;
    } else {
      look_again(plan, pod->ready_since_ms + set.spec.minReadySeconds * 1000LL - now_unix_ms);
    }
  }
  if (set.metadata.deletionTimestamp) return plan;  // the garbage collector deletes the pods
  const int wanted = std::max(0, set.spec.replicas.value_or(1));
  const int missing = wanted - static_cast<int>(active.size());
  if (missing > 0) {
    const std::int64_t wait_ms = no_pods_before(remember_failures(failed, pods)) - now_unix_ms;
    plan.holds_back = wait_ms > 0;
    if (plan.holds_back) look_again(plan, wait_ms);
    plan.create = std::clamp(missing - (plan.holds_back ? failed_pods.value_or(missing) : 0), 0, kBurst);
  }
  if (missing >= 0) return plan;
  const int surplus = std::min(-missing, kBurst);
  std::sort(active.begin(), active.end(), [&](const PodPointer& a, const PodPointer& b) {
    return more_expendable(*a, *b, related_per_node, now_unix_ms);
  });
  plan.remove.assign(active.begin(), active.begin() + surplus);
  return plan;
}

}  // namespace coxswain::controllers
