#include "libs/scheduling/test_objects.h"

using namespace coxswain::scheduler;

namespace {

// Builds a required podAffinity or podAntiAffinity from `term` and the topologyKey `zone`.
std::string required(const std::string& kind, const std::string& term) {
  return R"({"affinity":{")" + kind +
         R"(":{"requiredDuringSchedulingIgnoredDuringExecution":[{"topologyKey":"zone")" + term + "}]}}}";
}

std::string preferred(const std::string& kind, int weight, const std::string& term) {
  return R"({"affinity":{")" + kind + R"(":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":)" +
         std::to_string(weight) + R"(,"podAffinityTerm":{"topologyKey":"zone")" + term + "}}]}}}";
}

const std::string kDb = R"(,"labelSelector":{"matchLabels":{"app":"db"}})";
const std::string kWeb = R"(,"labelSelector":{"matchLabels":{"app":"web"}})";

ClusterChange set_namespace(Cluster& cluster, const std::string& name,
                            std::map<std::string, std::string> labels) {
  using coxswain::api::core::v1::Namespace;
  auto ns = std::make_shared<Namespace>();
  ns->metadata.labels = std::move(labels);
  return cluster.set_object(typeid(Namespace), name, ns);
}

// Nodes a and A are in zone a, where a database runs; b is in zone b, x in none. A database of the namespace
// `other`, which has the label team=red, runs on b.
Cluster zones() {
  Cluster cluster;
  cluster.set_node(labelled("a", {{"zone", "a"}}));
  cluster.set_node(labelled("A", {{"zone", "a"}}));
  cluster.set_node(labelled("b", {{"zone", "b"}}));
  cluster.set_node(labelled("x", {}));
  place(cluster, pod("db", "{}", R"({"app":"db","track":"1"})"), "a");
  PodInfo other = pod("db", "{}", R"({"app":"db","track":"1"})");
  other.ns = "other";
  place(cluster, other, "b");
  set_namespace(cluster, "other", {{"team", "red"}});
  return cluster;
}

}  // namespace

TEST_CASE("InterPodAffinity: the required rules filter nodes") {
  struct Row {
    const char* why;
    std::string spec;
    const char* nodes;
  };
  const std::string near = "podAffinity";
  const std::string away = "podAntiAffinity";
  const Row rows[] = {
      {"no rules", "{}", "aAbx"},
      {"near to the database", required(near, kDb), "aA"},
      {"away from it; a node without the label is away", required(away, kDb), "bx"},
      {"near to what is not there", required(near, R"(,"labelSelector":{"matchLabels":{"app":"no"}})"), ""},
      {"the first one of pods that want to be together", required(near, kWeb), "aAb"},
      {"in another namespace", required(near, kDb + R"(,"namespaces":["other"])"), "b"},
      {"in a namespace with the label",
       required(near, kDb + R"(,"namespaceSelector":{"matchLabels":{"team":"red"}})"), "b"},
      {"in all namespaces", required(near, kDb + R"(,"namespaceSelector":{})"), "aAb"},
      {"away from those of all namespaces", required(away, kDb + R"(,"namespaceSelector":{})"), "x"},
      {"no selector", required(near, ""), ""},
      {"with the own track", required(near, kDb + R"(,"matchLabelKeys":["track"])"), ""},
      {"with another track", required(near, kDb + R"(,"mismatchLabelKeys":["track"])"), "aA"},
  };
  const Cluster cluster = zones();
  for (const Row& row : rows) {
    INFO(row.why);
    CHECK(accepted_by(pod("p", row.spec, R"({"app":"web","track":"2"})"), cluster) == row.nodes);
  }
}

TEST_CASE("InterPodAffinity: placed pods keep others away") {
  Cluster cluster = zones();
  place(cluster, pod("shy", required("podAntiAffinity", kWeb)), "A");
  CHECK(accepted_by(pod("p", "{}", R"({"app":"web"})"), cluster) == "bx");
  CHECK(accepted_by(pod("p", "{}", R"({"app":"other"})"), cluster) == "aAbx");
  cluster.remove_pod("ns/shy");
  CHECK(accepted_by(pod("p", "{}", R"({"app":"web"})"), cluster) == "aAbx");
}

