// HorizontalPodAutoscalers have one stored form (autoscaling/v2), and two that are served. autoscaling/v1 has
// fields for CPU utilization only. All other values are in annotations, as in Kubernetes, so that a
// read-modify-write through v1 loses nothing.
#pragma once

#include "libs/api/apply/renamed_field.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

// The annotations that stand for parts of the spec, and of the status.
inline constexpr const char* kScalerSpecAnnotations[] = {"autoscaling.alpha.kubernetes.io/metrics",
                                                         "autoscaling.alpha.kubernetes.io/behavior"};
inline constexpr const char* kScalerStatusAnnotations[] = {"autoscaling.alpha.kubernetes.io/current-metrics",
                                                           "autoscaling.alpha.kubernetes.io/conditions"};

inline constexpr std::string_view kScalerV1Target = R"({"f:spec":{"f:targetCPUUtilizationPercentage":{}}})";
inline constexpr std::string_view kScalerV2Target = R"({"f:spec":{"f:metrics":{}}})";
inline constexpr api::apply::RenamedField kScalerV1Renames[] = {{kScalerV1Target, kScalerV2Target}};
inline constexpr api::apply::RenamedField kScalerV2Renames[] = {{kScalerV2Target, kScalerV1Target}};

json::Value scaler_v2_of(json::Value scaler);  // converts from autoscaling/v1
json::Value scaler_v1_of(json::Value scaler);  // converts to autoscaling/v1

}  // namespace coxswain::registry
