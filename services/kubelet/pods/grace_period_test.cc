// Tests how containers are stopped: SIGTERM, the grace period, SIGKILL.
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("a container gets SIGTERM, and SIGKILL after the grace period") {
  Node node;
  node.run(pod_from(R"({"containers":[)" + container("c", kStubborn) + "]}"));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.remove_pod(30);
  REQUIRE(node.eventually([&] { return !node.runtime.calls("signal").empty(); }));
  node.clock.advance_ms(29'000);
  node.settle();
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM"});
  node.clock.advance_ms(1'000);
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM", "c SIGKILL"});
}

TEST_CASE("a SIGTERM that could not be sent is sent again") {
  Node node;
  node.run(pod_from(R"({"containers":[)" + container("c", kServe) + "]}"));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.runtime.fail_next("signal");
  node.remove_pod(30);
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }, 1000));
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM", "c SIGTERM"});
}

TEST_CASE("after SIGTERM at least 2 s pass, unless the grace period is 0") {
  for (const bool impatient : {false, true}) {
    INFO(impatient);
    Node node;
    node.run(pod_from(R"({"containers":[)" + container("c", kStubborn) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    node.remove_pod(1);
    REQUIRE(node.eventually([&] { return !node.runtime.calls("signal").empty(); }));
    node.clock.advance_ms(1'999);
    node.settle();
    CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM"});
    impatient ? node.remove_pod(0) : node.clock.advance_ms(1);
    REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
    CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM", "c SIGKILL"});
  }
}
