// metrics.k8s.io/v1beta1, which `kubectl top` and autoscalers read. The api-server serves it itself, unless
// an APIService names another server for it (decision 0036).
#pragma once

#include <vector>

#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Its kinds are in api/openapi.yaml, but not in the store. So it is routed like the group of an APIService.
inline constexpr const char* kMetricsGroup = "metrics.k8s.io";

// Adds metrics.k8s.io to `apis`, unless it is already there.
void add_metrics_api(std::vector<ExtensionApi>& apis);

// Routes a request below /apis/metrics.k8s.io/v1beta1. Returns false if there is no such path.
bool route_to_metrics_api(Call& call);

}  // namespace coxswain::registry
