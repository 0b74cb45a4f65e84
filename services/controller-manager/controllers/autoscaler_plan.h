// Decides how many replicas the target of a HorizontalPodAutoscaler gets, and what its status says. Pure.
// Source: the Kubernetes documentation, "Horizontal Pod Autoscaling".
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/controller-manager/controllers/autoscaler_proposal.h"
#include "services/controller-manager/controllers/planned_event.h"

namespace coxswain::controllers {

// Each metric costs a request and a pass over the pods. Metrics beyond this limit count as failed.
inline constexpr std::size_t kMostScalerMetrics = 64;

// The scaling history of one autoscaler. Without it, the current number of replicas counts as a
// recommendation, so a controller that has restarted scales down later, and never sooner.
struct ScalingHistory {
  struct Entry {
    std::int64_t at_ms = 0;  // by the monotonic clock
    std::int64_t replicas = 0;
  };
  std::vector<Entry> recommendations;  // the replica counts that the metrics proposed
  std::vector<Entry> changes;          // negative: replicas were removed
};

struct ScalerObservation {
  ScaleTarget target;
  // Why the pods of the target are not known; the reason is empty if they are known.
  PlannedEvent problem_with_pods;
  std::vector<Result<MetricReading, std::string>> readings;  // in the order of spec.metrics
  std::int64_t now_ms = 0;
  std::int64_t now_unix_ms = 0;
};

struct ScalingPlan {
  std::int32_t replicas = 0;
  std::string reason;  // why the replica count changes
  scaling::HorizontalPodAutoscalerStatus status;
  std::vector<PlannedEvent> events;
  ScalingHistory history;
};

// Returns false if the plan depends neither on pods nor on readings.
bool needs_metrics(const scaling::HorizontalPodAutoscaler& scaler, std::int32_t replicas);

ScalingPlan plan_scaling(const scaling::HorizontalPodAutoscaler& scaler, const ScalerObservation& seen,
                         ScalingHistory history);
// The plan for when the Scale of the target cannot be read.
ScalingPlan plan_without_scale(const scaling::HorizontalPodAutoscaler& scaler, const std::string& error,
                               ScalingHistory history, std::int64_t now_unix_ms);
// Records the result of a rescale in the plan. `error` is "" if the new replica count was written.
void note_rescale(const scaling::HorizontalPodAutoscaler& scaler, const ScalerObservation& seen,
                  const std::string& error, ScalingPlan& plan);

}  // namespace coxswain::controllers
