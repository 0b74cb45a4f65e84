// Tests ephemeral containers, which are added to a running pod.
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("an ephemeral container sees the processes of its target") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const auto debug = [&](const char* name, const char* target) {
    auto pod = std::make_shared<v1::Pod>(*node.pod);
    v1::EphemeralContainer debugger;
    debugger.name = name;
    debugger.image = "app:1";
    debugger.command = {"sleep", "1000"};
    debugger.targetContainerName = target;
    pod->spec.ephemeralContainers.push_back(debugger);
    node.run(pod);
  };
  const auto state = [&](std::size_t i) {
    const auto all = node.cluster.status("uid-1").ephemeralContainerStatuses;
    return i < all.size() ? all[i].state : v1::ContainerState();
  };
  debug("d1", "c");
  REQUIRE(node.eventually([&] { return state(0).running.has_value(); }));
  const auto namespaces = [&](const char* name) {
    return node.runtime.spec_of(node.runtime.id_of(name)).namespaces;
  };
  CHECK(namespaces("d1").processes == Namespaces::Processes::kTarget);
  CHECK(namespaces("d1").target_id == node.runtime.id_of("c"));
  debug("d2", "");
  REQUIRE(node.eventually([&] { return state(1).running.has_value(); }));
  CHECK(namespaces("d2").processes == Namespaces::Processes::kContainer);
  debug("d3", "gone");
  REQUIRE(node.eventually([&] {
    return state(2).waiting && state(2).waiting->message.starts_with("unable to find target container gone");
  }));
  CHECK(node.ready());
  node.remove_pod(0);
  CHECK(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }, 100));
}
