// Tests pod workers with the fake runtime: order, restarts, back-off and deadlines.
#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("the sandbox, init containers, sidecar and containers start in order, and the sidecar stops last") {
  Node node;
  node.run(pod_from(full()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  CHECK(node.runtime.calls("start") == std::vector<std::string>{"sandbox", "one", "side", "two", "a", "b"});
  node.remove_pod(30);
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"a SIGTERM", "b SIGTERM", "side SIGTERM"});
  CHECK(node.runtime.list()->empty());
}

TEST_CASE("a crashed container restarts at once, then with a back-off that resets after 10 min") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const auto crash = [&] { node.runtime.end_container(node.runtime.id_of("c"), 1); };
  int restarts = 0;
  const auto restarted = [&] { return node.status().restartCount == restarts && node.ready(); };
  for (const std::int64_t wait_s : {0, 10, 20, 40, 80, 160, 300, 300}) {
    INFO(wait_s);
    crash();
    if (wait_s > 0) {
      REQUIRE(node.eventually([&] { return node.waiting() == "CrashLoopBackOff"; }));
      node.clock.advance_ms(wait_s * 1000 - 1);
      node.settle();
      REQUIRE(node.status().restartCount == restarts);
      node.clock.advance_ms(1);
    }
    ++restarts;
    REQUIRE(node.eventually(restarted));
  }
  CHECK(node.status().lastState.terminated->exitCode == 1);
  node.clock.advance_ms(600'000);
  crash();
  ++restarts;
  CHECK(node.eventually(restarted));  // no wait
}

TEST_CASE("restart policies decide the phase") {
  struct Row {
    const char* policy;
    int exit_code;
    const char* phase;
    bool restarts;
  };
  for (const Row& row : {Row{"Never", 0, "Succeeded", false}, Row{"Never", 3, "Failed", false},
                         Row{"OnFailure", 0, "Succeeded", false}, Row{"OnFailure", 3, "Running", true},
                         Row{"Always", 0, "Running", true}}) {
    INFO(row.policy << " " << row.exit_code);
    Node node;
    auto pod = pod_from(simple());
    pod->spec.restartPolicy = row.policy;
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.ready(); }));
    node.runtime.end_container(node.runtime.id_of("c"), row.exit_code);
    CHECK(node.eventually([&] {
      return node.cluster.status("uid-1").phase == row.phase && node.status().restartCount == row.restarts;
    }));
    if (!row.restarts) CHECK(node.status().state.terminated->exitCode == row.exit_code);
  }
}

TEST_CASE("a container with a new image runs again, whatever the restart policy, and the API sees it") {
  for (const char* policy : {"OnFailure", "Never"}) {
    INFO(policy);
    Node node;
    node.runtime.add_image("app:2");
    auto pod = pod_from(simple());
    pod->spec.restartPolicy = policy;
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.ready(); }));
    auto changed = std::make_shared<v1::Pod>(*pod);
    changed->spec.containers[0].image = "app:2";
    node.run(changed);  // the container exits with code 0 on SIGTERM
    CHECK(node.eventually([&] { return node.ready() && node.status().restartCount == 1; }));
  }
}

TEST_CASE("no program of a pod starts before its sandbox is prepared") {
  Node node;
  std::atomic<int> failures = 3;
  std::atomic<bool> prepared = false, early = false;
  node.prepare = [&](const ObservedContainer&) -> Result<void> {
    if (failures-- > 0) return make_error(ErrorCode::kIo, "the pod has no port");
    prepared = true;
    return {};
  };
  node.runtime.before_start = [&](const std::string& container) {
    if (!container.empty() && !prepared) early = true;
  };
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }, 1000));
  CHECK_FALSE(early);
}

TEST_CASE("activeDeadlineSeconds fails the pod") {
  Node node;
  auto pod = pod_from(simple());
  pod->spec.activeDeadlineSeconds = 60;
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.clock.advance_ms(60'000);
  REQUIRE(node.eventually([&] { return node.cluster.status("uid-1").phase == "Failed"; }));
  CHECK(node.cluster.status("uid-1").reason == "DeadlineExceeded");
  CHECK(node.eventually([&] { return node.running("c") == 0; }));
}
