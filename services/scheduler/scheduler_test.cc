#include <functional>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/scheduling/cycle.h"
#include "libs/scheduling/test_objects.h"
#include "services/scheduler/queue.h"

using namespace coxswain;
using namespace coxswain::scheduler;

namespace {

constexpr const char* kBig =
    R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"memory":"900Gi"}}}]})";

// The message suffixes for a failed preemption.
const std::string kHopeless =
    " preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.";
const std::string kNoVictims =
    " preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.";

// Returns the chosen node, or "a tie" if the result depends on the start index or on the random tie-break.
std::string choice(const PodInfo& wanted, const Cluster& cluster) {
  const std::string first = decide(wanted, cluster, 0, 0).node;
  for (std::size_t start = 0; start < cluster.nodes().size(); ++start) {
    for (std::uint64_t pick = 0; pick < cluster.nodes().size(); ++pick) {
      if (decide(wanted, cluster, start, pick).node != first) return "a tie";
    }
  }
  return first;
}

std::string asking_for(const char* cpu, const char* memory) {
  return std::string(R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":")") + cpu +
         R"(","memory":")" + memory + R"("}}}]})";
}

}  // namespace

TEST_CASE("one node, one pod: whether it fits, and the message if it does not") {
  struct Row {
    const char* why;
    const char* pod;
    const char* node;
    const char* message;  // "" if the pod fits
  };
  const Row rows[] = {
      {"empty fits", "{}", R"("spec":{})", ""},
      {"memory", kBig, R"("spec":{})", "0/1 nodes are available: 1 Insufficient memory."},
      {"cpu and memory",
       R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"memory":"900Gi","cpu":"5"}}}]})",
       R"("spec":{})", "0/1 nodes are available: 1 Insufficient cpu, 1 Insufficient memory."},
      {"extended", R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"x.io/gpu":"1"}}}]})",
       R"("spec":{})", "0/1 nodes are available: 1 Insufficient x.io/gpu."},
      {"init container maximum",
       R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"1"}}}],
        "initContainers":[{"name":"i","image":"i","resources":{"requests":{"cpu":"5"}}}]})",
       R"("spec":{})", "0/1 nodes are available: 1 Insufficient cpu."},
      {"sidecar adds up", R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"2"}}}],
        "initContainers":[{"name":"i","image":"i","restartPolicy":"Always","resources":{"requests":{"cpu":"3"}}}]})",
       R"("spec":{})", "0/1 nodes are available: 1 Insufficient cpu."},
      {"cordoned", "{}", R"("spec":{"unschedulable":true})",
       "0/1 nodes are available: 1 node(s) were unschedulable."},
      {"taint", "{}", R"("spec":{"taints":[{"key":"k","value":"v","effect":"NoSchedule"}]})",
       "0/1 nodes are available: 1 node(s) had untolerated taint(s)."},
      {"tolerated", R"({"tolerations":[{"key":"k","operator":"Exists"}]})",
       R"("spec":{"taints":[{"key":"k","value":"v","effect":"NoSchedule"}]})", ""},
      {"tolerated by value",
       R"({"tolerations":[{"key":"k","operator":"Equal","value":"v","effect":"NoSchedule"}]})",
       R"("spec":{"taints":[{"key":"k","value":"v","effect":"NoSchedule"}]})", ""},
      {"prefer is no ban", "{}", R"("spec":{"taints":[{"key":"k","value":"v","effect":"PreferNoSchedule"}]})",
       ""},
      {"selector", R"({"nodeSelector":{"zone":"b"}})", R"("spec":{})",
       "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector."},
      {"affinity Gt",
       R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"n","operator":"Gt","values":["4"]}]}]}}}})",
       R"("spec":{})", ""},
      {"affinity NotIn",
       R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"zone","operator":"NotIn","values":["a"]}]}]}}}})",
       R"("spec":{})", "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector."},
      {"affinity by name",
       R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchFields":[{"key":"metadata.name","operator":"In","values":["n1"]}]}]}}}})",
       R"("spec":{})", ""},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    Cluster cluster;
    cluster.set_node(node("n1", row.node));
    const Decision decision = decide(pod("p", row.pod), cluster, 0, 0);
    if (*row.message == '\0')
      CHECK(decision.node == "n1");
    else
      CHECK(decision.message() == row.message + kHopeless);
  }
  CHECK(decide(pod("p"), Cluster(), 0, 0).message() == "no nodes available to schedule pods");
}

