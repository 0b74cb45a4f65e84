// The FlowSchemas and PriorityLevelConfigurations that every Kubernetes cluster has.
#pragma once

#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

std::vector<json::Value> default_flow_schemas();
std::vector<json::Value> default_priority_levels();

// Whether `object` is one of the mandatory objects `exempt` and `catch-all`, and its spec differs from that
// in `defaults`.
bool changes_mandatory_spec(const json::Value& object, std::vector<json::Value> (*defaults)());

}  // namespace coxswain::registry
