// Pods that block their workers with containers that hang while they start.
#include <algorithm>
#include <filesystem>
#include <iterator>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/test_hostile_pods.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("hostile pods: only the latest version of a pod is queued for a blocked worker") {
  Node node;
  HangingStarts starts(node);
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return starts.state->begun == 1; }));
  PodVersions versions;
  for (int i = 0; i < 100; ++i) versions.add(node);
  CHECK(node.eventually([&] { return versions.in_memory() == 1; }));
  node.remove_pod(0);
  starts.release();
  CHECK(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
}

TEST_CASE("hostile pods: the deletion of a pod does not wait for the starts of all its containers") {
  Node node;
  HangingStarts starts(node);
  node.run(pod_with_containers(5, kServe));
  REQUIRE(node.eventually([&] { return starts.state->begun == 1; }));
  node.remove_pod(0);
  starts.release();
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
  CHECK(starts.state->begun == 1);
}

TEST_CASE("hostile pods: a deleted pod is stopped even while its worker is blocked") {
  Node node;
  HangingStarts starts(node, 1);
  node.run(pod_with_containers(2, kStubborn));
  REQUIRE(node.eventually([&] { return starts.state->begun == 2; }));
  REQUIRE(node.running("c0") == 1);
  node.manager->pod_gone("uid-1");
  CHECK(node.eventually([&] {
    const auto sandbox = node.runtime.inspect(node.runtime.id_of("sandbox"));
    return node.running("c0") == 0 && sandbox.ok() && sandbox->state == RunState::kExited;
  }));
}

TEST_CASE("hostile pods: a start that hangs is ended when its pod is gone") {
  Node node;
  HangingStarts starts(node);
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return starts.state->begun == 1; }));
  node.manager->pod_gone("uid-1");
  CHECK(node.eventually([&] {
    const std::vector<std::string> calls = node.runtime.calls();
    return std::ranges::contains(calls, "signal c SIGKILL");
  }));
}

TEST_CASE("hostile pods: a deleted pod with a finalizer is stopped even while its worker is blocked") {
  Node node;
  HangingStarts starts(node, 1);
  node.run(pod_with_containers(2, kStubborn));
  REQUIRE(node.eventually([&] { return starts.state->begun == 2; }));
  node.remove_pod(30);
  node.clock.advance_ms(29'000);
  node.remove_pod(30);  // a new version of the pod does not restart the grace period
  node.settle();
  CHECK(node.running("c0") == 1);
  node.clock.advance_ms(12'000);
  CHECK(node.eventually([&] { return node.running("c0") == 0; }));
}

TEST_CASE("hostile pods: a start that an earlier kubelet began has a time limit") {
  Node node;
  node.runtime.before_start = [&](const std::string& container) {
    if (container == "c1") node.runtime.fail_next("start");
  };
  node.run(pod_with_containers(2, kStubborn));
  REQUIRE(node.eventually([&] { return !node.runtime.id_of("c1").empty(); }));
  node.manager.reset();
  HangingStarts starts(node);
  node.boot();
  node.settle();
  CHECK(node.runtime.calls("signal").empty());
  node.clock.advance_ms(121'000);
  CHECK(node.eventually([&] { return std::ranges::count(node.runtime.calls(), "signal c1 SIGKILL") >= 2; }));
  CHECK(node.running("c0") == 1);
}

TEST_CASE("hostile pods: new pods wait while the node is still busy with deleted ones of their namespace") {
  constexpr int kGone = 8;
  Node node;
  HangingStarts hangs(node, 0);
  const bool in_pull = GENERATE(false, true);
  CAPTURE(in_pull);
  if (in_pull) {
    node.runtime.before_pull = [state = hangs.state](const std::stop_token&) {
      ++state->begun;
      state->open.wait(false);
    };
  }
  node.boot();
  const auto add = [&](const std::string& ns, const std::string& uid) {
    auto pod = pod_from(simple());
    pod->metadata.namespace_ = ns;
    pod->metadata.name = pod->metadata.uid = uid;
    if (in_pull) pod->spec.containers[0].imagePullPolicy = "Always";
    node.manager->set_pod(pod);
  };
  node.runtime.add_image("app:1", /*in_registry=*/true);
  for (int i = 0; i < kGone; ++i) add("hostile", std::to_string(i));
  REQUIRE(node.eventually([&] { return hangs.state->begun == kGone; }));
  for (int i = 0; i < kGone; ++i) node.manager->pod_gone(std::to_string(i));
  if (in_pull) REQUIRE(node.eventually([&] { return node.volumes->pods_on_disk().empty(); }));

  add("hostile", "next");
  const auto waits = [&] { return node.cluster.all_events().contains("WaitingForCleanup"); };
  REQUIRE(node.eventually([&] { return waits() || hangs.state->begun > kGone; }));
  REQUIRE(hangs.state->begun == kGone);
  add("other", "victim");
  CHECK(node.eventually([&] { return hangs.state->begun == kGone + 1; }));
  hangs.release();
  CHECK(node.eventually([&] { return node.cluster.was_ready("next"); }));
}

TEST_CASE("hostile pods: extra workers that were started for hanging pods exit afterwards") {
  const auto threads = [] {
    return std::distance(std::filesystem::directory_iterator("/proc/self/task"), {});
  };
  Node node;
  HangingStarts starts(node);
  node.boot();
  const auto before = threads();
  for (const char* uid : {"a", "b", "c"}) {  // one pod more than there are workers
    auto pod = pod_from(simple());
    pod->metadata.name = pod->metadata.uid = uid;
    node.manager->set_pod(pod);
  }
  REQUIRE(node.eventually([&] { return starts.state->begun == 3; }));
  starts.release();
  CHECK(node.eventually([&] { return threads() <= before; }));
  node.run(pod_from(simple()));
  CHECK(node.eventually([&] { return node.ready(); }));
}
