// How many replicas one metric of a HorizontalPodAutoscaler asks for. Pure.
// Source: the Kubernetes documentation, "Horizontal Pod Autoscaling", "Algorithm details".
//
// Amounts are doubles in thousandths: users and metrics servers choose them, and sums must not overflow.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/types/autoscaling_v2.h"
#include "libs/common/base/result.h"

namespace coxswain::controllers {

namespace scaling = api::autoscaling::v2;

// The fields of a pod that an autoscaler reads.
struct ScaledPod {
  using Requests = std::map<std::string, double>;  // by resource
  std::string name;
  std::string phase;
  bool deleting = false;
  std::string ready;  // the status of the Ready condition; "" if it is missing
  std::int64_t ready_changed_ms = 0;
  std::int64_t started_ms = 0;
  std::map<std::string, Requests> containers;  // containers and sidecars, by name
  Requests of_whole_pod;                       // the pod-level requests, if any
};
ScaledPod read_scaled_pod(const json::Value& pod);

// The response of a metrics API for one metric.
struct MetricReading {
  struct OfPod {
    double value = 0;
    std::int64_t window_began_ms = 0;
  };
  std::map<std::string, OfPod> pods;  // by name; for the types Resource, ContainerResource and Pods
  double total = 0;                   // the value of an Object or External metric
};

// The object whose replicas are changed.
struct ScaleTarget {
  std::int32_t replicas = 0;          // desired
  std::int32_t present_replicas = 0;  // current
  std::vector<ScaledPod> pods;
};

// No scaling happens while usage / target is between 1 - down and 1 + up.
struct Tolerance {
  double down = 0.1;
  double up = 0.1;
};

struct ReplicaProposal {
  std::int32_t replicas = 0;
  // The metric's name in messages, such as "cpu resource utilization (percentage of request)".
  std::string metric;
  scaling::MetricStatus status;
};

// The error is a message for the user.
Result<ReplicaProposal, std::string> propose_replicas(const scaling::MetricSpec& metric,
                                                      const MetricReading& reading, const ScaleTarget& target,
                                                      const Tolerance& tolerance, std::int64_t now_unix_ms);

// Parses a quantity such as "250m"; nullopt: it is not valid.
std::optional<double> thousandths_of(const std::string& quantity);
// Rounds up, and clamps the result to the range that a Scale allows.
std::int32_t whole_replicas(double replicas);

}  // namespace coxswain::controllers