TEST_CASE("a pod waits for the claims that it names") {
  const std::string claim = R"({"name":"v","persistentVolumeClaim":{"claimName":"data"}})";
  const std::string ephemeral = R"({"name":"scratch","ephemeral":{"volumeClaimTemplate":{"spec":{}}}})";
  for (const auto& [volume, why] :
       {std::pair(claim, "persistentvolumeclaim \"data\" not found."),
        std::pair(
            ephemeral,
            "waiting for ephemeral volume controller to create the persistentvolumeclaim \"p-scratch\".")}) {
    INFO(volume);
    const PodInfo wanted = pod("p", (R"({"volumes":[)" + volume + "]}").c_str());
    Cluster cluster;
    cluster.set_node(node("n1"));
    const Decision decision = decide(wanted, cluster, 0, 0);
    CHECK(decision.node.empty());
    CHECK(decision.message() == std::string("0/1 nodes are available: ") + why + kHopeless);
  }
  Cluster cluster;
  cluster.set_node(node("n1"));
  CHECK(decide(pod("p", R"({"volumes":[{"name":"v","emptyDir":{}}]})"), cluster, 0, 0).node == "n1");
}

TEST_CASE("host ports and pod counts limit a node until its pods are removed") {
  Cluster cluster;
  cluster.set_node(node("n1", R"("spec":{})", R"({"cpu":"4","memory":"8Gi","pods":"2"})"));
  const char* with_port =
      R"({"containers":[{"name":"c","image":"i","ports":[{"containerPort":80,"hostPort":80}]}]})";
  cluster.assume(share(pod("a", with_port)), "n1");
  CHECK(decide(pod("b", with_port), cluster, 0, 0).message() ==
        "0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports." +
            kNoVictims);
  cluster.assume(share(pod("c")), "n1");
  CHECK(decide(pod("d"), cluster, 0, 0).message() ==
        "0/1 nodes are available: 1 Too many pods." + kNoVictims);
  CHECK(cluster.remove_pod("ns/a").events == kPodRemoved);
  CHECK(decide(pod("b", with_port), cluster, 0, 0).node == "n1");
  cluster.remove_pod("ns/c");
  CHECK(cluster.node("n1")->requested.pods == 0);
}

TEST_CASE("a pod that was resized leaves room for waiting pods") {
  Cluster cluster;
  cluster.set_node(node("n1", R"("spec":{})", R"({"cpu":"4","memory":"8Gi","pods":"2"})"));
  const auto resize = [&](std::int64_t cpu_milli) {
    PodInfo info = pod("a");
    info.node_name = "n1";
    info.requests.cpu_milli = cpu_milli;
    return cluster.set_pod(share(info)).events;
  };
  CHECK(resize(1000) == kPodAdded);
  CHECK(resize(3000) == 0);
  CHECK(cluster.node("n1")->requested.cpu_milli == 3000);
  CHECK(resize(2000) == kPodShrunk);
}

TEST_CASE("pods that want the same port of a host cannot be on the same node") {
  struct Row {
    const char* taken;
    const char* wanted;
    bool fits;
  };
  const Row rows[] = {
      {R"("hostPort":80)", R"("hostPort":80)", false},
      {R"("hostPort":80)", R"("hostPort":81)", true},
      {R"("hostPort":80)", R"("hostPort":80,"protocol":"UDP")", true},
      {R"("hostPort":80,"hostIP":"10.0.0.1")", R"("hostPort":80)", false},
      {R"("hostPort":80)", R"("hostPort":80,"hostIP":"10.0.0.1")", false},
      {R"("hostPort":80,"hostIP":"10.0.0.1")", R"("hostPort":80,"hostIP":"10.0.0.1")", false},
      {R"("hostPort":80,"hostIP":"10.0.0.1")", R"("hostPort":80,"hostIP":"10.0.0.2")", true},
      {R"("hostPort":80,"hostIP":"10.0.0.1")", R"("hostPort":79)", true},
      {R"("hostPort":80,"hostIP":"10.0.0.1")", R"("hostPort":80,"protocol":"SCTP")", true},
  };
  const auto with = [](const char* name, const char* port) {
    return pod(name, std::string(R"({"containers":[{"name":"c","image":"i","ports":[{"containerPort":1,)") +
                         port + "}]}]}");
  };
  for (const Row& row : rows) {
    INFO(row.taken << " " << row.wanted);
    Cluster cluster;
    cluster.set_node(node("n1"));
    place(cluster, with("a", row.taken), "n1");
    CHECK(decide(with("b", row.wanted), cluster, 0, 0).node.empty() != row.fits);
    cluster.remove_pod("ns/a");
    CHECK(decide(with("b", row.wanted), cluster, 0, 0).node == "n1");
  }
}

