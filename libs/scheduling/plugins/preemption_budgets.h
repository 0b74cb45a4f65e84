// Finds the pods that cannot be preempted without violating a PodDisruptionBudget. Preemption avoids them
// while there are others.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/rules/selector.h"
#include "libs/scheduling/cluster.h"

namespace coxswain::scheduler {

// The fields of a PodDisruptionBudget that preemption reads.
struct Budget {
  static constexpr std::string_view kGroup = "policy";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "PodDisruptionBudget";
  static constexpr std::string_view kPlural = "poddisruptionbudgets";
  static constexpr bool kNamespaced = true;

  Budget() = default;
  Budget(const Budget&) = delete;  // `selector` refers to `labels`
  Budget& operator=(const Budget&) = delete;

  std::string ns;
  api::meta::v1::LabelSelector labels;
  std::optional<api::PreparedSelector> selector;
  std::int64_t allowed = 0;
  std::set<std::string, std::less<>> evicted;  // pods that are counted as disrupted already
};
void from_json(const json::Value& value, Budget& budget);

class Budgets {
 public:
  static constexpr std::size_t kMostComparisons = 1'000'000;

  explicit Budgets(const Cluster& cluster);
  // Returns the pods that would violate a budget if all `pods` left. Earlier pods use the budget first.
  // For large selectors, all calls together compare at most kMostComparisons keys for a namespace. After
  // that, its budgets protect no more pods, so expensive budgets neither stall the scheduler nor gain
  // anything for their author.
  std::set<const PodInfo*> violated_by(const std::vector<const PodInfo*>& pods);
  // How many budgets violated_by() compares with a pod of this namespace.
  std::size_t in_namespace(const std::string& ns) const;

 private:
  struct OfNamespace {
    std::vector<const Budget*> budgets;
    std::size_t comparisons = 0;
  };
  TextViewMap<OfNamespace> by_namespace_;
};

}  // namespace coxswain::scheduler