TEST_CASE("InterPodAffinity: the reasons for refusing a node") {
  const auto said = [](const PodInfo& wanted, const Cluster& cluster) {
    const std::string message = decide(wanted, cluster, 0, 0).message();
    return message.substr(0, message.find(" preemption: "));
  };
  Cluster cluster = zones();
  cluster.remove_node("x");
  cluster.remove_node("b");
  CHECK(said(pod("p", required("podAffinity", kWeb)), cluster) ==
        "0/2 nodes are available: 2 node(s) didn't match pod affinity rules.");
  CHECK(said(pod("p", required("podAntiAffinity", kDb)), cluster) ==
        "0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules.");
  place(cluster, pod("shy", required("podAntiAffinity", kWeb)), "A");
  CHECK(said(pod("p", "{}", R"({"app":"web"})"), cluster) ==
        "0/2 nodes are available: 2 node(s) didn't satisfy existing pods anti-affinity rules.");
  std::string names = "\"n\"";
  for (int i = 0; i < 100; ++i) names += ",\"n" + std::to_string(i) + "\"";
  CHECK(
      said(pod("p", required("podAffinity", kWeb + ",\"namespaces\":[" + names + "]")), cluster) ==
      "0/2 nodes are available: the pod's podAffinity and podAntiAffinity have more than 100 keys and values "
      "together: use fewer.");
}

TEST_CASE("InterPodAffinity: scores") {
  struct Row {
    const char* why;
    std::string spec;                  // the spec of the pod to schedule
    std::string placed;                // the spec of a pod on node b
    std::vector<std::int64_t> scores;  // the expected scores of nodes a, b and x
  };
  const Row rows[] = {
      {"nothing is preferred", "{}", "{}", {}},
      {"near to the database", preferred("podAffinity", 5, kDb), "{}", {100, 0, 0}},
      {"away from it", preferred("podAntiAffinity", 5, kDb), "{}", {0, 100, 100}},
      {"a placed pod wants it near", "{}", preferred("podAffinity", 5, kWeb), {0, 100, 0}},
      {"a placed pod wants it away", "{}", preferred("podAntiAffinity", 5, kWeb), {100, 0, 100}},
      {"a placed pod needs such pods near", "{}", required("podAffinity", kWeb), {0, 100, 0}},
      {"the wishes add up",
       preferred("podAffinity", 2, kDb),
       preferred("podAffinity", 4, kWeb),
       {50, 100, 0}},
  };
  const Plugin* plugin = plugin_named("InterPodAffinity");
  REQUIRE(plugin != nullptr);
  for (const Row& row : rows) {
    INFO(row.why);
    Cluster cluster = zones();
    place(cluster, pod("placed", row.placed), "b");
    const PodInfo wanted = pod("p", row.spec, R"({"app":"web"})");
    const std::vector<const NodeInfo*> nodes{cluster.node("a"), cluster.node("b"), cluster.node("x")};
    const Prepared prepared = plugin->pre_score(wanted, cluster, nodes);
    CHECK(prepared.skip == row.scores.empty());
    if (prepared.skip) continue;
    const Attempt attempt{wanted, cluster, prepared.state};
    std::vector<std::int64_t> scores;
    for (const NodeInfo* node : nodes) scores.push_back(plugin->score(attempt, *node));
    plugin->normalize(scores);
    CHECK(scores == row.scores);
  }
}

TEST_CASE("InterPodAffinity: which changes are worth a retry") {
  const PodPointer db = share(pod("db", "{}", R"({"app":"db"})"));
  const PodPointer web = share(pod("web", "{}", R"({"app":"web"})"));
  const PodPointer shy = share(pod("shy", required("podAntiAffinity", kWeb)));
  const PodInfo near = pod("p", required("podAffinity", kDb), R"({"app":"web"})");
  const PodInfo away = pod("p", required("podAntiAffinity", kDb), R"({"app":"web"})");
  Cluster cluster;
  const ClusterChange created = set_namespace(cluster, "other", {});
  const ClusterChange labelled = set_namespace(cluster, "other", {{"team", "red"}});
  const ClusterChange touched = set_namespace(cluster, "other", {{"team", "red"}});
  struct Row {
    const char* why;
    const PodInfo& pod;
    ClusterChange change;
    bool helps;
  };
  const Row rows[] = {
      {"the pod that it wants comes", near, {.events = kPodAdded, .pod = db}, true},
      {"it goes", near, {.events = kPodRemoved, .pod_before = db}, false},
      {"another one comes", near, {.events = kPodAdded, .pod = web}, false},
      {"another one becomes it", near, {.events = kPodLabels, .pod_before = web, .pod = db}, true},
      {"the pod that it avoids goes", away, {.events = kPodRemoved, .pod_before = db}, true},
      {"it comes", away, {.events = kPodAdded, .pod = db}, false},
      {"the pod that avoids it goes", near, {.events = kPodRemoved, .pod_before = shy}, true},
      {"a namespace without labels is created", near, created, false},
      {"a namespace gets a label", near, labelled, true},
      {"a namespace keeps its labels", near, touched, false},
  };
  const Plugin* plugin = plugin_named("InterPodAffinity");
  REQUIRE(plugin != nullptr);
  for (const Row& row : rows) {
    INFO(row.why);
    CHECK((plugin->retry_on & row.change.events) != 0);
    CHECK(may_help(*plugin, row.pod, row.change) == row.helps);
  }
  CHECK(plugin->update_helps(near, *db));
  CHECK_FALSE(plugin->update_helps(near, near));
}
