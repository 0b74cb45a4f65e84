#include "libs/registry/usage/node_report.h"

#include <algorithm>

#include "libs/api/meta/names.h"
#include "libs/api/meta/quantity.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"

namespace coxswain::registry {
namespace {

// The limit equals a million cores or a pebibyte, so clients can sum the values without overflow.
constexpr std::int64_t kMostReported = std::int64_t{1} << 50;
constexpr std::size_t kMostReportedContainers = 1'000;
constexpr std::size_t kMostSummaryValues = 200'000;  // each container has eleven JSON values
constexpr std::int64_t kUsualWindowMs = 10'000;      // Kubernetes' kubelet does not report its window
constexpr std::int64_t kMostWindowMs = 3'600'000;

std::optional<ReportedUsage> read_reported_usage(const json::Value& stats) {
  const json::Value *cpu = stats.find("cpu"), *memory = stats.find("memory");
  if (cpu == nullptr || memory == nullptr) return std::nullopt;
  const ReportedUsage usage{
      cpu->get_int("usageNanoCores", -1), memory->get_int("workingSetBytes", -1),
      std::clamp<std::int64_t>(cpu->get_int("windowMs", kUsualWindowMs), 1, kMostWindowMs)};
  for (const std::int64_t number : {usage.nanocores, usage.memory_bytes}) {
    if (number < 0 || number > kMostReported) return std::nullopt;
  }
  return usage;
}

ReportedPod read_reported_pod(const json::Array& containers) {
  if (containers.size() > kMostReportedContainers) return {};
  ReportedPod pod;
  for (const json::Value& container : containers) {
    const std::string name = container.get_string("name");
    const std::optional<ReportedUsage> usage = read_reported_usage(container);
    if (!usage || !api::check_dns1123_label(name).empty()) return {};
    pod[name] = *usage;
  }
  return pod;
}

json::Value usage_quantities(const ReportedUsage& usage) {
  const api::Quantity cpu = api::Quantity::parse(std::to_string(usage.nanocores) + "n").value_or({});
  const api::Quantity memory = api::Quantity::from_int(usage.memory_bytes, api::Quantity::Format::kBinarySi);
  return json::Value::object({{"cpu", cpu.to_string()}, {"memory", memory.to_string()}});
}

json::Value measured_at(std::int64_t unix_ms, std::int64_t window_ms) {
  const std::string thousandths = std::to_string(1000 + window_ms % 1000).substr(1);
  return json::Value::object({{"timestamp", format_rfc3339(unix_ms)},
                              {"window", std::to_string(window_ms / 1000) + "." + thousandths + "s"}});
}

}  // namespace

Result<NodeReport> read_node_report(std::string_view summary, std::int64_t now_unix_ms) {
  COX_ASSIGN_OR_RETURN(const json::Value parsed, json::parse(summary, {.max_values = kMostSummaryValues}));
  NodeReport report{now_unix_ms, std::nullopt, {}};
  if (const json::Value* node = parsed.find("node")) report.node = read_reported_usage(*node);
  for (const json::Value& stats : json::list_at(parsed, "pods")) {
    ReportedPod pod = read_reported_pod(json::list_at(stats, "containers"));
    if (!pod.empty()) report.pods[stats.get_string_path({"podRef", "uid"})] = std::move(pod);
  }
  return report;
}

json::Value node_metrics_in(const NodeReport& report) {
  if (!report.node) return nullptr;
  json::Value out = measured_at(report.unix_ms, report.node->window_ms);
  out.set("usage", usage_quantities(*report.node));
  return out;
}

json::Value pod_metrics_in(const NodeReport& report, std::string_view uid) {
  const auto pod = report.pods.find(uid);
  if (pod == report.pods.end()) return nullptr;
  std::int64_t window_ms = 0;
  json::Array containers;
  for (const auto& [name, usage] : pod->second) {
    window_ms = std::max(window_ms, usage.window_ms);
    containers.push_back(json::Value::object({{"name", name}, {"usage", usage_quantities(usage)}}));
  }
  json::Value out = measured_at(report.unix_ms, window_ms);
  out.set("containers", std::move(containers));
  return out;
}

json::Value metrics_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const auto amount_in = [&](const json::Value& part) {
    return api::Quantity::parse(part.get_string_path({"usage", column})).value_or({});
  };
  api::Quantity sum = amount_in(object);
  for (const json::Value& container : json::list_at(object, "containers")) sum.add(amount_in(container));
  return sum.to_string();
}

}  // namespace coxswain::registry
