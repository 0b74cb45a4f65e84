#include "services/kubelet/core/usage.h"

#include <algorithm>

#include "libs/common/base/clock.h"

namespace coxswain::kubelet {
namespace {

// `value` divided by ten to the power of `digits`, without the rounding of a double.
std::string with_decimal_point(std::int64_t value, std::size_t digits) {
  std::string text = std::to_string(std::max<std::int64_t>(value, 0));
  if (text.size() <= digits) text.insert(0, digits + 1 - text.size(), '0');
  return text.insert(text.size() - digits, ".");
}

// The lines of one metric. The Prometheus format requires them to be adjacent.
struct MetricLines {
  MetricLines(const std::string& metric, const char* type, const char* help)
      : name(metric), text("# HELP " + metric + " " + help + "\n# TYPE " + metric + " " + type + "\n") {}
  void add(const std::string& labels, const std::string& value, std::int64_t unix_ms) {
    text += name + (labels.empty() ? "" : "{" + labels + "}") + " " + value + " " + std::to_string(unix_ms) +
            "\n";
  }
  std::string name;
  std::string text;
};

struct UsageLines {
  explicit UsageLines(const std::string& of)
      : cpu(of + "_cpu_usage_seconds_total", "counter", "Cumulative CPU time, in seconds."),
        memory(of + "_memory_working_set_bytes", "gauge", "Memory in use, without inactive cached files.") {}
  void add(const std::string& labels, const GroupUsage& usage, std::int64_t unix_ms) {
    cpu.add(labels, with_decimal_point(usage.cpu_ns, 9), unix_ms);
    memory.add(labels, std::to_string(usage.working_set_bytes), unix_ms);
  }
  std::string text() const { return cpu.text + memory.text; }
  MetricLines cpu;
  MetricLines memory;
};

std::string metric_label(const char* name, const std::string& value) {
  return name + ("=" + json::write(value));
}

GroupUsage sum_of_containers(const PodUsage& pod) {
  GroupUsage sum;
  for (const auto& [name, container] : pod.containers) {
    sum.cpu_ns += container.cpu_ns;
    sum.working_set_bytes += container.working_set_bytes;
  }
  return sum;
}

json::Value stats_of(const GroupUsage& usage, const std::string& time) {
  return json::Value::object(
      {{"cpu", json::Value::object({{"time", time}, {"usageCoreNanoSeconds", usage.cpu_ns}})},
       {"memory", json::Value::object({{"time", time}, {"workingSetBytes", usage.working_set_bytes}})}});
}

// A container with a CPU limit runs in bursts, so a very short window gives no useful rate. The counter can
// also decrease, because a privileged container can reset it.
void add_cpu_rate(json::Value& stats, const GroupUsage& before, const GroupUsage& now) {
  const std::int64_t window_ms = now.read_ms - before.read_ms;
  if (window_ms < kShortestWindowMs / 2 || now.cpu_ns < before.cpu_ns) return;
  const double used_ns = static_cast<double>(now.cpu_ns - before.cpu_ns);
  stats["cpu"].set("usageNanoCores",
                   static_cast<std::int64_t>(used_ns * 1000 / static_cast<double>(window_ms)));
  stats["cpu"].set("windowMs", window_ms);
}

// A container that is missing from the earlier sample counts as having zero usage at its start.
GroupUsage usage_before(const UsageSample& before, const std::string& uid, const std::string& name,
                        const ContainerUsage& container, std::int64_t now_unix_ms) {
  if (const auto pod = before.pods.find(uid); pod != before.pods.end()) {
    const auto known = pod->second.containers.find(name);
    if (known != pod->second.containers.end() && known->second.id == container.id) return known->second;
  }
  const std::int64_t age_ms = container.started_unix_ms > 0 ? now_unix_ms - container.started_unix_ms : 0;
  return {.read_ms = container.read_ms - age_ms};
}

}  // namespace

void remember_sample(std::deque<UsageSample>& history, const UsageSample& sample) {
  const auto age_ms = [&](std::size_t i) { return sample.now_ms - history[i].now_ms; };
  while (!history.empty() && age_ms(0) > kLongestWindowMs) history.pop_front();
  while (history.size() > 1 && age_ms(1) >= kWantedWindowMs) history.pop_front();
  if (history.empty() || age_ms(history.size() - 1) >= kShortestWindowMs) history.push_back(sample);
}

std::string resource_metrics_text(const UsageSample& sample) {
  UsageLines node("node"), pods("pod"), containers("container");
  MetricLines starts("container_start_time_seconds", "gauge", "When the container started, in Unix time.");
  if (sample.node) node.add("", *sample.node, sample.unix_ms);
  for (const auto& [uid, pod] : sample.pods) {
    const std::string of_pod = metric_label("namespace", pod.ns) + "," + metric_label("pod", pod.name);
    pods.add(of_pod, sum_of_containers(pod), sample.unix_ms);
    for (const auto& [name, container] : pod.containers) {
      const std::string labels = metric_label("container", name) + "," + of_pod;
      containers.add(labels, container, sample.unix_ms);
      starts.add(labels, with_decimal_point(container.started_unix_ms, 3), sample.unix_ms);
    }
  }
  MetricLines failed("resource_scrape_error", "gauge", "1 if the cgroup of the node cannot be read.");
  failed.add("", sample.node ? "0" : "1", sample.unix_ms);
  return containers.text() + starts.text + node.text() + pods.text() + failed.text;
}

json::Value usage_summary(const std::string& node_name, const UsageSample& before, const UsageSample& now) {
  const std::string time = format_rfc3339(now.unix_ms);
  json::Value node = now.node ? stats_of(*now.node, time) : json::Value::object();
  if (now.node && before.node) add_cpu_rate(node, *before.node, *now.node);
  node.set("nodeName", node_name);
  json::Value pods = json::Value::array();
  for (const auto& [uid, pod] : now.pods) {
    json::Value& of_pod = pods.push_back(stats_of(sum_of_containers(pod), time));
    of_pod.set("podRef", json::Value::object({{"name", pod.name}, {"namespace", pod.ns}, {"uid", uid}}));
    std::int64_t nanocores = 0;
    for (const auto& [name, container] : pod.containers) {
      json::Value stats = stats_of(container, time);
      add_cpu_rate(stats, usage_before(before, uid, name, container, now.unix_ms), container);
      nanocores += stats["cpu"].get_int("usageNanoCores");
      stats.set("name", name);
      stats.set("startTime", format_rfc3339(container.started_unix_ms));
      of_pod["containers"].push_back(std::move(stats));
    }
    of_pod["cpu"].set("usageNanoCores", nanocores);
  }
  return json::Value::object({{"node", std::move(node)}, {"pods", std::move(pods)}});
}

}  // namespace coxswain::kubelet