TEST_CASE("a removed pod leaves nothing in its node's totals") {
  Cluster cluster;
  cluster.set_node(node("n1"));
  place(cluster, pod("a", asking_for("1", "1Gi")), "n1");
  place(cluster,
        pod("b", R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"x.io/gpu":"1"}}}]})"),
        "n1");
  const Resources& requested = cluster.node("n1")->requested;
  CHECK(requested.extended.size() == 1);
  cluster.remove_pod("ns/a");
  cluster.remove_pod("ns/b");
  CHECK((requested.cpu_milli == 0 && requested.memory_bytes == 0 && requested.pods == 0));
  CHECK(requested.extended.empty());  // users choose these names, so leftover entries would leak memory
}

TEST_CASE("the message counts and sorts the reasons of all nodes, and adds the preemption result") {
  Cluster cluster;
  cluster.set_node(node("full", R"("spec":{})", R"({"cpu":"4","memory":"8Gi","pods":"1"})"));
  cluster.assume(share(pod("a")), "full");
  cluster.set_node(node("small", R"("spec":{})", R"({"cpu":"1","memory":"8Gi","pods":"9"})"));
  for (int i = 0; i < 10; ++i)
    cluster.set_node(
        node("t" + std::to_string(i), R"("spec":{"taints":[{"key":"k","effect":"NoExecute"}]})"));
  const char* two_cpus = R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"2"}}}]})";
  const std::string reasons =
      "0/12 nodes are available: 1 Insufficient cpu, 1 Too many pods, 10 node(s) had untolerated taint(s).";
  CHECK(decide(pod("b", two_cpus), cluster, 3, 0).message() ==
        reasons +
            " preemption: 0/12 nodes are available: 1 No preemption victims found for incoming pod, "
            "11 Preemption is not helpful for scheduling.");
  const char* never =
      R"({"preemptionPolicy":"Never","containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"2"}}}]})";
  CHECK(decide(pod("b", never), cluster, 3, 0).message() ==
        reasons + " preemption: not eligible due to preemptionPolicy=Never.");
}

TEST_CASE("a pod counts once, however often it is assumed") {
  Cluster cluster;
  cluster.set_node(node("n1"));
  cluster.set_node(node("n2"));
  cluster.assume(share(pod("a")), "n1");
  PodInfo namesake = pod("a");
  namesake.uid = "another";
  cluster.assume(share(namesake), "n2");
  CHECK(cluster.node("n1")->requested.pods == 0);
  CHECK(cluster.node("n2")->requested.pods == 1);
  namesake.node_name = "n2";
  cluster.set_pod(share(namesake));
  CHECK(cluster.node("n2")->requested.pods == 1);
}

TEST_CASE("a pod that names its node fits that node only") {
  const PodInfo named = pod("p", R"({"nodeName":"n2"})");
  Cluster cluster;
  cluster.set_node(node("n1"));
  CHECK(decide(named, cluster, 0, 0).message() ==
        "0/1 nodes are available: 1 node(s) didn't match the requested node name." + kHopeless);
  cluster.set_node(node("n2"));
  cluster.set_node(node("n3"));
  CHECK(choice(named, cluster) == "n2");
}

TEST_CASE("the start index and the random pick break ties between nodes") {
  Cluster cluster;
  cluster.set_node(node("n1"));
  cluster.set_node(node("n2"));
  CHECK(decide(pod("p"), cluster, 0, 0).node == "n1");
  CHECK(decide(pod("p"), cluster, 0, 1).node == "n2");
  CHECK(decide(pod("p"), cluster, 1, 0).node == "n2");
  CHECK(choice(pod("p"), cluster) == "a tie");
}

