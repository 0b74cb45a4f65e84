#include "libs/scheduling/plugins/preemption_budgets.h"
#include "libs/scheduling/test_objects.h"

#include <algorithm>

#include "libs/common/base/clock.h"

using namespace coxswain::scheduler;

namespace {

// A pod and its CPU request. Each node has 4 CPUs.
struct Wanted {
  const char* name;
  int cpu;
  int priority;
  std::int64_t started_s = 100;
};

PodInfo made(const Wanted& wanted) {
  PodInfo info =
      pod(wanted.name, R"({"priority":)" + std::to_string(wanted.priority) +
                           R"(,"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":")" +
                           std::to_string(wanted.cpu) + R"("}}}]})");
  info.started_unix_ms = wanted.started_s * 1000;
  return info;
}

void place_all(Cluster& cluster, const char* on, const std::vector<Wanted>& pods) {
  cluster.set_node(node(on));
  for (const Wanted& wanted : pods) place(cluster, made(wanted), on);
}

// Returns "NODE: VICTIM VICTIM", or the reason why there are no victims.
std::string answer(const PodInfo& wanted, const Cluster& cluster, std::size_t start = 0) {
  const Decision decision = decide(wanted, cluster, start, 0);
  CHECK(decision.node.empty());
  if (decision.victims.empty()) return decision.post_filter;
  CHECK(decision.post_filter.empty());
  std::string text = decision.nominated_node + ":";
  for (const PodPointer& victim : decision.victims) text += " " + victim->name;
  return text;
}

const std::string kNoVictims =
    " preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.";

}  // namespace

TEST_CASE("DefaultPreemption: the choice of victims") {
  struct Row {
    const char* why;
    std::vector<Wanted> on_a, on_b;
    int cpu;  // the CPU request of the preemptor, which has priority 10
    std::string answer;
  };
  const Row rows[] = {
      {"pods of the same priority stay", {{"a1", 4, 10}}, {{"b1", 4, 11}}, 1, kNoVictims},
      {"only a pod of lower priority leaves", {{"a1", 4, 10}}, {{"b1", 2, 9}, {"b2", 2, 10}}, 2, "b: b1"},
      {"as few as possible", {{"a1", 2, 1}, {"a2", 2, 1}}, {{"b1", 4, 1}}, 3, "b: b1"},
      {"the others stay",
       {{"a1", 1, 3}, {"a2", 1, 2}, {"a3", 1, 1}, {"a4", 1, 0}},
       {{"b1", 4, 10}},
       2,
       "a: a3 a4"},
      {"a large one leaves rather than a more important one",
       {{"a1", 3, 2}, {"a2", 1, 1}},
       {{"b1", 4, 10}},
       2,
       "a: a1"},
      {"the node whose most important victim is the least important",
       {{"a1", 4, 5}},
       {{"b1", 2, 4}, {"b2", 2, 4}},
       4,
       "b: b1 b2"},
      {"then the one with the smaller sum of priorities",
       {{"a1", 2, 5}, {"a2", 2, 4}},
       {{"b1", 2, 5}, {"b2", 2, 3}},
       4,
       "b: b1 b2"},
      {"one victim rather than two, also below zero",
       {{"a1", 2, -5}, {"a2", 2, -5}},
       {{"b1", 4, -5}},
       4,
       "b: b1"},
      {"then the one that started last", {{"a1", 4, 5, 100}}, {{"b1", 4, 5, 200}}, 4, "b: b1"},
      {"on a node, too", {{"a1", 2, 5, 100}, {"a2", 2, 5, 200}}, {{"b1", 4, 10}}, 2, "a: a2"},
      {"no room even without them",
       {{"a1", 2, 10}, {"a2", 2, 1}},
       {{"b1", 4, 10}},
       3,
       " preemption: 0/2 nodes are available: 1 Insufficient cpu, 1 No preemption victims found for incoming "
       "pod."},
      {"larger than a node",
       {{"a1", 2, 1}},
       {},
       5,
       " preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling."},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    Cluster cluster;
    place_all(cluster, "a", row.on_a);
    place_all(cluster, "b", row.on_b);
    for (const std::size_t start : {0, 1}) {
      CHECK(answer(made({"new", row.cpu, 10}), cluster, start) == row.answer);
    }
    // The decision does not change the cluster: all pods are still there.
    for (const auto& [name, pods] : {std::pair{"a", row.on_a}, std::pair{"b", row.on_b}}) {
      CHECK(cluster.node(name)->pods.size() == pods.size());
      CHECK(cluster.node(name)->requested.pods == static_cast<std::int64_t>(pods.size()));
    }
    CHECK(cluster.pods_in("ns").size() == row.on_a.size() + row.on_b.size());
  }
}

