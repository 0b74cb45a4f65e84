#include "libs/scheduling/test_objects.h"

using namespace coxswain::scheduler;

TEST_CASE("NodeAffinity: when a pod names its nodes, no others are looked at") {
  const auto naming = [](const std::string& terms) {
    return pod("p", R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{)"
                    R"("nodeSelectorTerms":[)" +
                        terms + "]}}}}");
  };
  const auto name = [](const char* node) {
    return std::string(R"({"matchFields":[{"key":"metadata.name","operator":"In","values":[")") + node +
           R"("]}]})";
  };
  const std::string in_zone = R"({"matchExpressions":[{"key":"zone","operator":"In","values":["b"]}]})";
  Cluster cluster;
  cluster.set_node(node("n1", R"("spec":{"unschedulable":true})"));
  cluster.set_node(node("n2"));
  cluster.set_node(node("n3"));
  struct Row {
    std::string terms;
    std::size_t nodes_seen;
    const char* node;
    const char* reasons;
  };
  const Row rows[] = {
      {name("n2"), 1, "n2", ""},
      {name("n1") + "," + name("n3"), 2, "n3", ""},
      {name("n1"), 1, "", "1 node(s) were unschedulable, 2 node(s) didn't satisfy plugin(s) [NodeAffinity]."},
      {name("gone"), 0, "", "3 node(s) didn't satisfy plugin(s) [NodeAffinity]."},
      {in_zone + "," + name("n2"), 3, "n2", ""},
  };
  for (const Row& row : rows) {
    INFO(row.terms);
    const Decision decision = decide(naming(row.terms), cluster, 1, 0);
    CHECK(decision.node == row.node);
    CHECK(decision.nodes_seen == row.nodes_seen);
    if (decision.node.empty())
      CHECK(decision.message().starts_with(std::string("0/3 nodes are available: ") + row.reasons));
  }
}

TEST_CASE("NodeAffinity: an oversized affinity is not evaluated") {
  Cluster cluster;
  cluster.set_node(node("n"));
  const auto decide_with = [&cluster](int values) {
    std::string spec =
        R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{)"
        R"("nodeSelectorTerms":[{"matchExpressions":[{"key":"zone","operator":"In","values":["a")";
    for (int i = 1; i < values; ++i) spec += R"(,"b")";
    return decide(pod("p", spec + "]}]}]}}}}"), cluster, 0, 0);
  };
  CHECK(decide_with(9'980).node == "n");
  CHECK(decide_with(9'981).nodes_seen == 0);
  CHECK_THAT(decide_with(9'981).message(), Catch::Contains("too many terms or values"));
}