// Both nodes are equally balanced, so that only LeastAllocated sees a difference.
TEST_CASE("scores prefer the emptier node") {
  Cluster cluster;
  cluster.set_node(node("n1"));
  cluster.set_node(node("n2"));
  cluster.assume(share(pod("a", asking_for("2", "4Gi").c_str())), "n1");
  cluster.assume(share(pod("b", asking_for("1", "2Gi").c_str())), "n2");
  CHECK(choice(pod("p"), cluster) == "n2");
  cluster.assume(share(pod("c", asking_for("2", "4Gi").c_str())), "n2");
  CHECK(choice(pod("p"), cluster) == "n1");
}

// Half of each node is free, so that only BalancedAllocation sees a difference.
TEST_CASE("scores prefer the node whose balance the pod improves") {
  Cluster cluster;
  cluster.set_node(node("n1"));
  cluster.set_node(node("n2"));
  cluster.assume(share(pod("a", asking_for("1", "6Gi").c_str())), "n1");
  cluster.assume(share(pod("b", asking_for("2", "4Gi").c_str())), "n2");
  CHECK(choice(pod("p"), cluster) == "a tie");
  CHECK(choice(pod("p", asking_for("1", "1Mi")), cluster) == "n1");
}

TEST_CASE("scores prefer fewer soft taints") {
  Cluster soft;
  soft.set_node(node("n1", R"("spec":{"taints":[{"key":"k","value":"v","effect":"PreferNoSchedule"}]})"));
  soft.set_node(node("n2"));
  CHECK(choice(pod("b"), soft) == "n2");
  CHECK(choice(pod("b", R"({"tolerations":[{"key":"k","operator":"Exists"}]})"), soft) == "a tie");
}

TEST_CASE("scores prefer the node that matches the preferred node affinity") {
  Cluster cluster;
  cluster.set_node(node("n1"));
  NodeInfo other = node("n2");
  other.labels["zone"] = "b";
  cluster.set_node(other);
  const auto prefers = [](const std::string& terms) {
    return pod("p", (R"({"affinity":{"nodeAffinity":{"preferredDuringSchedulingIgnoredDuringExecution":[)" +
                     terms + "]}}}")
                        .c_str());
  };
  const auto zone = [](const char* weight, const char* name) {
    return std::string(R"({"weight":)") + weight +
           R"(,"preference":{"matchExpressions":[{"key":"zone","operator":"In","values":[")" + name +
           R"("]}]}})";
  };
  CHECK(choice(prefers(zone("1", "a")), cluster) == "n1");
  CHECK(choice(prefers(zone("1", "b")), cluster) == "n2");
  CHECK(choice(prefers(zone("10", "a") + "," + zone("11", "b")), cluster) == "n2");
  CHECK(choice(prefers(zone("1", "c")), cluster) == "a tie");
  // The affinity outweighs free resources: using a quarter of n2 costs 25 points, and the affinity adds 200.
  cluster.assume(share(pod("a", asking_for("1", "2Gi").c_str())), "n2");
  CHECK(choice(prefers(zone("1", "b")), cluster) == "n2");
}

TEST_CASE("scores prefer the node that has a large image already") {
  struct Row {
    const char* wanted;
    const char* image;
    const char* bytes;
    const char* choice;
  };
  const Row rows[] = {
      {"r.io/big:1", "r.io/big:1", "900000000", "n2"},
      {"r.io/big", "r.io/big:latest", "900000000", "n2"},
      {"r.io/big:1", "r.io/big:2", "900000000", "a tie"},
      {"r.io/big:1", "r.io/big:1", "44000000", "a tie"},  // too small to matter on one of two nodes
  };
  for (const Row& row : rows) {
    INFO(row.wanted << " " << row.image << " " << row.bytes);
    const std::string status =
        std::string(R"({"cpu":"4","memory":"8Gi","pods":"110"},"images":[{"names":[")") + row.image +
        R"("],"sizeBytes":)" + row.bytes + "}]";
    const std::string spec = std::string(R"({"containers":[{"name":"c","image":")") + row.wanted + R"("}]})";
    Cluster cluster;
    cluster.set_node(node("n1"));
    cluster.set_node(node("n2", R"("spec":{})", status.c_str()));
    CHECK(choice(pod("p", spec.c_str()), cluster) == row.choice);
  }
}

