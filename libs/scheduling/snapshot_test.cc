#include "libs/scheduling/snapshot.h"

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
