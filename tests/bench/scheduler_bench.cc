// Measures the scheduler without an api-server: queue, decision, accounting, and the request that binds the
// pod. Prints rows of a Markdown table.
#include <chrono>
#include <cstdio>
#include <cstdlib>

#include "libs/common/base/clock.h"
#include "libs/common/flags/command_line.h"
#include "services/scheduler/framework.h"

namespace {

using namespace coxswain;
using namespace coxswain::scheduler;

constexpr double kGoalPerS = 5'000;

NodeInfo make_node(int i) {
  NodeInfo node;
  node.name = "node-" + std::to_string(i);
  node.labels = {{"kubernetes.io/hostname", node.name},
                 {"kubernetes.io/os", "linux"},
                 {"topology.kubernetes.io/zone", "zone-" + std::to_string(i % 3)}};
  node.allocatable = {32'000, 64LL << 30, 100LL << 30, 110, {}};
  node.images = {{"registry.example.com/base:1", 300LL << 20}};
  if (i % 50 == 0) node.taints.push_back({"dedicated", "batch", "NoSchedule", std::nullopt});
  return node;
}

PodInfo make_pod(int i) {
  PodInfo pod;
  pod.ns = "bench";
  pod.name = "pod-" + std::to_string(i);
  pod.uid = "uid-" + std::to_string(i);
  pod.scheduler_name = "default-scheduler";
  pod.requests = {100 + i % 5 * 100, (128LL << 20) * (1 + i % 4), 0, 1, {}};
  pod.scoring_cpu_milli = pod.requests.cpu_milli;
  pod.scoring_memory_bytes = pod.requests.memory_bytes;
  pod.images = {"registry.example.com/base:1"};
  pod.labels = {{"app", "web"}};
  pod.node_selector = {{"kubernetes.io/os", "linux"}};
  return pod;
}

// Returns a pod with a spread constraint, for which the scheduler must count the pods in every zone.
PodInfo make_spread_pod() {
  api::core::v1::Pod pod;
  pod.metadata.namespace_ = "bench";
  pod.metadata.name = "spread";
  pod.metadata.labels = {{"app", "web"}};
  api::core::v1::TopologySpreadConstraint constraint;
  constraint.maxSkew = 1000;
  constraint.topologyKey = "topology.kubernetes.io/zone";
  constraint.whenUnsatisfiable = "DoNotSchedule";
  constraint.labelSelector.emplace().matchLabels = pod.metadata.labels;
  pod.spec.topologySpreadConstraints.push_back(constraint);
  return pod_info(pod);
}

void report(const std::string& work, int done, double goal, std::chrono::steady_clock::time_point started) {
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - started).count();
  const double rate = done / seconds;
  const std::string against = goal <= 0 ? "- | " : std::to_string(static_cast<int>(goal)) + " | ";
  std::printf("| %s | %.0f pods/s | %s%s |\n", work.c_str(), rate, against.c_str(),
              goal <= 0      ? ""
              : rate >= goal ? "reached"
                             : "missed");
}

// All nodes are full. Every second pod has a lower priority than the pod to schedule.
void measure_preemption(int nodes, const std::string& title) {
  constexpr int kPodsOfNode = 30, kAttempts = 100;
  Cluster cluster;
  for (int i = 0; i < nodes; ++i) cluster.set_node(make_node(i));
  for (int i = 0; i < nodes * kPodsOfNode; ++i) {
    PodInfo pod = make_pod(i);
    pod.node_name = "node-" + std::to_string(i % nodes);
    pod.priority = i / nodes % 2 * 20;
    pod.requests.cpu_milli = 32'000 / kPodsOfNode;
    cluster.set_pod(std::make_shared<const PodInfo>(std::move(pod)));
  }
  struct Row {
    const char* what;
    PodInfo pod;
    std::int64_t cpu_milli;
    bool fits;
  };
  for (Row row : {Row{"pods make room", make_pod(-1), 4'000, true},
                  Row{"pods make room for one with a spread constraint", make_spread_pod(), 4'000, true},
                  Row{"no pods can make enough room", make_pod(-1), 20'000, false}}) {
    row.pod.priority = 10;
    row.pod.requests.cpu_milli = row.cpu_milli;
    const auto random = seeded_random(1);
    const auto began = std::chrono::steady_clock::now();
    int found = 0;
    for (int i = 0; i < kAttempts; ++i)
      found += decide(row.pod, cluster, 0, random->next()).victims.empty() ? 0 : 1;
    if (found != (row.fits ? kAttempts : 0)) std::printf("%d attempts have found victims\n", found);
    report(title + ", " + row.what, kAttempts, 0, began);
  }
}

}  // namespace

int main(int argc, char** argv) {
  int nodes = 5'000, pods = 30'000;
  coxswain::CommandLine line("Measures the scheduler without an api-server.");
  line.add_option("nodes", nodes, "The number of nodes").positive().capture_default_str();
  line.add_option("pods", pods, "The number of pods").positive().capture_default_str();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  Framework framework("default-scheduler", seeded_random(1));
  for (int i = 0; i < nodes; ++i) framework.set_node(make_node(i), 1);
  for (int i = 0; i < pods; ++i) framework.set_pod(std::make_shared<const PodInfo>(make_pod(i)), 1);
  int placed = 0;
  auto began = std::chrono::steady_clock::now();
  while (const auto task = framework.next(1)) placed += task->kind == Task::Kind::kBind ? 1 : 0;
  if (placed != pods) std::printf("only %d of %d pods were placed\n", placed, pods);
  const std::string title = "scheduling cycle, " + std::to_string(nodes) + " nodes";
  report(title + ", room everywhere", placed, kGoalPerS, began);
  const Cluster& cluster = framework.cluster();
  auto random = seeded_random(1);
  // The worst case: every node is checked and rejects the pod, and the reasons are counted.
  const int refused = 2'000;
  PodInfo huge = make_pod(pods);
  huge.requests.cpu_milli = 31'999'999;
  began = std::chrono::steady_clock::now();
  std::size_t reasons = 0;
  for (int i = 0; i < refused; ++i) reasons += decide(huge, cluster, i, random->next()).reasons.size();
  if (reasons == 0) return 1;
  report(title + ", every node refuses and says why", refused, 0, began);
  const int spread = 200;
  const PodInfo spread_pod = make_spread_pod();
  began = std::chrono::steady_clock::now();
  for (int i = 0; i < spread; ++i)
    placed += decide(spread_pod, cluster, i, random->next()).node.empty() ? 0 : 1;
  report(title + ", " + std::to_string(pods) + " pods of the namespace are counted", spread, 0, began);
  measure_preemption(nodes, title);
  return 0;
}