TEST_CASE("never overcommits, whatever the order (seeded)") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    auto random = seeded_random(seed);
    Cluster cluster;
    for (int i = 0; i < 10; ++i)
      cluster.set_node(
          node("n" + std::to_string(i), R"("spec":{})", R"({"cpu":"2","memory":"2Gi","pods":"8"})"));
    std::vector<std::string> placed;
    for (int step = 0; step < 300; ++step) {
      if (!placed.empty() && random->below(3) == 0) {
        const std::size_t at = random->below(placed.size());
        cluster.remove_pod(placed[at]);
        placed.erase(placed.begin() + static_cast<std::ptrdiff_t>(at));
        continue;
      }
      const std::string spec = R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":")" +
                               std::to_string(random->below(1500)) + R"(m","memory":")" +
                               std::to_string(random->below(1500)) + R"(Mi"}}}]})";
      const PodInfo p = pod("p" + std::to_string(step), spec.c_str());
      const Decision decision = decide(p, cluster, random->below(10), random->next());
      if (!decision.node.empty()) {
        cluster.assume(share(p), decision.node);
        placed.push_back(p.key());
      } else {
        // The naive oracle agrees: no node has enough free capacity.
        for (const NodeInfo* n : cluster.nodes()) {
          const bool room =
              n->requested.pods < n->allocatable.pods &&
              n->requested.cpu_milli + p.requests.cpu_milli <= n->allocatable.cpu_milli &&
              n->requested.memory_bytes + p.requests.memory_bytes <= n->allocatable.memory_bytes;
          INFO("seed " << seed << " step " << step);
          CHECK_FALSE(room);
        }
      }
      for (const NodeInfo* n : cluster.nodes()) {
        REQUIRE(n->requested.cpu_milli <= n->allocatable.cpu_milli);
        REQUIRE(n->requested.memory_bytes <= n->allocatable.memory_bytes);
        REQUIRE(n->requested.pods <= n->allocatable.pods);
      }
    }
    for (const std::string& key : placed) cluster.remove_pod(key);
    for (const NodeInfo* n : cluster.nodes())
      REQUIRE((n->requested.cpu_milli == 0 && n->requested.memory_bytes == 0 && n->requested.pods == 0));
  }
}

