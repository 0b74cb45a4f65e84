// Serves /insight/v1 (docs/insight.md). This is the only header of this folder that the request chain needs.
#pragma once

#include <string_view>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

inline constexpr std::string_view kInsightPath = "/insight/v1";

inline bool is_insight_path(std::string_view path) {
  return path.starts_with(kInsightPath) &&
         (path.size() == kInsightPath.size() || path[kInsightPath.size()] == '/');
}

void handle_insight(const CallPtr& call);

}  // namespace coxswain::registry
