// The `kubectl get` columns of HorizontalPodAutoscalers.
#pragma once

#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::registry {

// `scaler`: in the form of autoscaling/v2.
json::Value scaler_cell(const json::Value& scaler, std::string_view column);

}  // namespace coxswain::registry