TEST_CASE("DefaultPreemption: a pod is preempted to resolve an anti-affinity conflict") {
  Cluster cluster;
  cluster.set_node(node("a"));
  const char* alone =
      R"({"priority":PRIORITY,"affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
         {"topologyKey":"n","labelSelector":{"matchLabels":{"app":"web"}}}]}}})";
  const auto web = [&](const char* name, const char* priority) {
    std::string spec = alone;
    spec.replace(spec.find("PRIORITY"), 8, priority);
    return pod(name, spec, R"({"app":"web"})");
  };
  place(cluster, web("old", "1"), "a");
  place(cluster, pod("other"), "a");
  CHECK(answer(web("new", "2"), cluster) == "a: old");
}

TEST_CASE("DefaultPreemption: the pod waits while its victims leave") {
  Cluster cluster;
  place_all(cluster, "a", {{"a1", 2, 1}, {"a2", 2, 1}});
  PodInfo leaving = made({"a1", 2, 1});
  leaving.node_name = "a";
  leaving.deleting = leaving.preempted = true;
  cluster.set_pod(share(leaving));
  const PodInfo wanted = made({"new", 2, 10});
  cluster.nominate(share(wanted), "a");
  CHECK(answer(wanted, cluster) ==
        " preemption: not eligible due to a terminating pod on the nominated node.");
  CHECK(decide(wanted, cluster, 0, 0).nominated_node == "a");
  // The preemptor does not wait for a pod that terminates for another reason.
  leaving.preempted = false;
  cluster.set_pod(share(leaving));
  CHECK(answer(wanted, cluster).starts_with("a: "));
}

TEST_CASE("resources freed by preemption go only to the preemptor or to pods of higher priority") {
  Cluster cluster;
  place_all(cluster, "a", {{"a1", 1, 20}});
  const PodInfo owner = made({"owner", 3, 10});
  cluster.nominate(share(owner), "a");
  CHECK(decide(made({"lower", 1, 9}), cluster, 0, 0)
            .message()
            .starts_with("0/1 nodes are available: 1 Insufficient cpu. preemption: "));
  CHECK(decide(made({"equal", 1, 10}), cluster, 0, 0).node.empty());
  CHECK(decide(made({"higher", 1, 11}), cluster, 0, 0).node == "a");
  cluster.set_node(node("b"));
  for (std::size_t start : {0, 1}) CHECK(decide(owner, cluster, start, 0).node == "a");
  CHECK(decide(made({"lower", 1, 9}), cluster, 0, 0).node == "b");
  cluster.withdraw("ns/owner");
  CHECK(cluster.nominated_to("a").empty());
}

TEST_CASE("preemption scans the whole cluster only once") {
  static int looks = 0;
  const Plugins built_in = coxswain::scheduler::plugins();
  std::vector<Plugin> plugins(built_in.begin(), built_in.end());
  plugins.push_back({.name = "Looks", .order = 1000, .pre_filter = [](const PodInfo&, const Cluster&) {
                       ++looks;
                       return Prepared{.skip = true};
                     }});
  Cluster cluster;
  place_all(cluster, "a", {{"a1", 2, 1}, {"a2", 2, 1}});
  place_all(cluster, "b", {{"b1", 4, 1}});
  cluster.nominate(share(made({"other", 1, 10})), "b");
  looks = 0;
  CHECK(decide(made({"new", 2, 10}), cluster, 0, 0, plugins).victims.size() == 1);
  CHECK(looks == 1);
}

