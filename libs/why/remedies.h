// The smallest change that makes one scheduler plugin accept a pod on one node. A remedy is only a proposal:
// pending.cc runs the filters again before it shows one.
#pragma once

#include <functional>

#include "libs/scheduling/cycle.h"
#include "libs/why/inquiry.h"

namespace coxswain::why {

struct Remedy {
  std::string advice;  // "lower the request for cpu from 4 to 1500m"
  // It changes either the pod or the node. `change_spec` also applies to the template of the pod's workload.
  std::function<void(Value& spec)> change_spec = {};
  std::function<void(scheduler::NodeInfo&)> change_node = {};
  std::string node_command = {};
  double cost = 1;  // of two remedies, the one with the lower cost is the smaller change
};

struct Misfit {
  const Value& pod;
  const scheduler::PodInfo& info;
  const scheduler::NodeInfo& node;
  const std::string& missing_claim;  // a claim of the pod that does not exist, or ""
  const std::string& similar_claim;
};

// Returns nullopt if no sensible change is known.
std::optional<Remedy> remedy_for(const scheduler::Objection& objection, const Misfit& misfit);

// The resources of which the node has too little, with the amounts that the pod wants and that are free.
struct Shortage {
  std::string resource;
  std::int64_t wanted = 0, free = 0;  // thousandths for cpu
};
std::vector<Shortage> shortages(const scheduler::PodInfo& pod, const scheduler::NodeInfo& node);
std::string amount_text(const std::string& resource, std::int64_t amount);

std::string taint_text(const api::core::v1::Taint& taint);
std::vector<api::core::v1::Taint> untolerated_taints(const scheduler::PodInfo& pod,
                                                     const scheduler::NodeInfo& node);

}  // namespace coxswain::why
