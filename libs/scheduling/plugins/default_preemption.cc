// Frees capacity for a pod that fits no node: it preempts pods of lower priority on one node. The rules are
// those of Kubernetes: PodDisruptionBudgets are violated only if there is no other way.
#include <algorithm>
#include <cstdint>
#include <limits>
#include <tuple>

#include "libs/scheduling/cycle.h"
#include "libs/scheduling/plugin.h"
#include "libs/scheduling/plugins/preemption_budgets.h"

namespace coxswain::scheduler {
namespace {

// The minimum number of candidate nodes that preemption compares. Above 1,000 nodes, it compares a tenth of
// all nodes.
constexpr std::size_t kCandidates = 100;
// Limits the filter calls and pod comparisons of one attempt to a few milliseconds, because no other pod is
// scheduled meanwhile. The current node is always evaluated completely.
constexpr std::size_t kSteps = 20'000;
constexpr std::size_t kStepsForBudgets = 20 * kSteps;  // the limit while each candidate violates a budget
constexpr const char* kNoVictims = "No preemption victims found for incoming pod";

struct Candidate {
  const NodeInfo* node = nullptr;
  std::vector<const PodInfo*> victims;  // the most important one first
  std::size_t violations = 0;           // victims whose eviction violates a PodDisruptionBudget
};

std::int64_t started(const PodInfo& pod) {
  return pod.started_unix_ms == 0 ? std::numeric_limits<std::int64_t>::max() : pod.started_unix_ms;
}

// Of two pods with the same priority, the one that has run for longer is more important. Names break ties
// deterministically.
bool more_important(const PodInfo* a, const PodInfo* b) {
  if (a->priority != b->priority) return a->priority > b->priority;
  if (started(*a) != started(*b)) return started(*a) < started(*b);
  return std::tie(a->ns, a->name) < std::tie(b->ns, b->name);
}

class Search {
 public:
  Search(const PodInfo& pod, const Cluster& cluster, const Refusals& refusals)
      : pod_(pod), cluster_(cluster), refusals_(refusals), budgets_(cluster) {}

  Candidate best() {
    const std::size_t enough = std::max(kCandidates, refusals_.nodes / 10);
    const auto& nodes = refusals_.helped_by_preemption;
    std::vector<Candidate> found;
    std::size_t seen = 0;
    bool all_violate = true;
    const auto goes_on = [&] {
      return !found.empty() && all_violate ? steps_ < kStepsForBudgets
                                           : found.size() < enough && steps_ < kSteps;
    };
    for (; seen < nodes.size() && goes_on(); ++seen) {
      const NodeInfo* node = nodes[(refusals_.start + seen) % nodes.size()];
      Candidate candidate = victims_on(*node);
      if (candidate.victims.empty()) continue;
      all_violate = all_violate && candidate.violations > 0;
      found.push_back(std::move(candidate));
    }
    // An incomplete search gets a fixed message. Each attempt sees different nodes, and every changed message
    // would be reported.
    is_incomplete_ = seen < nodes.size();
    if (is_incomplete_) why_not_ = {{kNoVictims, static_cast<int>(nodes.size())}};
    const auto best = std::min_element(found.begin(), found.end(),
                                       [](const auto& a, const auto& b) { return cost(a) < cost(b); });
    return best == found.end() ? Candidate{} : std::move(*best);
  }
  std::map<std::string, int>& why_not() { return why_not_; }
  bool is_incomplete() const { return is_incomplete_; }

 private:
  // Candidates are ranked by violated budgets, then by the victims' priorities, their number, and how long
  // they have run.
  static std::tuple<std::size_t, std::int32_t, std::int64_t, std::size_t, std::int64_t> cost(
      const Candidate& candidate) {
    const std::int32_t highest = candidate.victims.front()->priority;
    std::int64_t sum = 0;  // priorities are shifted to start at 0, so that one victim costs less than two
    std::int64_t earliest = std::numeric_limits<std::int64_t>::max();
    for (const PodInfo* victim : candidate.victims) {
      sum += std::int64_t{victim->priority} - std::numeric_limits<std::int32_t>::min();
      if (victim->priority == highest) earliest = std::min(earliest, started(*victim));
    }
    return {candidate.violations, highest, sum, candidate.victims.size(), -earliest};
  }

  std::vector<std::string> ask(const NodeInfo& node) {
    ++steps_;
    // Nominated pods are added to the node for each filter call, and removed again.
    for (const PodPointer& other : cluster_.nominated_to(node.name))
      steps_ += 2 * (1 + other->selectors + pod_.selectors);
    return refusals_.ask(node);
  }

