#include "libs/scheduling/snapshot.h"

#include <format>
#include <random>

#include "libs/scheduling/test_objects.h"

namespace coxswain::scheduler {
namespace {

std::string stored_pod(const std::string& name, const std::string& spec, const std::string& status) {
  return R"({"metadata":{"name":")" + name + R"(","namespace":"ns","labels":{"app":"web"}},"spec":{)" + spec +
         R"(},"status":{)" + status + "}}";
}

std::string wants(const std::string& cpu) {
  return R"("containers":[{"name":"c","resources":{"requests":{"cpu":")" + cpu + R"("}}}])";
}

std::string objections(const PodInfo& wanted, const Cluster& cluster) {
  std::string out;
  for (const NodeVerdict& verdict : judge_nodes(wanted, cluster)) {
    for (const Objection& objection : verdict.objections)
      out += verdict.node->name + ":" + objection.plugin->name + " ";
  }
  return out;
}

}  // namespace

TEST_CASE("A snapshot counts other pods as the scheduler does") {
  const std::string running = R"("phase":"Running")", on_a = R"("nodeName":"a",)";
  const std::string port = R"("containers":[{"name":"c","ports":[{"containerPort":80,"hostPort":80}]}])";
  const std::string away =
      R"("affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"topologyKey":"zone",)";
  const struct {
    std::string spec, status, wanted, objections;
  } cases[] = {
      {on_a + wants("1"), running, away + R"("labelSelector":{"matchLabels":{"app":"web"}}}]}})",
       "a:InterPodAffinity "},
      {on_a + wants("1"), running,
       away +
           R"("namespaceSelector":{},"labelSelector":{"matchExpressions":[{"key":"app","operator":"DoesNotExist"}]}}]}})",
       ""},
      {on_a + wants("1"), running,
       R"("topologySpreadConstraints":[{"topologyKey":"zone","maxSkew":1,"minDomains":2,"whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"app":"web"}}}])",
       "a:PodTopologySpread "},
      {on_a + wants("3"), running, wants("2"), "a:NodeResourcesFit "},
      {on_a + wants("3"), running, wants("1"), ""},
      {on_a + wants("3"), R"("phase":"Succeeded")", wants("2"), ""},
      {on_a + wants("3"), R"("phase":"Pending")", wants("2"), ""},
      {on_a + wants("3"), R"("phase":"Pending","conditions":[{"type":"PodScheduled","status":"True"}])",
       wants("2"), "a:NodeResourcesFit "},
      {on_a + wants("1"),
       running + R"(,"containerStatuses":[{"name":"c","resources":{"requests":{"cpu":"3"}}}])", wants("2"),
       "a:NodeResourcesFit "},
      {wants("3"), R"("nominatedNodeName":"a")", wants("2"), "a:NodeResourcesFit "},
      {wants("3") + R"(,"schedulingGates":[{"name":"g"}])", R"("nominatedNodeName":"a")", wants("2"), ""},
      {on_a + port, running, port + R"(,"nodeSelector":{"x":"y"})", "a:NodeAffinity a:NodePorts "},
      {on_a + away + R"("labelSelector":{}}]}})", running, wants("1"), "a:InterPodAffinity "}};
  for (const auto& one : cases) {
    INFO(one.spec << one.status << one.wanted);
    Snapshot snapshot;
    snapshot.add_node(
        R"({"metadata":{"name":"a","labels":{"zone":"z"}},"status":{"allocatable":{"cpu":"4","pods":"9"}}})");
    snapshot.add_pod(stored_pod("other", one.spec, one.status));
    const PodInfo wanted = pod("p", "{" + one.wanted + "}", R"({"app":"web"})");
    CHECK(objections(wanted, snapshot.cluster_to_filter(wanted)) == one.objections);
    CHECK(objections(wanted, snapshot.cluster()) == one.objections);
    CHECK(decide(wanted, snapshot.cluster(), 0, 0).node == (one.objections.empty() ? "a" : ""));
  }
}