TEST_CASE("incremental filter updates give the same result as a full scan of the cluster") {
  const std::string term = R"([{"topologyKey":"KEY","labelSelector":{"matchLabels":{"app":"a"}}}])";
  const auto affinity = [&](const char* kind) {
    return std::string(R"({"affinity":{")") + kind +
           R"(":{"requiredDuringSchedulingIgnoredDuringExecution":)" + term + "}}}";
  };
  const std::string specs[] = {
      "{}", affinity("podAffinity"), affinity("podAntiAffinity"),
      R"({"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"KEY","whenUnsatisfiable":"DoNotSchedule",
          "labelSelector":{"matchLabels":{"app":"a"}}}]})"};
  const auto random = coxswain::seeded_random(1);
  const auto any_pod = [&](const std::string& name) {
    std::string spec = specs[random->below(4)];
    if (const std::size_t key = spec.find("KEY"); key != std::string::npos)
      spec.replace(key, 3, random->below(2) == 0 ? "zone" : "host");
    return share(pod(name, spec, random->below(2) == 0 ? R"({"app":"a"})" : R"({"app":"b"})"));
  };
  const auto refusals = [](const Plugin& plugin, const Attempt& attempt) {
    std::vector<std::string> reasons;
    for (const NodeInfo* node : attempt.cluster.nodes()) {
      plugin.filter(attempt, *node, reasons);
      reasons.emplace_back("end of " + node->name);
    }
    return reasons;
  };
  int differences = 0;  // the test is meaningful only if some moves change the result
  for (int round = 0; round < 300; ++round) {
    Cluster cluster;
    for (int i = 0; i < 5; ++i)
      cluster.set_node(
          labelled("n" + std::to_string(i), {{"zone", std::to_string(i % 2)}, {"host", std::to_string(i)}}));
    std::vector<PodPointer> pods;  // the pods with even indexes are on a node
    for (std::size_t i = 0; i < 12; ++i) {
      pods.push_back(any_pod("p" + std::to_string(i)));
      if (i % 2 == 0) cluster.assume(pods[i], "n" + std::to_string(i % 5));
    }
    const PodPointer wanted = any_pod("new");
    for (const Plugin& plugin : plugins()) {
      if (plugin.pod_moved == nullptr) continue;
      Prepared before = plugin.pre_filter(*wanted, cluster);
      if (!before.state.has_value()) continue;
      Attempt attempt{*wanted, cluster, std::move(before.state)};
      const auto at_first = refusals(plugin, attempt);
      Trial trial(cluster);
      for (std::size_t i = 0; i < pods.size(); ++i) {
        if (random->below(2) == 0) continue;
        const NodeInfo& node = *cluster.node("n" + std::to_string(i % 5));
        const int sign = i % 2 == 0 ? -1 : 1;
        sign > 0 ? trial.add(*pods[i], node) : trial.remove(*pods[i], node);
        plugin.pod_moved(attempt, *pods[i], node, sign);
        const Attempt again{*wanted, cluster, plugin.pre_filter(*wanted, cluster).state};
        REQUIRE(refusals(plugin, attempt) == refusals(plugin, again));
        differences += refusals(plugin, attempt) == at_first ? 0 : 1;
      }
    }
  }
  CHECK(differences > 100);
}