  // Returns the resource that the node would still lack without these pods. A Trial would give the same
  // result, but is much slower.
  const char* lacks_without(const std::vector<const PodInfo*>& others, const NodeInfo& node) const {
    std::int64_t cpu_milli = node.allocatable.cpu_milli - node.requested.cpu_milli;
    std::int64_t memory_bytes = node.allocatable.memory_bytes - node.requested.memory_bytes;
    for (const PodInfo* other : others) {
      cpu_milli += other->requests.cpu_milli;
      memory_bytes += other->requests.memory_bytes;
    }
    if (pod_.requests.cpu_milli > 0 && pod_.requests.cpu_milli > cpu_milli) return "Insufficient cpu";
    if (pod_.requests.memory_bytes > 0 && pod_.requests.memory_bytes > memory_bytes)
      return "Insufficient memory";
    return nullptr;
  }

  // Removes all pods of lower priority from the node, and then puts each one back unless the new pod would no
  // longer fit. Pods whose budgets would be violated are put back first, and the more important ones first
  // among them.
  Candidate victims_on(const NodeInfo& node) {
    std::vector<const PodInfo*> lower;
    std::copy_if(node.pods.begin(), node.pods.end(), std::back_inserter(lower),
                 [&](const PodInfo* other) { return other->priority < pod_.priority; });
    if (lower.empty()) {
      ++why_not_[kNoVictims];
      return {};
    }
    steps_ += 1 + lower.size() / 16;
    if (const char* reason = lacks_without(lower, node)) {
      ++why_not_[reason];
      return {};
    }
    Trial trial(cluster_);
    for (const PodInfo* other : lower) {
      trial.remove(*other, node);
      steps_ += 4 * (1 + other->selectors + pod_.selectors);  // the pod is removed and added up to twice
      steps_ += budgets_.in_namespace(other->ns);
    }
    const std::vector<std::string> reasons = ask(node);
    for (const std::string& reason : reasons) ++why_not_[reason];
    if (!reasons.empty()) return {};
    std::sort(lower.begin(), lower.end(), more_important);
    const std::set<const PodInfo*> violating = budgets_.violated_by(lower);
    std::stable_partition(lower.begin(), lower.end(),
                          [&](const PodInfo* other) { return violating.count(other) != 0; });
    Candidate out{.node = &node};
    for (const PodInfo* other : lower) {
      trial.add(*other, node);
      if (ask(node).empty()) continue;
      trial.remove(*other, node);
      out.victims.push_back(other);
      out.violations += violating.count(other);
    }
    std::sort(out.victims.begin(), out.victims.end(), more_important);
    return out;
  }

  const PodInfo& pod_;
  const Cluster& cluster_;
  const Refusals& refusals_;
  Budgets budgets_;
  std::size_t steps_ = 0;
  bool is_incomplete_ = false;
  std::map<std::string, int> why_not_;  // reason -> number of nodes
};

// Whether the victims of the pod's earlier preemption are still terminating.
bool victims_are_leaving(const PodInfo& pod, const Cluster& cluster, const Refusals& refusals) {
  const NodeInfo* node = cluster.node(cluster.nominated_node(pod.key()));
  const auto& helped = refusals.helped_by_preemption;
  if (node == nullptr || !std::ranges::contains(helped, node)) return false;
  return std::any_of(node->pods.begin(), node->pods.end(), [&](const PodInfo* other) {
    return other->priority < pod.priority && other->deleting && other->preempted;
  });
}

PostFilterResult post_filter(const PodInfo& pod, const Cluster& cluster, const Refusals& refusals) {
  if (pod.never_preempts)
    return {.message = "preemption: not eligible due to preemptionPolicy=Never.", .nominated_node = ""};
  if (victims_are_leaving(pod, cluster, refusals))
    return {.message = "preemption: not eligible due to a terminating pod on the nominated node."};
  Search search(pod, cluster, refusals);
  Candidate best = search.best();
  if (best.node != nullptr) return {.nominated_node = best.node->name, .victims = std::move(best.victims)};
  const std::size_t helped = refusals.helped_by_preemption.size();
  if (refusals.nodes > helped)
    search.why_not()["Preemption is not helpful for scheduling"] += static_cast<int>(refusals.nodes - helped);
  return {.message = "preemption: " + list_reasons(refusals.nodes, search.why_not()),
          .nominated_node = "",
          .is_incomplete = search.is_incomplete()};
}

}  // namespace

Plugin default_preemption() {
  return {
      .name = "DefaultPreemption", .order = 150, .kinds = {kind_of<Budget>()}, .post_filter = post_filter};
}

}  // namespace coxswain::scheduler
