// The CPU and memory usage of the node and its containers, in the two formats of Kubernetes' kubelet. Pure.
// pods/usage_meter.h reads the numbers.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "libs/common/json/json.h"

namespace coxswain::kubelet {

// The usage of one cgroup.
struct GroupUsage {
  std::int64_t cpu_ns = 0;  // the CPU time since the cgroup was created
  std::int64_t working_set_bytes = 0;
  std::int64_t read_ms = 0;  // monotonic time
};

struct ContainerUsage : GroupUsage {
  std::string id;
  std::int64_t started_unix_ms = 0;
};

struct PodUsage {
  std::string ns;
  std::string name;
  std::map<std::string, ContainerUsage> containers;  // running containers, by name
};

struct UsageSample {
  std::int64_t now_ms = 0;  // monotonic time
  std::int64_t unix_ms = 0;
  std::optional<GroupUsage> node;
  std::map<std::string, PodUsage> pods;  // by uid
};

// CPU usage is the difference of two samples, divided by the time between them: the window.
inline constexpr std::int64_t kShortestWindowMs = 1'000;
inline constexpr std::int64_t kWantedWindowMs = 10'000;
inline constexpr std::int64_t kLongestWindowMs = 60'000;

// Adds `sample` to `history`, and drops the samples that no later window needs. The window begins at the
// first remaining sample.
void remember_sample(std::deque<UsageSample>& history, const UsageSample& sample);

// /metrics/resource, in the text format of Prometheus.
std::string resource_metrics_text(const UsageSample& sample);

// /stats/summary, as with `only_cpu_and_memory=true`. Beside each `usageNanoCores` it has `windowMs`, which
// Kubernetes does not have.
json::Value usage_summary(const std::string& node_name, const UsageSample& before, const UsageSample& now);

}  // namespace coxswain::kubelet