TEST_CASE("DefaultPreemption: a nominated pod with thousands of host ports keeps no room") {
  for (const int count : {100, 2'000}) {
    Cluster cluster;
    cluster.set_node(node("a"));
    std::vector<HostPort> ports(static_cast<std::size_t>(count));
    for (int i = 0; i < count; ++i) ports[static_cast<std::size_t>(i)].port = i + 1;
    PodInfo nominated = made({"nominated", 4, 10});
    nominated.host_ports = HostPorts(ports);
    cluster.nominate(share(std::move(nominated)), "a");
    CHECK(decide(made({"p", 1, 1}), cluster, 0, 0).node == (count == 100 ? "" : "a"));
  }
}

TEST_CASE("DefaultPreemption: budgets are violated only where nothing else makes room") {
  struct Row {
    const char* why;
    std::vector<Wanted> on_a, on_b;
    int allowed;  // disruptions of pods whose names begin with "a"
    const char* answer;
  };
  const Row rows[] = {
      {"another node", {{"a1", 4, 1}}, {{"b1", 4, 5}}, 0, "b: b1"},
      {"the budget allows it", {{"a1", 4, 1}}, {{"b1", 4, 5}}, 1, "a: a1"},
      {"another pod of the node", {{"a1", 2, 1}, {"b1", 2, 5}}, {{"b2", 4, 10}}, 0, "a: b1"},
      {"the more important one is allowed first", {{"a1", 2, 1}, {"a2", 2, 2}}, {{"b2", 4, 10}}, 1, "a: a2"},
      {"there is no other room", {{"a1", 4, 1}}, {{"b1", 4, 10}}, 0, "a: a1"},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    Cluster cluster;
    for (const auto& [name, pods] : {std::pair{"a", row.on_a}, std::pair{"b", row.on_b}}) {
      cluster.set_node(node(name));
      for (const Wanted& wanted : pods) {
        PodInfo info = made(wanted);
        info.labels = {{"app", info.name.substr(0, 1)}};
        place(cluster, std::move(info), name);
      }
    }
    auto budget = std::make_shared<Budget>();
    from_json(coxswain::json::parse(
                  R"({"metadata":{"namespace":"ns"},"spec":{"selector":{"matchLabels":{"app":"a"}}},
                                        "status":{"disruptionsAllowed":)" +
                  std::to_string(row.allowed) + "}}")
                  .value(),
              *budget);
    cluster.set_object(typeid(Budget), "ns/a", budget);
    CHECK(answer(made({"new", 2, 10}), cluster) == row.answer);
  }
}

TEST_CASE("DefaultPreemption: expensive budgets are not compared with all pods of their namespace") {
  Cluster cluster;
  std::vector<PodInfo> pods(101, made({"p", 1, 1}));
  pods.back().ns = "other";
  std::vector<const PodInfo*> all;
  for (PodInfo& one : pods) {
    for (int i = 0; i < 500; ++i) one.labels["label" + std::to_string(i)] = "";
    all.push_back(&one);
  }
  for (int i = 0; i <= 20; ++i) {
    auto budget = std::make_shared<Budget>();
    budget->ns = i == 0 ? "other" : "ns";
    budget->labels.matchLabels = pods[0].labels;
    budget->selector.emplace(budget->labels);
    cluster.set_object(typeid(Budget), budget->ns + "/" + std::to_string(i), budget);
  }
  const std::set<const PodInfo*> violating = Budgets(cluster).violated_by(all);
  CHECK(violating.count(&pods.front()) == 1);
  CHECK(violating.count(&pods.back()) == 1);
  CHECK(violating.size() < 20);
}

TEST_CASE("DefaultPreemption: the search goes on while all candidates violate a budget") {
  Cluster cluster;
  for (int i = 100; i <= 250; ++i) {
    const std::string name = std::to_string(i);
    cluster.set_node(node(name));
    PodInfo info = made({name.c_str(), 4, 1});
    if (i < 250) info.labels = {{"app", "a"}};
    place(cluster, std::move(info), name);
  }
  auto budget = std::make_shared<Budget>();
  from_json(
      *coxswain::json::parse(
          R"({"metadata":{"namespace":"ns"},"spec":{"selector":{"matchLabels":{"app":"a"}}},"status":{}})"),
      *budget);
  cluster.set_object(typeid(Budget), "ns/b", budget);
  CHECK(answer(made({"p", 1, 10}), cluster) == "250: 250");
}