TEST_CASE("The filters judge sums of pods as they judge the single pods") {
  const auto term = [](const std::string& more) { return R"([{"topologyKey":"host",)" + more + "}]"; };
  const auto affinity = [&](const std::string& type, const std::string& more) {
    return R"("affinity":{")" + type + R"(":{"requiredDuringSchedulingIgnoredDuringExecution":)" +
           term(more) + "}}";
  };
  const auto spread = [&](const std::string& more) {
    return R"("topologySpreadConstraints":)" + term(R"("whenUnsatisfiable":"DoNotSchedule",)" + more);
  };
  const std::string web = R"("labelSelector":{"matchLabels":{"tier":"web"}})",
                    one = R"("labelSelector":{"matchLabels":{"app":"1"}})",
                    no_tier =
                        R"("labelSelector":{"matchExpressions":[{"key":"tier","operator":"DoesNotExist"}]})";
  const std::string specs[] = {wants("9"),
                               affinity("podAntiAffinity", web),
                               affinity("podAntiAffinity", one + R"(,"namespaces":["other"])"),
                               affinity("podAntiAffinity", no_tier + R"(,"namespaceSelector":{})"),
                               affinity("podAffinity", one),
                               spread(web + R"(,"maxSkew":1)"),
                               spread(web + R"(,"maxSkew":2)") + "," + affinity("podAffinity", one)};
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    Snapshot summed, whole;
    for (const std::string name : {"0", "1", "2"}) {
      for (Snapshot* snapshot : {&summed, &whole})
        snapshot->add_node(std::format(
            R"({{"metadata":{{"name":"{0}","labels":{{"host":"{0}"}}}},"status":{{"allocatable":{{"cpu":"12","pods":"7"}}}}}})",
            name));
    }
    for (int i = 0; i < 14; ++i) {
      const std::string text = std::format(
          R"({{"metadata":{{"name":"p{}","namespace":"{}","labels":{{"app":"{}"{}}}{}}},"spec":{{"nodeName":"{}",{}{}}},"status":{{"phase":"Running"}}}})",
          i, random() % 4 == 0 ? "other" : "ns", random() % 4, random() % 3 == 0 ? "" : R"(,"tier":"web")",
          random() % 6 == 0 ? R"(,"deletionTimestamp":"2026-01-01T00:00:00Z")" : "", random() % 3, wants("1"),
          random() % 8 == 0 ? "," + specs[1 + random() % 4] : "");
      for (Snapshot* snapshot : {&summed, &whole}) snapshot->add_pod(text);
    }
    for (const std::string& spec : specs) {
      INFO(round << " " << spec);
      const PodInfo wanted = pod("p", "{" + spec + "}", R"({"tier":"web"})");
      REQUIRE(wanted.ns == "ns");
      REQUIRE(objections(wanted, summed.cluster_to_filter(wanted)) == objections(wanted, whole.cluster()));
    }
    for (const NodeInfo* node : summed.cluster().nodes())
      REQUIRE(node->requested.pods == std::ssize(whole.cluster().node(node->name)->pods));
  }
}

TEST_CASE("Selected pods of several workloads appear as one pod, even if they have their own affinity") {
  Snapshot snapshot;
  snapshot.add_node(R"({"metadata":{"name":"a"}})");
  const std::string away =
      R"("affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[)"
      R"({"topologyKey":"zone","labelSelector":{"matchLabels":{"app":"web"}}}]}})";
  for (const std::string cpu : {"1", "2", "3"})
    snapshot.add_pod(
        stored_pod("p" + cpu, R"("nodeName":"a",)" + away + "," + wants(cpu), R"("phase":"Running")"));
  const NodeInfo& node = *snapshot.cluster_to_filter(pod("p", "{" + away + "}")).node("a");
  CHECK(node.pods.size() == 1);
  CHECK(node.requested.cpu_milli == 6000);
}

TEST_CASE("Pods of one shape keep their own names and nodes, and new pods are placed one after the other") {
  Snapshot snapshot;
  for (const std::string name : {"a", "b"}) {
    snapshot.add_node(R"({"metadata":{"name":")" + name +
                      R"("},"status":{"allocatable":{"cpu":"4","pods":"9"}}})");
    snapshot.add_pod(stored_pod(
        "on-" + name, R"("nodeName":")" + name + R"(",)" + wants("2"),
        name == "a" ? R"("startTime":"2026-01-01T00:00:00Z")" : R"("startTime":"2026-01-02T00:00:00Z")"));
  }
  const std::string small = "{" + wants("2") + "}";
  const auto placed = place_pods(
      {pod("first", small), pod("second", small), pod("urgent", R"({"priority":9,)" + wants("4") + "}"),
       pod("gated", R"({"schedulingGates":[{"name":"g"}]})")},
      snapshot.cluster());
  CHECK(placed[2].node == "b");
  CHECK(placed[2].victims == std::vector<std::string>{"ns/on-b"});
  CHECK(placed[0].node == "a");
  CHECK(placed[1].message.starts_with("0/2 nodes are available: 2 Insufficient cpu."));
  CHECK(placed[3].message == "the pod has scheduling gates");
}

}  // namespace coxswain::scheduler
