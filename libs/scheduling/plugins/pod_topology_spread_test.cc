#include <map>
#include <sstream>

#include "libs/scheduling/test_objects.h"

using namespace coxswain::scheduler;

namespace {

const std::string kWeb = R"({"app":"web","version":"2"})";

std::string constraint(const std::string& key, const std::string& when, const std::string& more) {
  return R"({"maxSkew":1,"topologyKey":")" + key + R"(","whenUnsatisfiable":")" + when + "\"" + more + "}";
}

PodInfo spread_pod(const std::string& constraints, const std::string& more = "") {
  return pod("p", R"({"topologySpreadConstraints":[)" + constraints + "]" + more + "}", kWeb);
}

// Zone a has two pods of the application, zone b one. Zone c is tainted and has none; x is in no zone.
Cluster zones() {
  Cluster cluster;
  cluster.set_node(labelled("a", {{"zone", "a"}, {"pool", "main"}}));
  cluster.set_node(labelled("b", {{"zone", "b"}, {"pool", "main"}}));
  NodeInfo c = labelled("c", {{"zone", "c"}});
  c.taints.push_back({.key = "k", .value = "", .effect = "NoSchedule", .timeAdded = {}});
  cluster.set_node(c);
  cluster.set_node(labelled("x", {}));
  place(cluster, pod("a1", "{}", R"({"app":"web","version":"1"})"), "a");
  place(cluster, pod("a2", "{}", R"({"app":"web","version":"1"})"), "a");
  place(cluster, pod("b1", "{}", kWeb), "b");
  PodInfo other = pod("other", "{}", kWeb);
  other.ns = "other";
  place(cluster, other, "b");
  PodInfo leaving = pod("leaving", "{}", kWeb);
  leaving.deleting = true;
  place(cluster, leaving, "b");
  return cluster;
}

}  // namespace

TEST_CASE("PodTopologySpread: DoNotSchedule filters nodes") {
  struct Row {
    const char* why;
    const char* constraint;  // the fields other than key, maxSkew and whenUnsatisfiable
    const char* spec;        // the rest of the pod's spec
    const char* nodes;
  };
  const char* const ignore_taints = R"(,"labelSelector":{"matchLabels":{"app":"web"}})";
  const char* const honor_taints =
      R"(,"labelSelector":{"matchLabels":{"app":"web"}},"nodeTaintsPolicy":"Honor")";
  const Row rows[] = {
      {"zone c is empty, so that b has one pod too many already", ignore_taints, "", ""},
      {"c does not count: b has the fewest pods", honor_taints, "", "b"},
      {"a toleration makes c a domain", honor_taints, R"(,"tolerations":[{"operator":"Exists"}])", "c"},
      {"nodes count that fit the selector", ignore_taints, R"(,"nodeSelector":{"pool":"main"})", "b"},
      {"all nodes count", R"(,"labelSelector":{"matchLabels":{"app":"web"}},"nodeAffinityPolicy":"Ignore")",
       R"(,"nodeSelector":{"pool":"main"})", ""},
      {"fewer domains than minDomains: the emptiest has none",
       R"(,"labelSelector":{"matchLabels":{"app":"web"}},"nodeTaintsPolicy":"Honor","minDomains":3)", "", ""},
      {"other pods", R"(,"labelSelector":{"matchLabels":{"app":"db"}})", "", "ab"},
      {"the own version only",
       R"(,"labelSelector":{"matchLabels":{"app":"web"}},"matchLabelKeys":["version"])", "", "a"},
      {"no selector matches no pod", "", "", "ab"},
      {"an empty selector counts no pod", R"(,"labelSelector":{})", "", "ab"},
      {"an expression", R"(,"labelSelector":{"matchExpressions":[{"key":"app","operator":"Exists"}]},
                           "nodeTaintsPolicy":"Honor")",
       "", "b"},
  };
  const Cluster cluster = zones();
  for (const Row& row : rows) {
    INFO(row.why);
    const PodInfo wanted = spread_pod(constraint("zone", "DoNotSchedule", row.constraint), row.spec);
    CHECK(accepted_by(wanted, cluster) == row.nodes);
  }
}

