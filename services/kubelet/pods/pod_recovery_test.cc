// Tests that pods recover from lost containers, and that a new kubelet adopts them.
#include <condition_variable>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("a pod recovers from an externally removed container, an OOM kill and a dead sandbox") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.runtime.end_container(node.runtime.id_of("c"), 137, true);
  REQUIRE(node.eventually([&] { return node.status().restartCount == 1 && node.ready(); }));
  CHECK(node.status().lastState.terminated->reason == "OOMKilled");
  const std::string removed = node.runtime.id_of("c");
  REQUIRE(node.runtime.remove(removed).ok());
  REQUIRE(node.eventually([&] { return node.ready() && node.status().containerID != "fake://" + removed; },
                          1000));
  CHECK(node.running("c") == 1);
  const std::string sandbox = node.runtime.id_of("sandbox");
  CHECK(!node.cluster.all_events().contains("SandboxChanged"));
  node.runtime.end_container(sandbox, 137);
  REQUIRE(node.eventually(
      [&] { return node.ready() && node.runtime.id_of("sandbox") != sandbox && node.running("c") == 1; },
      1000));
  CHECK(node.cluster.all_events().contains("SandboxChanged: Pod sandbox changed"));
}

TEST_CASE("RestartAllContainers replaces each container once") {
  Node node;
  const std::string rule = R"(,"restartPolicy":"Never","restartPolicyRules":[
    {"action":"RestartAllContainers","exitCodes":{"operator":"In","values":[42]}}])";
  node.run(pod_from(R"({"restartPolicy":"Never","containers":[)" + container("a", kStubborn + rule) + "," +
                    container("b", kStubborn) + "]}"));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  for (const int count : {1, 2}) {
    node.runtime.end_container(node.runtime.id_of("a"), 42);
    REQUIRE(node.eventually([&] { return node.status(1).restartCount == count && node.ready(); }, 1000));
    CHECK(node.status(0).restartCount == count);
    const auto all = node.runtime.list();
    for (const auto& c : *all)
      if (!c.sandbox) CHECK(c.round == c.attempt);
  }
}

TEST_CASE("all running containers get their limits, also after a restart of the kubelet") {
  Node node;
  std::mutex mutex;
  std::set<std::string> limited;
  node.limit = [&](const ObservedContainer& running) {
    const std::lock_guard lock(mutex);
    limited.insert(running.sandbox ? "sandbox" : running.name);
  };
  const auto all = [&] {
    const std::lock_guard lock(mutex);
    return limited == std::set<std::string>{"sandbox", "side", "a", "b"};
  };
  node.run(pod_from(full()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  CHECK(all());
  node.manager.reset();
  limited.clear();
  node.boot();
  CHECK(node.eventually(all));
}

TEST_CASE("a restarted kubelet adopts running containers, wherever it was interrupted") {
  for (std::size_t calls = 1; calls < 24; ++calls) {
    INFO(calls);
    Node node;
    node.runtime.fail_call(calls);  // one call of the old kubelet fails at this point
    node.run(pod_from(full()));
    node.eventually([&] { return node.runtime.calls().size() > calls; });
    node.manager.reset();
    node.boot();
    REQUIRE(node.eventually([&] { return node.ready(); }, 200));
    const std::string a = node.status(0).containerID;
    node.manager.reset();
    node.boot();
    node.settle();
    REQUIRE(node.ready());
    CHECK(node.status(0).containerID == a);
    CHECK(node.status(0).restartCount == 0);
    for (const char* name : {"side", "a", "b"}) CHECK(node.running(name) == 1);
  }
}

// Docker cannot remove a container whose image has a FIFO at /etc/passwd.
TEST_CASE("a container that cannot be removed holds up neither the start of a kubelet nor other pods") {
  Node node;
  std::mutex mutex;
  std::condition_variable changed;
  bool end = false;
  int stuck_removals = 0;
  node.runtime.before_remove = [&](const std::string& name) {
    std::unique_lock lock(mutex);
    if (name != "stuck") return;
    ++stuck_removals;
    changed.wait(lock, [&] { return end; });
  };
  for (const char* name : {"stuck", "other"}) {
    ContainerSpec spec;
    spec.pod_uid = std::string("uid-of-") + name;
    spec.name = name;
    spec.image = "app:1";
    REQUIRE(node.runtime.create(spec).ok());
  }
  node.run(pod_from(simple()));  // returns when the kubelet has started
  CHECK(node.eventually([&] { return node.running("c") == 1; }));
  CHECK(node.eventually([&] { return node.runtime.calls("remove") == std::vector<std::string>{"other"}; }));
  node.settle();
  {
    const std::lock_guard lock(mutex);
    CHECK(stuck_removals == 1);  // later relists do not start a second removal
    end = true;
  }
  changed.notify_all();
  // A relist that began before this removal may repeat it, which does no harm.
  CHECK(node.eventually([&] { return std::ranges::contains(node.runtime.calls("remove"), "stuck"); }));
}

TEST_CASE("a kubelet that has not read its Node yet reports no failure of the pod network") {
  Node node;
  node.has_network = false;
  const auto pod = pod_from(simple());
  pod->spec.hostNetwork = false;
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.waiting() == "ContainerCreating"; }));
  node.settle();
  CHECK(!node.cluster.all_events().contains("FailedCreatePodSandBox"));
  SECTION("the Node has no podCIDR") {
    node.manager->set_network_ready(false, "no podCIDR");
    CHECK(node.eventually([&] { return node.cluster.all_events().contains("not ready: no podCIDR"); }));
    CHECK(node.manager->runtime_ok());
  }
  SECTION("the Node has one") {}
  node.manager->set_network_ready(true, "");
  CHECK(node.eventually([&] { return node.ready(); }));
}
