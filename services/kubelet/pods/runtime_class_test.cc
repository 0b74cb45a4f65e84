// Tests the choice of the runtime handler for a pod's containers.
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("the containers of a pod have the handler of its RuntimeClass") {
  Node node;
  node.cluster.runtime_handlers = {{"safe", "sandboxed"}, {"odd", "kata"}};
  auto pod = pod_from(simple());
  const auto handler = [&](const char* container) {
    return node.runtime.inspect(node.runtime.id_of(container))->runtime_handler;
  };
  SECTION("the runtime has it") {
    pod->spec.runtimeClassName = "safe";
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.ready(); }));
    CHECK(handler("c") == "sandboxed");
    CHECK(handler("sandbox") == "sandboxed");
    // Recreating the RuntimeClass affects only new pods.
    node.cluster.runtime_handlers = {{"safe", "runc"}};
    node.runtime.end_container(node.runtime.id_of("c"), 1);
    REQUIRE(node.eventually([&] { return node.status().restartCount == 1 && node.ready(); }, 100));
    CHECK(handler("c") == "sandboxed");
  }
  SECTION("the runtime does not have it") {
    pod->spec.runtimeClassName = "odd";
    node.run(pod);
    CHECK(node.eventually([&] {
      return node.cluster.all_events().contains(
          "FailedCreatePodSandBox: Failed to create pod sandbox: the container runtime of this node "
          "has "
          "no handler \"kata\" (RuntimeClass \"odd\"), only runc, sandboxed");
    }));
    CHECK(node.runtime.calls("create").empty());
  }
  SECTION("the class is gone") {
    pod->spec.runtimeClassName = "none";
    node.run(pod);
    CHECK(node.eventually(
        [&] { return node.cluster.all_events().contains("RuntimeClass \"none\" not found"); }));
    CHECK(node.runtime.calls("create").empty());
  }
}
