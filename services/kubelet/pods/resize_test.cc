// Tests in-place resizes of the CPU and memory of running pods.
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::shared_ptr<v1::Pod> sized(const std::string& cpu, const std::string& memory) {
  const std::string list = R"({"cpu":")" + cpu + R"(","memory":")" + memory + R"("})";
  return pod_from(
      R"({"containers":[)" +
      container("c",
                kServe + (R"(,"resizePolicy":[{"resourceName":"memory","restartPolicy":"RestartContainer"}],
                                              "resources":{"requests":)" +
                          list + R"(,"limits":)" + list + "}")) +
      "]}");
}

// "none": the pod does not have this condition.
std::string reason_of(Node& node, const std::string& type) {
  for (const auto& condition : node.cluster.status("uid-1").conditions)
    if (condition.type == type) return condition.reason;
  return "none";
}

bool has(Node& node, const std::string& resource, const std::string& amount) {
  return node.eventually([&] {
    v1::ContainerStatus status = node.status();
    return status.state.running && status.resources && status.resources->limits[resource] == amount &&
           status.allocatedResources[resource] == amount && reason_of(node, "PodResizePending") == "none" &&
           reason_of(node, "PodResizeInProgress") == "none";
  });
}

ContainerSpec in_runtime(Node& node) { return node.runtime.spec_of(node.runtime.id_of("c")); }

}  // namespace

TEST_CASE("resize: a container keeps running, unless its resizePolicy requires a restart") {
  Node node;
  node.run(sized("1", "64Mi"));
  REQUIRE(has(node, "cpu", "1"));
  node.run(sized("2", "64Mi"));
  REQUIRE(has(node, "cpu", "2"));
  CHECK(in_runtime(node).cpu_quota_us == 200'000);
  CHECK(in_runtime(node).cpu_shares == 2048);
  CHECK(node.status().restartCount == 0);
  node.run(sized("2", "128Mi"));
  REQUIRE(has(node, "memory", "128Mi"));
  CHECK(in_runtime(node).memory_bytes == 128 << 20);
  CHECK(node.status().restartCount == 1);
  CHECK(node.runtime.calls("resize").size() == 1);
}

TEST_CASE("resize: a deferred resize waits for room, even across a kubelet restart") {
  Node node;
  node.cluster.change_node([](v1::Node& n) { n.status.allocatable["cpu"] = "4"; });
  node.run(sized("1", "64Mi"));
  const auto other = sized("2", "64Mi");
  other->metadata.uid = other->metadata.name = "other";
  node.manager->set_pod(other);
  REQUIRE(node.eventually([&] { return node.cluster.was_ready("other") && node.ready(); }));
  node.run(sized("5", "64Mi"));
  REQUIRE(node.eventually([&] { return reason_of(node, "PodResizePending") == "Infeasible"; }));

  node.manager.reset();
  node.boot();  // the new kubelet does not know the other pod, and removes it
  REQUIRE(node.eventually([&] { return node.running("c") == 1; }));
  other->metadata.uid = other->metadata.name = "third";
  node.manager->set_pod(other);
  // The third pod fits, which shows that the first pod holds only 1 CPU.
  REQUIRE(node.eventually([&] { return node.cluster.was_ready("third"); }));

  node.run(sized("3", "64Mi"));
  REQUIRE(node.eventually([&] { return reason_of(node, "PodResizePending") == "Deferred"; }));
  CHECK(node.status().allocatedResources.at("cpu") == "1");
  CHECK(node.status().resources->limits.at("cpu") == "1");
  node.manager->pod_gone("third");
  CHECK(has(node, "cpu", "3"));
  CHECK(node.status().restartCount == 0);
}

TEST_CASE("resize: a runtime error is shown in the status, and the resize is retried") {
  Node node;
  node.run(sized("1", "64Mi"));
  REQUIRE(has(node, "cpu", "1"));
  node.runtime.fail_next("resize");
  node.run(sized("2", "64Mi"));
  REQUIRE(node.eventually([&] { return reason_of(node, "PodResizeInProgress") == "Error"; }));
  CHECK(node.status().allocatedResources.at("cpu") == "2");
  CHECK(node.status().resources->limits.at("cpu") == "1");
  SECTION("later") { node.clock.advance_ms(10'000); }
  SECTION("by the next kubelet") {
    node.manager.reset();
    node.boot();
  }
  CHECK(has(node, "cpu", "2"));
  CHECK(in_runtime(node).cpu_quota_us == 200'000);
}

TEST_CASE("resize: when one container gets more of the pod's limits, the others get less") {
  const auto sharing = [](const std::string& request) {
    return pod_from(R"({"resources":{"limits":{"cpu":"1"}},"containers":[)" + container("c", kServe) + "," +
                    container("d", kServe + (R"(,"resources":{"requests":{"cpu":")" + request + "\"}}")) +
                    "]}");
  };
  Node node;
  node.run(sharing("200m"));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  REQUIRE(in_runtime(node).cpu_quota_us == 40'000);
  node.run(sharing("600m"));
  CHECK(node.eventually([&] { return in_runtime(node).cpu_quota_us == 20'000; }));
}

TEST_CASE("resize: the status has the old limits of the pod until the new ones are in force") {
  const auto limited = [](const std::string& cpu) {
    return pod_from(R"({"resources":{"limits":{"cpu":")" + cpu + R"("}},"containers":[)" +
                    container("c", kServe) + "]}");
  };
  Node node;
  const auto reported = [&]() -> std::string {
    const v1::PodStatus status = node.cluster.status("uid-1");
    return status.resources ? status.resources->limits.at("cpu") : "";
  };
  node.run(limited("2"));
  REQUIRE(node.eventually([&] { return node.ready() && reported() == "2"; }));
  node.runtime.fail_next("resize");
  const auto smaller = limited("1");
  smaller->status = node.cluster.status("uid-1");
  node.run(smaller);
  REQUIRE(node.eventually([&] { return reason_of(node, "PodResizeInProgress") == "Error"; }));
  CHECK(reported() == "2");
  node.clock.advance_ms(10'000);
  CHECK(node.eventually([&] { return reported() == "1"; }));
}