TEST_CASE("the message of an unschedulable pod lists a limited number of reasons") {
  std::map<std::string, int> reasons;
  for (int i = 0; i < 900; ++i) reasons["Insufficient " + std::string(100, 'r') + std::to_string(i)] = 1;
  const std::string text = list_reasons(1, reasons);
  CHECK(text.ends_with(", and " + std::to_string(900 - kMostReasons) + " other reasons."));
  CHECK(text.size() < 4'000);
}

TEST_CASE("a pod with too many extended resources is refused without checking any node") {
  Cluster cluster;
  cluster.set_node(node("n"));
  PodInfo wanted = pod("p");
  for (int i = 0; i < 50; ++i) wanted.requests.extended["a.test/" + std::to_string(i)] = 1;
  CHECK(decide(wanted, cluster, 0, 0).nodes_seen == 1);
  wanted.requests.extended["a.test/more"] = 1;
  CHECK(decide(wanted, cluster, 0, 0).nodes_seen == 0);
}

TEST_CASE("the queue: priority, back-off, hints, gates") {
  Queue queue;
  std::int64_t now = 1000;
  queue.set(share(pod("low", R"({"priority":1})")), now);
  queue.set(share(pod("high", R"({"priority":9})")), now + 1);
  queue.set(share(pod("gated", R"({"schedulingGates":[{"name":"g"}]})")), now);
  auto first = queue.pop(now);
  REQUIRE(first);
  CHECK(first->pod->name == "high");
  auto second = queue.pop(now);
  CHECK(second->pod->name == "low");
  CHECK_FALSE(queue.pop(now));

  queue.add_unschedulable(*first, {plugin_named("NodeResourcesFit")}, now);
  queue.on_change({.events = kNodeLabels}, now + 2000);
  CHECK_FALSE(queue.pop(now + 2000));  // the pod does not wait for this event
  queue.on_change({.events = kPodRemoved}, now + 2000);
  CHECK(queue.pop(now + 2000)->pod->name == "high");  // at once: its back-off is over

  queue.add_backoff(*second, now);
  CHECK_FALSE(queue.pop(now + 999));
  CHECK(queue.next_due_ms(now) == now + 1000);
  CHECK(queue.pop(now + 1000)->pod->name == "low");

  queue.set(share(pod("gated")), now);  // the gate is gone
  CHECK(queue.pop(now)->pod->name == "gated");
  CHECK(queue.size() == 0);
}

TEST_CASE("the queue: within a priority, namespaces take turns") {
  struct Waiting {
    std::string ns, name;
    std::int32_t priority = 0;
    std::int64_t failed_ms = 0;
  };
  struct Row {
    const char* why;
    std::vector<Waiting> pods;
    std::string order;
  };
  const Row rows[] = {
      {"a namespace with many pods", {{"a", "1"}, {"a", "2"}, {"a", "3"}, {"b", "1"}}, "a/1 b/1 a/2 a/3 "},
      {"new pods and those that have failed take turns, the last attempt last",
       {{"a", "1", 0, 30}, {"a", "2", 0, 20}, {"a", "3"}},
       "a/2 a/3 a/1 "},
      {"a namespace where all pods have failed",
       {{"a", "1", 0, 20}, {"a", "2", 0, 30}, {"b", "1"}, {"b", "2"}},
       "a/1 b/1 a/2 b/2 "},
      {"priorities come first",
       {{"a", "1", 1}, {"b", "1", 2}, {"a", "2", 2}, {"a", "3", 2}, {"b", "2", 1}},
       "b/1 a/2 a/3 a/1 b/2 "},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    Queue queue;
    const auto set = [&](const Waiting& waiting) {
      PodInfo info = pod(waiting.name);
      info.ns = waiting.ns;
      info.priority = waiting.priority;
      queue.set(share(info), 10);
    };
    for (const Waiting& waiting : row.pods) {
      if (waiting.failed_ms == 0) continue;
      set(waiting);
      queue.add_backoff(*queue.pop(10), waiting.failed_ms);
    }
    for (const Waiting& waiting : row.pods) {
      if (waiting.failed_ms == 0) set(waiting);
    }
    for (const Waiting& waiting : row.pods) set(waiting);  // an updated pod keeps its position
    std::string order;
    while (const auto entry = queue.pop(2'000)) order += entry->pod->key() + " ";
    CHECK(order == row.order);
    CHECK(queue.size() == 0);
    CHECK(queue.next_due_ms(2'000) == -1);
  }
}

TEST_CASE("the queue: new high-priority pods do not starve other pods") {
  ActivePods pods;
  pods.set({"user", "low", 1, 1, 0});
  pods.set({"user", "lowest", 0, 1, 0});
  std::vector<std::string> others;
  int tried = 0;
  for (; others.size() < 2 && tried < 1000; ++tried) {
    pods.set({"busy", std::to_string(tried), 9, 1, 0});
    if (const std::string next = pods.pop(); next.starts_with("low")) others.push_back(next);
  }
  CHECK(others == std::vector<std::string>{"low", "lowest"});
  CHECK(tried == 2 * (ActivePods::kFirstInARow + 1));
}

TEST_CASE("the queue: high-priority pods that keep failing do not starve new pods") {
  ActivePods pods;
  for (int i = 0; i < 1'000; ++i) pods.set({"many", "many/" + std::to_string(i), 9, 1, 1});
  std::int64_t now = 2;
  for (int round = 0; round < 10; ++round) {
    pods.set({"few", "few/1", 0, now, 0});
    int before = 0;
    for (std::string key; (key = pods.pop()) != "few/1"; ++before) pods.set({"many", key, 9, 1, ++now});
    CHECK(before <= ActivePods::kRetriesInARow);
    CHECK(before >= ActivePods::kRetriesInARow - 1);  // the high-priority pods still go first
  }
}

namespace {

constexpr const char* kTainted = R"("spec":{"taints":[{"key":"k","effect":"NoSchedule"}]})";
constexpr const char* kCordoned = R"("spec":{"unschedulable":true})";
constexpr const char* kTolerant = R"({"tolerations":[{"operator":"Exists"}]})";
constexpr const char* kPort80 =
    R"({"containers":[{"name":"c","image":"i","ports":[{"containerPort":80,"hostPort":80}]}]})";
constexpr const char* kPort81 =
    R"({"containers":[{"name":"c","image":"i","ports":[{"containerPort":80,"hostPort":81}]}]})";
constexpr const char* kSmall = R"({"cpu":"1","memory":"1Gi","pods":"110"})";
constexpr const char* kTwoPods = R"({"cpu":"4","memory":"8Gi","pods":"2"})";

// Returns whether the pod `p`, which node n1 has refused, is retried after the change `happens`.
bool worth_retry(const PodInfo& wanted, const NodeInfo& n1,
                 const std::function<void(Cluster&, Queue&)>& happens) {
  Cluster cluster;
  cluster.set_node(n1);
  cluster.assume(share(pod("on-80", kPort80)), "n1");
  cluster.assume(share(pod("on-81", kPort81)), "n1");
  Queue queue;
  queue.set(share(wanted), 0);
  Decision decision = decide(wanted, cluster, 0, 0);
  REQUIRE(decision.node.empty());
  queue.add_unschedulable(*queue.pop(0), decision.refused_by, 0);
  happens(cluster, queue);
  CHECK_FALSE(queue.pop(999));  // the back-off is not over
  return queue.pop(1'000).has_value();
}

}  // namespace

TEST_CASE("a pod that fits nowhere is tried again after changes that help it, and only then") {
  const PodInfo four_cpus = pod("p", asking_for("4", "1Gi").c_str());
  const PodInfo big = pod("p", asking_for("5", "1Gi").c_str());
  const auto set = [](const NodeInfo& changed) {
    return [=](Cluster& cluster, Queue& queue) { queue.on_change(cluster.set_node(changed), 1); };
  };
  const auto gone = [](const char* key) {
    return [=](Cluster& cluster, Queue& queue) { queue.on_change(cluster.remove_pod(key), 1); };
  };
  const auto update = [](const PodInfo& now) {
    return [=](Cluster&, Queue& queue) { queue.set(share(now), 1); };
  };
  NodeInfo relabelled = node("n1");
  relabelled.labels["zone"] = "b";
  struct Row {
    const char* why;
    PodInfo pod;
    NodeInfo node;
    std::function<void(Cluster&, Queue&)> happens;
    bool retry;
  };
  const Row rows[] = {
      {"a pod leaves", pod("p"), node("n1", "\"spec\":{}", kTwoPods), gone("ns/on-80"), true},
      {"a pod leaves a node that is too small", big, node("n1"), gone("ns/on-80"), false},
      {"a node that is too small", big, node("n1"), set(node("n2")), false},
      {"a larger node", four_cpus, node("n1", "\"spec\":{}", kSmall), set(node("n2")), true},
      {"the node grows", four_cpus, node("n1", "\"spec\":{}", kSmall), set(node("n1")), true},
      {"labels say nothing about room", big, node("n1"), set(relabelled), false},
      {"the pod asks for less", big, node("n1"), update(four_cpus), true},
      {"only its condition changed", big, node("n1"), update(big), false},
      {"its port is free", pod("p", kPort80), node("n1"), gone("ns/on-80"), true},
      {"another port is free", pod("p", kPort80), node("n1"), gone("ns/on-81"), false},
      {"the taint is gone", pod("p"), node("n1", kTainted), set(node("n1")), true},
      {"another node with the taint", pod("p"), node("n1", kTainted), set(node("n2", kTainted)), false},
      {"it tolerates the taint", pod("p"), node("n1", kTainted), update(pod("p", kTolerant)), true},
      {"uncordoned", pod("p"), node("n1", kCordoned), set(node("n1")), true},
      {"another cordoned node", pod("p"), node("n1", kCordoned), set(node("n2", kCordoned)), false},
      {"it tolerates a cordoned node", pod("p"), node("n1", kCordoned), update(pod("p", kTolerant)), true},
      {"the label it wants", pod("p", R"({"nodeSelector":{"zone":"b"}})"), node("n1"), set(relabelled), true},
      {"another label", pod("p", R"({"nodeSelector":{"zone":"c"}})"), node("n1"), set(relabelled), false},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    CHECK(worth_retry(row.pod, row.node, row.happens) == row.retry);
  }
}

TEST_CASE("no two plugins have the same order") {
  for (std::size_t i = 1; i < plugins().size(); ++i) {
    INFO(plugins()[i - 1].name << " and " << plugins()[i].name);
    CHECK(plugins()[i - 1].order < plugins()[i].order);
  }
}

TEST_CASE("an unschedulable pod is tried again after five minutes in any case") {
  Queue queue;
  queue.set(share(pod("p")), 0);
  queue.add_unschedulable(*queue.pop(0), {plugin_named("NodeResourcesFit")}, 0);
  CHECK_FALSE(queue.pop(299'999));
  CHECK(queue.pop(300'000));
}