TEST_CASE("PodTopologySpread: the reasons for refusing a node") {
  Cluster cluster = zones();
  cluster.remove_node("c");
  place(cluster, pod("b2", "{}", kWeb), "b");
  const std::string selector = R"(,"minDomains":3,"labelSelector":{"matchLabels":{"app":"web"}})";
  CHECK(
      decide(spread_pod(constraint("zone", "DoNotSchedule", selector)), cluster, 0, 0).message() ==
      "0/3 nodes are available: 1 node(s) didn't match pod topology spread constraints (missing required "
      "label), 2 node(s) didn't match pod topology spread constraints. preemption: 0/3 nodes are available: "
      "1 Preemption is not helpful for scheduling, 2 No preemption victims found for incoming pod.");
  std::string values = "\"v\"";
  for (int i = 0; i < 100; ++i) values += ",\"v\"";
  const std::string large =
      R"(,"labelSelector":{"matchExpressions":[{"key":"app","operator":"In","values":[)" + values + "]}]}";
  CHECK(decide(spread_pod(constraint("zone", "DoNotSchedule", large)), cluster, 0, 0).fits_nowhere ==
        "the pod's topologySpreadConstraints have more than 100 keys and values together: use fewer");
}

// The expected scores match Kubernetes' scheduler.
TEST_CASE("PodTopologySpread: scores of ScheduleAnyway") {
  struct Row {
    const char* why;
    const char* key;
    int max_skew;
    const char*
        nodes;  // zone and number of matching pods; `~` before the zone: not a candidate; `-`: no labels
    const char* scores;
  };
  const char* const hostname = "kubernetes.io/hostname";
  const Row rows[] = {
      {"no pods", hostname, 1, "a 0 a 0", "100 100 "},
      {"as many on each node", hostname, 1, "a 1 a 1", "100 100 "},
      {"one candidate", hostname, 1, "a 2 ~a 1", "100 "},
      {"four nodes", hostname, 1, "a 2 a 1 a 0 a 3", "20 60 100 0 "},
      {"a larger maxSkew makes less difference", hostname, 2, "a 2 a 1 a 0 a 3", "33 66 100 16 "},
      {"and less", hostname, 3, "a 4 a 3 a 2 a 1", "44 66 77 100 "},
      {"three candidates", hostname, 1, "a 4 a 2 a 1 ~a 3", "33 83 100 "},
      {"a node without the label is the worst", hostname, 1, "a 4 - 2 a 1 ~a 3", "16 0 100 "},
      {"zones, with their pods on other nodes", "zone", 1, "a 4 a 2 b 1 ~b 3", "75 75 100 "},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    Cluster cluster;
    std::vector<const NodeInfo*> candidates;
    std::istringstream in(row.nodes);
    std::string zone;
    int pods = 0;
    for (int n = 0; in >> zone >> pods; ++n) {
      const std::string name = "n" + std::to_string(n);
      const bool candidate = zone[0] != '~';
      const std::string value = candidate ? zone : zone.substr(1);
      cluster.set_node(value == "-" ? labelled(name, {})
                                    : labelled(name, {{"zone", value}, {hostname, name}}));
      for (int i = 0; i < pods; ++i) place(cluster, pod(name + std::to_string(i), "{}", kWeb), name);
      if (candidate) candidates.push_back(cluster.node(name));
    }
    const PodInfo wanted = pod("p",
                               R"({"topologySpreadConstraints":[{"maxSkew":)" + std::to_string(row.max_skew) +
                                   R"(,"topologyKey":")" + row.key +
                                   R"(","whenUnsatisfiable":"ScheduleAnyway",
                                        "labelSelector":{"matchLabels":{"app":"web"}}}]})",
                               kWeb);
    const Plugin* plugin = plugin_named("PodTopologySpread");
    REQUIRE(plugin != nullptr);
    const Attempt attempt{wanted, cluster, plugin->pre_score(wanted, cluster, candidates).state};
    std::vector<std::int64_t> scores;
    for (const NodeInfo* node : candidates) scores.push_back(plugin->score(attempt, *node));
    plugin->normalize(scores);
    std::string text;
    for (const std::int64_t score : scores) text += std::to_string(score) + " ";
    CHECK(text == row.scores);
  }
}

