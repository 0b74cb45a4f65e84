// Taints of nodes, and which pods tolerate them. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "api/types/core_v1.h"

namespace coxswain::api {

bool tolerates(const core::v1::Toleration& toleration, const core::v1::Taint& taint);

// The tolerations of a pod, sorted for searching. A pod and a node may each have thousands of entries, so
// comparing all pairs would take seconds.
class Tolerations {
 public:
  Tolerations() = default;
  explicit Tolerations(std::vector<core::v1::Toleration> tolerations);

  // Returns the first toleration that matches `taint`, which decides the time of an eviction; null if none
  // matches.
  const core::v1::Toleration* first_for(const core::v1::Taint& taint) const;
  bool tolerate(const core::v1::Taint& taint) const { return first_for(taint) != nullptr; }
  std::size_t size() const { return all_.size(); }

 private:
  std::vector<core::v1::Toleration> all_;
  std::vector<std::size_t> sorted_;  // indexes into all_; empty if there are only a few
};

// The first taint that keeps a Pod with these tolerations from being scheduled to the Node, or null.
const core::v1::Taint* untolerated_taint(const std::vector<core::v1::Taint>& taints,
                                         const Tolerations& tolerations);

}  // namespace coxswain::api
