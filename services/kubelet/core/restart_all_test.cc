// Tests the restart action RestartAllContainers.
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "services/kubelet/core/test_world.h"

namespace coxswain::kubelet::plan_testing {
namespace {

// The containers "init", "side" and "a" restart the pod with any exit code above 2.
struct RestartingWorld : World {
  static v1::Pod make_pod() {
    const std::string rules = R"("image":"i","restartPolicyRules":[
      {"action":"Restart","exitCodes":{"operator":"In","values":[2]}},
      {"action":"RestartAllContainers","exitCodes":{"operator":"NotIn","values":[0,1]}}]})";
    return pod_from(R"({"restartPolicy":"Never","initContainers":[{"name":"init","restartPolicy":"Never",)" +
                    rules + R"(,{"name":"side","restartPolicy":"Always",)" + rules +
                    R"(],"containers":[{"name":"a","restartPolicy":"Never",)" + rules +
                    R"(,{"name":"b","image":"i"}]})");
  }
  RestartingWorld() : World(make_pod()) {
    settle();
    REQUIRE(after_exit("init", 0) == "side a b");
  }
  // Returns the containers that start.
  std::string after_exit(const std::string& name, int code, int crash_after = -1) {
    exit(name, code);
    return after_ms(1, crash_after);
  }
  std::string after_ms(std::int64_t ms, int crash_after = -1) {
    now += ms;
    order.clear();
    pod.status = status();
    settle(crash_after);
    pod.status = status();
    return join(order, " ");
  }
  std::string condition_of(const std::string& type) const {
    for (const auto& c : status().conditions)
      if (c.type == type) return c.status;
    return "";
  }
};

TEST_CASE("RestartAllContainers runs the pod again in its sandbox, wherever the kubelet crashes") {
  const int crash_after = GENERATE(range(-1, 8));
  const std::string source = GENERATE("a", "side");
  const bool b_is_done = GENERATE(false, true);
  CAPTURE(crash_after, source, b_is_done);
  RestartingWorld w;
  if (b_is_done) CHECK(w.after_exit("b", 0) == "");
  w.exit(source, 42);
  CHECK(w.condition_of("AllContainersRestarting") == "True");
  CHECK(w.condition_of("Ready") == "False");
  CHECK(w.after_ms(1, crash_after) == "init");
  CHECK(w.pod.status.phase == "Running");
  CHECK(w.condition_of("AllContainersRestarting") == "False");
  CHECK(w.condition_of("Initialized") == "True");
  REQUIRE(w.pod.status.containerStatuses[1].state.waiting);
  CHECK(w.pod.status.containerStatuses[1].state.waiting->reason == "RestartingAllContainers");
  CHECK(w.after_exit("init", 0, crash_after) == "side a b");
  CHECK(w.condition_of("Ready") == "True");
  CHECK(w.pod.status.containerStatuses[1].restartCount == 1);
  CHECK(w.observed.sandbox()->id == "s0");
}

TEST_CASE("an earlier rule wins over RestartAllContainers") {
  CHECK(RestartingWorld().after_exit("a", 2) == "a");
}

TEST_CASE("RestartAllContainers backs off, unless the container has run for long") {
  RestartingWorld w;
  CHECK(w.after_exit("a", 42) == "init");
  CHECK(w.after_exit("init", 42) == "init");
  CHECK(w.after_exit("init", 42) == "");
  CHECK(w.plan().wake_at_ms == w.now - 1 + kBackoffFirstMs);
  CHECK(w.after_ms(kBackoffFirstMs) == "init");
  CHECK(w.after_exit("init", 0) == "side a b");
  CHECK(w.after_ms(kBackoffResetMs) == "");
  CHECK(w.after_exit("a", 42) == "init");
}

TEST_CASE("RestartAllContainers backs off only for the container that has caused it") {
  RestartingWorld w;
  for (const int wait_ms : {0, 10'000, 20'000}) {
    if (wait_ms == 0) {
      REQUIRE(w.after_exit("a", 42) == "init");
    } else {
      REQUIRE(w.after_exit("a", 42) == "");
      CHECK(w.after_ms(wait_ms - 2) == "");
      REQUIRE(w.after_ms(2) == "init");
    }
    REQUIRE(w.after_exit("init", 0) == "side a b");
  }
  for (const char* name : {"init", "side", "b"}) CHECK(w.observed.latest(name)->backoff_ms == 0);
  REQUIRE(w.after_exit("side", 42) == "init");  // although "a" is killed, which matches its rule
  REQUIRE(w.after_exit("init", 0) == "side a b");
  CHECK(w.observed.latest("a")->backoff_ms == 40'000);
}

TEST_CASE("RestartAllContainers does not revive a finished pod when its sidecar is stopped") {
  RestartingWorld w;
  w.exit("b", 0);
  w.after_exit("a", 0);
  if (GENERATE(false, true)) w.restart_kubelet();
  CHECK(w.after_exit("side", 143) == "");
  CHECK(w.pod.status.phase == "Succeeded");
}

TEST_CASE("an init container can fail the pod after RestartAllContainers") {
  RestartingWorld w;
  w.after_exit("a", 42);
  CHECK(w.after_exit("init", 1) == "");
  CHECK(w.pod.status.phase == "Failed");
}

TEST_CASE("RestartAllContainers continues when the runtime has lost the pod") {
  RestartingWorld w;
  w.after_exit("a", 42);
  w.observed = {};
  w.restart_kubelet();
  CHECK(w.after_ms(1) == "init");
  CHECK(w.after_exit("init", 0) == "side a b");
}

TEST_CASE("the loss of a running pod triggers RestartAllContainers once") {
  const std::string done = GENERATE("", "a", "b");
  const bool status_is_late = GENERATE(false, true);
  CAPTURE(done, status_is_late);
  RestartingWorld w;
  if (!done.empty()) w.after_exit(done, 0);
  w.observed = {};
  w.restart_kubelet();
  if (status_is_late) {
    w.settle();
    REQUIRE(w.observed.latest("init"));
    w.exit("init", 0);
    w.memory.notes["b"].image = ImageStep::kPulling;
    w.settle();
    w.memory.notes.clear();
    REQUIRE(w.after_ms(1) == "b");
  } else {
    REQUIRE(w.after_ms(1) == "init");
    CHECK(w.pod.status.phase == "Running");
    REQUIRE(w.after_exit("init", 0) == "side a b");
  }
  CHECK(w.condition_of("Ready") == "True");
  CHECK(w.pod.status.containerStatuses[1].restartCount == 1);
  CHECK(w.after_exit("b", 0) == "");
  std::erase_if(w.observed.containers, [](const auto& c) { return c.name == "b"; });
  CHECK(w.after_ms(1) == "");
}

TEST_CASE("RestartAllContainers does not revive a finished pod when its sidecar is lost") {
  RestartingWorld w;
  w.exit("b", 0);
  w.after_exit("a", 0);
  w.observed = {};
  w.restart_kubelet();
  CHECK(w.after_ms(1) == "");
  CHECK(w.pod.status.phase == "Succeeded");
}

TEST_CASE("RestartAllContainers leaves ephemeral containers running") {
  RestartingWorld w;
  w.pod.spec.ephemeralContainers.emplace_back().name = "debug";
  CHECK(w.after_ms(1) == "debug");
  CHECK(w.after_exit("a", 42) == "init");
  CHECK(w.observed.latest("debug")->state == RunState::kRunning);
}

}  // namespace
}  // namespace coxswain::kubelet::plan_testing