TEST_CASE("PodTopologySpread: which changes are worth a retry") {
  const PodInfo wanted =
      spread_pod(constraint("zone", "DoNotSchedule", R"(,"labelSelector":{"matchLabels":{"app":"web"}})"));
  const Plugin* plugin = plugin_named("PodTopologySpread");
  REQUIRE(plugin != nullptr);
  const PodPointer web = share(pod("web", "{}", kWeb));
  const PodPointer db = share(pod("db", "{}", R"({"app":"db"})"));
  PodInfo namesake = *web;
  namesake.ns = "other";
  const NodeInfo zoned = labelled("n", {{"zone", "a"}});
  const NodeInfo unzoned = labelled("n", {});
  struct Row {
    const char* why;
    ClusterChange change;
    bool helps;
  };
  const Row rows[] = {
      {"such a pod comes", {.events = kPodAdded, .pod = web}, true},
      {"such a pod goes", {.events = kPodRemoved, .pod_before = web}, true},
      {"another pod comes", {.events = kPodAdded, .pod = db}, false},
      {"a pod of another namespace", {.events = kPodAdded, .pod = share(namesake)}, false},
      {"now it matches", {.events = kPodLabels, .pod_before = db, .pod = web}, true},
      {"it matches as before", {.events = kPodLabels, .pod_before = web, .pod = web}, false},
      {"a node in a zone", {.events = kNodeAdded, .node = &zoned}, true},
      {"a node in no zone", {.events = kNodeAdded, .node = &unzoned}, false},
      {"a node is gone", {.events = kNodeRemoved}, true},
      {"a node has left its zone", {.events = kNodeLabels, .node = &unzoned}, true},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    CHECK((plugin->retry_on & row.change.events) != 0);
    CHECK(plugin->change_helps(wanted, row.change) == row.helps);
  }
  PodInfo unlabelled = wanted;
  unlabelled.labels.clear();
  CHECK(plugin->update_helps(wanted, unlabelled));
  CHECK_FALSE(plugin->update_helps(wanted, wanted));
}

TEST_CASE("PodTopologySpread: replicas without constraints avoid each other's nodes and zones") {
  const auto replica = [](const std::string& name) {
    auto object = pod_object(name);
    auto& owner = object.metadata.ownerReferences.emplace_back();
    owner.kind = "ReplicaSet";
    owner.uid = "set";
    owner.controller = true;
    return pod_info(object);
  };
  const std::string busy = R"({"containers":[{"resources":{"requests":{"cpu":"200m","memory":"400Mi"}}}]})";
  Cluster cluster;
  for (const char* name : {"a", "b"})
    cluster.set_node(labelled(name, {{"topology.kubernetes.io/zone", "one"}}));
  place(cluster, pod("other", busy), "b");
  CHECK(decide(replica("new"), cluster, 0, 0).node == "a");
  place(cluster, replica("first"), "a");
  CHECK(decide(replica("new"), cluster, 0, 0).node == "b");
  cluster.set_node(labelled("c", {{"topology.kubernetes.io/zone", "two"}}));
  for (const char* name : {"x", "y"}) place(cluster, pod(name, busy), "c");
  CHECK(decide(replica("new"), cluster, 0, 0).node == "c");
  cluster.remove_node("a");
  CHECK(cluster.replicas_of("ns/set").empty());
}
