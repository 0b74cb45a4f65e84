// The health checks of the api-server, and the metrics about their results.
#pragma once

#include <string>
#include <string_view>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Serves /livez, /readyz and /healthz, each with ?verbose, ?exclude=NAME and /NAME. Returns false for other
// paths.
bool handle_health(const CallPtr& call, std::string_view path);
std::string health_metrics_text(const Core& core);  // for /metrics/slis

}  // namespace coxswain::registry
