#include "libs/scheduling/plugins/preemption_budgets.h"

#include <algorithm>
#include <bit>
#include <map>

#include "libs/common/json/members.h"

namespace coxswain::scheduler {
namespace {

// Matching a pod against a budget counts toward kMostComparisons only if it costs more than this.
constexpr std::size_t kOrdinaryComparisons = 32;

}  // namespace

void from_json(const json::Value& value, Budget& budget) {
  budget.ns = value.get_string_path({"metadata", "namespace"});
  const json::Value* selector = value.find_path({"spec", "selector"});
  if (selector != nullptr && !selector->is_null()) {
    from_json(*selector, budget.labels);
    budget.selector.emplace(budget.labels);
  }
  const json::Value* status = json::object_at(value, "status");
  if (status == nullptr) return;
  budget.allowed = status->get_int("disruptionsAllowed");
  if (const json::Value* evicted = json::object_at(*status, "disruptedPods")) {
    for (const json::Member& pod : evicted->as_object()) budget.evicted.insert(pod.first);
  }
}

Budgets::Budgets(const Cluster& cluster) {
  for (const auto& [key, object] : cluster.objects<Budget>()) {
    const auto* budget = static_cast<const Budget*>(object.get());
    if (budget->selector) by_namespace_[budget->ns].budgets.push_back(budget);
  }
}

std::set<const PodInfo*> Budgets::violated_by(const std::vector<const PodInfo*>& pods) {
  std::set<const PodInfo*> out;
  std::map<const Budget*, std::int64_t> taken;
  for (const PodInfo* pod : pods) {
    const auto found = by_namespace_.find(pod->ns);
    if (found == by_namespace_.end()) continue;
    auto& [budgets, comparisons] = found->second;
    for (const Budget* budget : budgets) {
      const std::size_t keys = budget->labels.matchLabels.size() + budget->labels.matchExpressions.size();
      const std::size_t lookups = std::min(keys, pod->labels.size());
      // Each look-up is a binary search.
      const std::size_t cost =
          lookups * static_cast<std::size_t>(std::bit_width(std::max(keys, pod->labels.size())));
      // Only expensive comparisons count here. The preemption search limits the cheap ones itself, before it
      // moves on to the next node.
      if (cost > kOrdinaryComparisons) comparisons += cost;
      if (comparisons > kMostComparisons) break;
      if (budget->evicted.count(pod->name) != 0 || !budget->selector->matches(pod->labels)) continue;
      if (++taken[budget] > budget->allowed) out.insert(pod);
    }
  }
  return out;
}

std::size_t Budgets::in_namespace(const std::string& ns) const {
  const auto budgets = by_namespace_.find(ns);
  return budgets == by_namespace_.end() ? 0 : budgets->second.budgets.size();
}

}  // namespace coxswain::scheduler
