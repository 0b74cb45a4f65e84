#include "libs/scheduling/forecast.h"

#include <algorithm>

namespace coxswain::scheduler {
namespace {

// One decision cannot be interrupted. In the worst case, it compares each selector with each pod.
constexpr std::size_t kMostSelectorComparisons = 5'000'000;
// Each placed pod is a copy, and a node can claim room for any number of them.
constexpr std::int64_t kMostPlacedBytes = 64 << 20;

// Labels and tolerations take about ten times the size of their text.
std::int64_t bytes_when_placed(const json::Value& pod) { return 1024 + 12 * std::ssize(json::write(pod)); }

void remove_replaced(const NewWorkload& workload, Cluster& cluster) {
  std::vector<std::string> keys;
  for (const auto& [pod, node] : cluster.pods_in(workload.pod.get_string_path({"metadata", "namespace"})))
    if (workload.replaces.matches(pod->labels)) keys.push_back(pod->key());
  for (const std::string& key : keys) cluster.remove_pod(key);
}

std::vector<std::string> nodes_of_daemon(const PodInfo& pod, const Cluster& cluster) {
  std::vector<Plugin> deciding;
  for (const Plugin& plugin : plugins()) {
    if (plugin.selects_nodes_of_daemons) deciding.push_back(plugin);
  }
  std::vector<std::string> names;
  for (const NodeVerdict& verdict : judge_nodes(pod, cluster, deciding))
    if (verdict.objections.empty()) names.push_back(verdict.node->name);
  return names;
}

// As the DaemonSet controller does it.
void pin_to_node(PodInfo& pod, const std::string& node) {
  const json::Value field = json::Value::object(
      {{"key", "metadata.name"}, {"operator", "In"}, {"values", json::Value::array({node})}});
  json::Value pinned, term;
  term["matchFields"].push_back(field);
  pinned["spec"]["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
        ["nodeSelectorTerms"]
            .push_back(term);
  pod.node_affinity = pod_info(pinned).node_affinity;
}

Forecast forecast_one(const NewWorkload& workload, PodInfo pod, Cluster& cluster,
                      const std::function<bool()>& is_out_of_time, std::int64_t& bytes_left) {
  Forecast out;
  const std::int64_t bytes = bytes_when_placed(workload.pod);
  const std::vector<std::string> nodes =
      workload.on_every_node ? nodes_of_daemon(pod, cluster) : std::vector<std::string>();
  const std::int64_t count = workload.on_every_node ? std::ssize(nodes) : workload.replicas;
  if (workload.on_every_node && nodes.empty())
    out.message = "the labels and taints of all nodes exclude the pod";
  for (std::int64_t i = 0; i < count; ++i) {
    if (bytes > bytes_left || is_out_of_time()) {
      if (out.message.empty())
        out.message = (bytes > bytes_left ? "the forecast is too large, so " : "the time has run out, so ") +
                      std::to_string(count - i) + " pods were not tried";
      break;
    }
    pod.name = pod.workload + " " + std::to_string(i);  // no stored pod has such a name
    if (workload.on_every_node) pin_to_node(pod, nodes[i]);
    const Placement placed = place_pods({pod}, cluster)[0];
    out.victims.insert(out.victims.end(), placed.victims.begin(), placed.victims.end());
    if (!placed.node.empty()) {
      ++out.nodes[placed.node];
      bytes_left -= bytes;
      continue;
    }
    if (out.pending++ == 0)
      out.message = (workload.on_every_node ? "on " + nodes[i] + ": " : "") + placed.message;
    if (workload.on_every_node) continue;
    out.pending = count - i;  // the other replicas would get the same answer
    break;
  }
  return out;
}

}  // namespace

std::vector<Forecast> forecast(const std::vector<NewWorkload>& workloads, Cluster& cluster,
                               const std::function<bool()>& is_out_of_time) {
  std::size_t others = cluster.nodes().size();
  for (const auto& [ns, pods] : cluster.pods()) others += pods.size();
  std::multimap<std::int32_t, std::pair<std::size_t, PodInfo>, std::greater<>> by_priority;
  for (std::size_t i = 0; i < workloads.size(); ++i) {
    if (!is_out_of_time()) remove_replaced(workloads[i], cluster);
    PodInfo pod = pod_info(workloads[i].pod);
    pod.workload = pod.ns + "/new " + std::to_string(i);
    by_priority.emplace(pod.priority, std::pair(i, pod));
  }
  std::vector<Forecast> forecasts(workloads.size());
  std::int64_t bytes_left = kMostPlacedBytes;
  for (const auto& [priority, entry] : by_priority) {
    const auto& [i, pod] = entry;
    if (is_out_of_time())
      forecasts[i].message = "the time has run out, so these pods were not tried";
    else if (pod.selectors * others > kMostSelectorComparisons)
      forecasts[i].message =
          "these pods were not tried, because they have too many selectors for a cluster of this size";
    else
      forecasts[i] = forecast_one(workloads[i], pod, cluster, is_out_of_time, bytes_left);
  }
  return forecasts;
}

}  // namespace coxswain::scheduler
