// The resource usage that a kubelet reports for its node and its pods, and the objects of metrics.k8s.io that
// show it. Pure.
//
// A compromised node may report false data. So its report is searched only for the pods that the store says
// are on it, and only numbers and container names are passed on.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

struct ReportedUsage {
  std::int64_t nanocores = 0;
  std::int64_t memory_bytes = 0;
  std::int64_t window_ms = 0;  // the period over which CPU usage was measured
};
using ReportedPod = std::map<std::string, ReportedUsage>;  // by container name

struct NodeReport {
  std::int64_t unix_ms = 0;  // the arrival time, by this server's clock
  std::optional<ReportedUsage> node;
  std::map<std::string, ReportedPod, std::less<>> pods;  // by uid
};

// `summary` is the answer to /stats/summary. A pod is left out when a metric of one of its containers is
// missing or invalid, because a partial sum would look like low usage.
Result<NodeReport> read_node_report(std::string_view summary, std::int64_t now_unix_ms);

// These return the members `timestamp`, `window`, and `usage` or `containers`, or null if the report lacks
// the data.
json::Value node_metrics_in(const NodeReport& report);
json::Value pod_metrics_in(const NodeReport& report, std::string_view uid);

// The columns "cpu" and "memory" of a NodeMetrics or PodMetrics.
json::Value metrics_cell(const json::Value& object, std::string_view column, std::int64_t now_unix_ms);

}  // namespace coxswain::registry
