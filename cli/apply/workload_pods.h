// The pods that an object would make. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "libs/common/json/json.h"

namespace coxswain::cli {

struct WorkloadPods {
  json::Value pod;  // as the controller would send it, without an owner
  std::int64_t count = 1;
  bool on_every_node = false;
  json::Value replaces = {};  // the label selector of the pods that they replace, or null
};

// The new pods when an object changes from `before`, which may be null, to `after`. For a CronJob, those of
// one run. Returns nothing if there are none.
std::optional<WorkloadPods> new_pods_of(const json::Value& before, const json::Value& after);

// An element of `workloads` for /insight/v1/placement. `pod` has passed admission. The scheduler would refuse
// a pod whose claims do not exist yet, so those in `future_claims` and those from templates become empty
// folders.
json::Value placement_request(const WorkloadPods& pods, json::Value pod,
                              const std::set<std::string>& future_claims);

}  // namespace coxswain::cli
