#include "services/kubelet/core/plan.h"
#include "services/kubelet/core/env.h"

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/json/json.h"
#include "services/kubelet/core/resources.h"
#include "services/kubelet/core/status.h"
#include "services/kubelet/core/test_world.h"

using namespace coxswain;
using namespace coxswain::kubelet;
using namespace coxswain::kubelet::plan_testing;

namespace {

std::string condition(const v1::PodStatus& s, const std::string& type) {
  for (const auto& c : s.conditions) {
    if (c.type == type) return c.status;
  }
  return "";
}

}  // namespace

TEST_CASE("init containers run in order, a sidecar keeps running, then the containers start") {
  World w(pod_from(
      R"({"initContainers":[{"name":"i1","image":"i"},{"name":"side","image":"i","restartPolicy":"Always"},
    {"name":"i2","image":"i"}],"containers":[{"name":"a","image":"i"}]})"));
  w.settle();
  CHECK(w.order == std::vector<std::string>{"i1"});
  CHECK(w.status().phase == "Pending");
  CHECK(w.status().containerStatuses[0].state.waiting->reason == "PodInitializing");
  CHECK(condition(w.status(), "Initialized") == "False");
  w.exit("i1", 0);
  w.settle();
  CHECK(w.order == std::vector<std::string>{"i1", "side", "i2"});
  w.exit("i2", 0);
  w.settle();
  CHECK(w.order == std::vector<std::string>{"i1", "side", "i2", "a"});
  CHECK(w.status().phase == "Running");
  CHECK(condition(w.status(), "Ready") == "True");
}

TEST_CASE("ephemeral containers start at once, and only once") {
  World w(
      pod_from(R"({"initContainers":[{"name":"i","image":"i"}],"containers":[{"name":"a","image":"i"}]})"));
  w.settle();
  const auto add = [&](const char* name) {
    v1::EphemeralContainer debugger;
    debugger.name = name;
    debugger.image = "tools";
    w.pod.spec.ephemeralContainers.push_back(debugger);
  };
  add("d1");
  CHECK(w.status().ephemeralContainerStatuses[0].state.waiting->reason == "PodInitializing");
  w.settle();
  CHECK(w.order == std::vector<std::string>{"i", "d1"});  // the init container still runs
  CHECK(w.status().ephemeralContainerStatuses[0].state.running);
  CHECK(w.status().phase == "Pending");
  w.exit("i", 0);
  w.exit("d1", 3);
  w.settle();
  add("d2");
  w.settle();
  CHECK(w.order == std::vector<std::string>{"i", "d1", "a", "d2"});
  const v1::PodStatus status = w.status();
  REQUIRE(status.ephemeralContainerStatuses.size() == 2);
  CHECK(status.ephemeralContainerStatuses[0].state.terminated->exitCode == 3);
  CHECK(condition(status, "Ready") == "True");  // ephemeral containers do not affect readiness

  SECTION("the runtime has lost one that ran") {
    w.pod.status = status;
    std::erase_if(w.observed.containers, [](const auto& c) { return c.name == "d1" || c.name == "d2"; });
    w.settle();
    CHECK(w.order.size() == 4);
    CHECK(w.status().ephemeralContainerStatuses[0].state.terminated->exitCode == 3);
    CHECK(w.status().ephemeralContainerStatuses[1].state.terminated->reason == "ContainerStatusUnknown");
  }
  SECTION("they keep no pod from ending") {
    w.pod.spec.restartPolicy = "Never";
    w.exit("a", 0);
    w.settle();
    CHECK(w.memory.kills.size() == 1);
    CHECK(w.status().phase == "Running");
    w.exit("d2", 0);
    CHECK(w.status().phase == "Succeeded");
  }
}

TEST_CASE("a pod keeps running when its ephemeral containers exceed the node's limit") {
  World w(pod_from(R"({"containers":[{"name":"a","image":"i"}]})"));
  for (std::size_t i = 0; i < kMostContainers + 5; ++i) {
    v1::EphemeralContainer debugger;
    debugger.name = "d" + std::to_string(i);
    w.pod.spec.ephemeralContainers.push_back(debugger);
  }
  CHECK(most_ephemeral(w.pod) == kMostContainers - 1);
  const v1::PodStatus status = w.status();
  REQUIRE(status.ephemeralContainerStatuses.size() == kMostContainers);
  CHECK(status.ephemeralContainerStatuses.back().state.waiting->reason == "CreateContainerConfigError");
  w.pod.spec.ephemeralContainers.resize(2);
  w.pod.spec.ephemeralContainers[1].volumeMounts.resize(kMostVolumeMounts + 1);
  w.settle();
  CHECK(w.order == std::vector<std::string>{"d0", "a"});
}

TEST_CASE("a container counts as started after its postStart hook, and later containers wait for it") {
  World w(pod_from(R"({"containers":[{"name":"a","image":"i"},
    {"name":"b","image":"i","lifecycle":{"postStart":{"sleep":{"seconds":5}}}},{"name":"c","image":"i"}]})"));
  w.settle();
  CHECK(w.order == std::vector<std::string>{"a", "b"});
  CHECK(w.status().phase == "Pending");
  CHECK(w.status().containerStatuses[0].ready);
  CHECK(w.status().containerStatuses[1].state.waiting->reason == "ContainerCreating");
  w.exit("a", 1);  // an earlier container can restart while the hook runs
  w.settle();
  CHECK(w.order == std::vector<std::string>{"a", "b", "a"});
  const std::string b = w.observed.latest("b")->id;
  SECTION("it succeeds") {
    w.memory.post_start.erase(b);
    w.settle();
    CHECK(w.order == std::vector<std::string>{"a", "b", "a", "c"});
    CHECK(condition(w.status(), "Ready") == "True");
  }
  SECTION("it fails") {
    w.memory.post_start[b] = PostStart::kFailed;
    w.settle();
    CHECK(w.memory.kills.count(b) == 1);
    CHECK_FALSE(*w.status().containerStatuses[1].started);
    CHECK(condition(w.status(), "Ready") == "False");
  }
}

TEST_CASE("a pod with more containers or volumes than a node allows fails at once") {
  World w(pod_from("{}"));
  SECTION("containers") {
    for (std::size_t i = 0; i <= kMostContainers; ++i)
      w.pod.spec.containers.emplace_back().name = "c" + std::to_string(i);
    CHECK(refusal(w.pod).contains("it has 101 containers"));
  }
  SECTION("volumes") { w.pod.spec.volumes.resize(kMostVolumes + 1); }
  SECTION("mounts") { w.pod.spec.containers.emplace_back().volumeMounts.resize(kMostVolumeMounts + 1); }
  SECTION("deep mount paths") {
    v1::VolumeMount deep;
    for (int level = 0; level < 1'900; ++level) deep.mountPath += "/a";
    w.pod.spec.containers.emplace_back().volumeMounts.assign(6, deep);
    CHECK(refusal(w.pod).contains("11400 folders"));
  }
  SECTION("deep paths of termination messages") {
    v1::Container deep;
    for (int level = 0; level < 1'900; ++level) deep.terminationMessagePath += "/a";
    w.pod.spec.containers.insert(w.pod.spec.containers.end(), 6, deep);
    CHECK(refusal(w.pod).contains("folders"));
  }
  SECTION("subPath mounts") {
    v1::VolumeMount plain, expanded;
    plain.subPath = "a";
    expanded.subPathExpr = "$(A)";
    w.pod.spec.initContainers.emplace_back().volumeMounts.assign(kMostSubPaths / 2, plain);
    w.pod.spec.containers.emplace_back().volumeMounts.assign(kMostSubPaths / 2 + 1, expanded);
    CHECK(refusal(w.pod).contains("501 volume mounts with a subPath"));
  }
  w.settle();
  CHECK(w.started == 0);
  CHECK(w.status().phase == "Failed");
  CHECK(w.status().message.rfind("Pod was rejected: ", 0) == 0);
}

TEST_CASE("a container's status shows its resources and mounts") {
  World w(pod_from(R"({"containers":[{"name":"a","image":"i",
    "resources":{"requests":{"cpu":"100m"},"limits":{"memory":"1Gi"}},
    "volumeMounts":[{"name":"v","mountPath":"/v","readOnly":true},{"name":"w","mountPath":"/w"}]},
    {"name":"b","image":"i"}]})"));
  CHECK_FALSE(w.status().containerStatuses[0].resources.has_value());
  w.settle();
  const auto shown = json::write(to_json(w.status()));
  CAPTURE(shown);
  for (const char* part :
       {R"("allocatedResources":{"cpu":"100m"})",
        R"("resources":{"limits":{"memory":"1Gi"},"requests":{"cpu":"100m"}})", R"("resources":{})",
        R"({"name":"v","mountPath":"/v","readOnly":true,"recursiveReadOnly":"Disabled"})",
        R"({"name":"w","mountPath":"/w"})"})
    CHECK(shown.contains(part));
}

TEST_CASE("crashes: the back-off is 0, then 10 s doubling to 5 min, and resets after 10 min of running") {
  World w(pod_from(R"({"containers":[{"name":"a","image":"i"}]})"));
  w.settle();
  std::vector<std::int64_t> waits;
  for (int i = 0; i < 8; ++i) {
    w.now += 1000;
    w.exit("a", 1);
    const std::int64_t died = w.now;
    w.settle();
    if (w.observed.latest("a")->state == RunState::kExited) {
      CHECK(w.status().containerStatuses[0].state.waiting->reason == "CrashLoopBackOff");
      CHECK(w.status().phase == "Running");
      w.now = w.plan().wake_at_ms;
      w.settle();
    }
    waits.push_back((w.now - died) / 1000);
  }
  CHECK(waits == std::vector<std::int64_t>{0, 10, 20, 40, 80, 160, 300, 300});
  CHECK(w.status().containerStatuses[0].restartCount == 8);
  w.now += kBackoffResetMs;
  w.exit("a", 1);
  w.settle();
  CHECK(w.observed.latest("a")->attempt == 9);
  CHECK(w.observed.containers.size() == 2);  // the current and the previous attempt
}

TEST_CASE("logs come from the current or the previous run of a container") {
  World w(pod_from(R"({"containers":[{"name":"a","image":"i"}]})"));
  const auto runs = [&] {
    const auto all = logged_runs(w.observed, w.status());
    const auto found = all.find("a");
    return found == all.end() ? "none" : found->second.latest + " " + found->second.previous;
  };
  CHECK(runs() == "none");
  w.settle();
  const std::string first = w.observed.latest("a")->id;
  CHECK(runs() == first + " ");
  w.exit("a", 1);
  w.settle();
  const std::string second = w.observed.latest("a")->id;
  CHECK(runs() == second + " " + first);
  w.exit("a", 1);
  w.settle();
  CHECK(runs() == second + " " + second);  // the container waits for its next attempt
  w.pod.spec.restartPolicy = "Never";
  CHECK(runs() == second + " " + first);  // the container has ended
}

TEST_CASE("a pod that fails during a container's restart shows how that container ended") {
  World w(pod_from(R"({"containers":[{"name":"a","image":"i"}]})"));
  w.settle();
  w.pod.spec.containers[0].image = "j";
  for (const Action& action : w.plan().actions) w.act(action);
  REQUIRE(w.memory.to_restart.size() == 1);
  w.memory.ended = Ended{"Evicted", "its volume is full"};
  w.exit("a", 143);
  for (int i = 0; i < 2; ++i) {
    const v1::PodStatus status = w.status();
    CHECK(status.phase == "Failed");
    REQUIRE(status.containerStatuses[0].state.terminated);
    CHECK(status.containerStatuses[0].state.terminated->exitCode == 143);
    w.pod.status = status;  // a new kubelet learns of the eviction only from the status
    w.memory.ended.reset();
  }
}

TEST_CASE("restart policies and phases") {
  struct Row {
    const char* policy;
    int code_a, code_b;
    const char* phase;
  };
  for (const Row& row :
       {Row{"Never", 0, 0, "Succeeded"}, Row{"Never", 0, 2, "Failed"}, Row{"OnFailure", 0, 0, "Succeeded"},
        Row{"OnFailure", 0, 1, "Running"}, Row{"Always", 0, 0, "Running"}}) {
    INFO(row.policy << " " << row.code_a << " " << row.code_b);
    World w(pod_from(kTwo));
    w.pod.spec.restartPolicy = row.policy;
    w.settle();
    w.exit("a", row.code_a);
    w.exit("b", row.code_b);
    w.settle();
    CHECK(w.status().phase == row.phase);
    if (std::string(row.phase) == "Succeeded") CHECK(w.observed.sandbox()->state == RunState::kExited);
  }
}

TEST_CASE("a container that is stopped for a restart starts again, even if it exits with code 0") {
  struct Row {
    const char *policy, *why;
    bool again;
  };
  for (const Row& row :
       {Row{"OnFailure", "probe", true}, Row{"Never", "probe", false}, Row{"OnFailure", "image", true},
        Row{"Never", "image", true}, Row{"OnFailure", "sandbox", true}, Row{"Never", "sandbox", false}}) {
    INFO(row.policy << " " << row.why);
    World w(pod_from(R"({"containers":[{"name":"a","image":"i"}]})"));
    w.pod.spec.restartPolicy = row.policy;
    w.settle();
    const std::string why = row.why;
    if (why == "probe") {
      w.memory.probes[w.observed.latest("a")->id] = {true, true, true, "Container a failed liveness probe"};
      CHECK(w.plan().actions.at(0).message ==
            std::string("Container a failed liveness probe") + (row.again ? ", will be restarted" : ""));
    }
    if (why == "image") w.pod.spec.containers[0].image = "new";
    if (why == "sandbox") w.observed.sandboxes[0].state = RunState::kExited;
    w.settle();
    w.exit("a", 0);
    CHECK(w.status().phase == (row.again ? "Running" : "Succeeded"));
    CHECK(w.status().containerStatuses[0].state.terminated.has_value() != row.again);
    w.settle();
    CHECK(w.started == (row.again ? 2 : 1));
    w.exit("a", 0);  // this time the kubelet has not stopped it
    CHECK(w.status().phase == "Succeeded");
  }
}

TEST_CASE("a running init container is not restarted when its image changes") {
  World w(
      pod_from(R"({"initContainers":[{"name":"i","image":"i"}],"containers":[{"name":"a","image":"i"}]})"));
  w.settle();
  w.pod.spec.initContainers[0].image = "new";
  w.settle();
  CHECK(w.memory.kills.empty());
}

TEST_CASE("a deleted pod: SIGTERM, grace, SIGKILL, then nothing is left") {
  World w(pod_from(kTwo));
  w.settle();
  w.pod.metadata.deletionTimestamp = api::Time{w.now};
  w.pod.metadata.deletionGracePeriodSeconds = 30;
  w.settle();
  CHECK_FALSE(w.deleted);
  CHECK(condition(w.status(), "Ready") == "True");  // the pod stays ready until its containers exit
  CHECK(w.plan().wake_at_ms == w.now + 30'000);
  w.exit("a", 0);
  w.settle();
  CHECK_FALSE(w.deleted);
  CHECK(condition(w.status(), "Ready") == "False");
  w.now += 30'000;
  w.settle();
  CHECK(w.deleted);
  CHECK(w.observed.containers.empty());
  CHECK(w.observed.sandboxes.empty());
}

TEST_CASE("a pod that is deleted before its containers have started has failed") {
  World w(pod_from(kTwo));
  CHECK(w.status().phase == "Pending");
  w.pod.metadata.deletionTimestamp = api::Time{w.now};
  CHECK(w.status().phase == "Failed");
}

TEST_CASE("all containers of a pod share its grace period, however many sidecars it has") {
  World w(pod_from(R"({"initContainers":[{"name":"s1","image":"i","restartPolicy":"Always"},
    {"name":"s2","image":"i","restartPolicy":"Always"},{"name":"s3","image":"i","restartPolicy":"Always"}],
    "containers":[{"name":"a","image":"i"}]})"));
  w.settle();
  const auto asked = [&] {
    std::string out;
    for (const char* name : {"a", "s3", "s2", "s1"}) {
      const auto* c = w.observed.latest(name);
      if (c && (c->state != RunState::kRunning || w.memory.kills.count(c->id) > 0)) out += name;
    }
    return out;
  };
  w.pod.metadata.deletionTimestamp = api::Time{w.now};
  w.pod.metadata.deletionGracePeriodSeconds = 5;
  w.settle();
  CHECK(asked() == "a");
  w.now += 1'000;
  w.exit("a", 0);
  w.settle();
  CHECK(asked() == "as3");
  SECTION("sidecars that end at once do so one after the other") {
    for (const char* name : {"s3", "s2", "s1"}) {
      w.exit(name, 0);
      w.settle();
    }
  }
  SECTION("sidecars that do not end") {
    w.now += 3'999;
    w.settle();
    CHECK(asked() == "as3");
    CHECK(w.observed.latest("s3")->state == RunState::kRunning);
    w.now += 1;
    w.settle();
    CHECK(asked() == "as3s2s1");
    CHECK(w.observed.latest("s3")->state == RunState::kExited);
    w.now += kMinimumGraceMs;
    w.settle();
  }
  CHECK(w.deleted);
}

// Other pods may take the resources of a finished pod.
TEST_CASE("a pod is not over while one of its sidecars runs") {
  World w(pod_from(
      R"({"restartPolicy":"Never","initContainers":[{"name":"s","image":"i","restartPolicy":"Always"},
    {"name":"i","image":"i"}],"containers":[{"name":"a","image":"i"}]})"));
  w.settle();
  const int code = GENERATE(0, 1);
  const bool init = GENERATE(true, false);
  CAPTURE(code, init);
  w.exit("i", init ? 1 : 0);
  w.settle();
  if (!init) w.exit("a", code);
  w.settle();
  CHECK(w.status().phase == (init ? "Pending" : "Running"));
  CHECK(w.memory.kills.size() == 1);
  w.exit("s", 0);
  CHECK(w.status().phase == (init || code ? "Failed" : "Succeeded"));
}

TEST_CASE("a clock that is set back delays neither the end of a pod nor a restart") {
  World w(pod_from(kTwo));
  w.settle();
  for (int i = 0; i < 2; ++i) {
    w.exit("a", 1);
    w.settle();
  }
  CHECK(w.started == 3);  // the second restart waits
  w.clock_error_ms = -3'600'000;
  w.settle();
  CHECK(w.started == 4);
  w.pod.metadata.deletionTimestamp = api::Time{w.now};
  w.pod.metadata.deletionGracePeriodSeconds = 30;
  w.settle();
  w.clock_error_ms = -7'200'000;
  w.now += 30'000;
  w.settle();
  CHECK(w.deleted);
}

TEST_CASE("a pod that exceeds a limit is stopped soon, regardless of its grace period") {
  for (const bool deleted : {true, false}) {
    INFO(deleted);
    World w(pod_from(R"({"terminationGracePeriodSeconds":86400,"containers":[{"name":"a","image":"i"}]})"));
    w.settle();
    if (deleted) {
      w.pod.metadata.deletionTimestamp = api::Time{w.now};
      w.pod.metadata.deletionGracePeriodSeconds = 86400;
    } else {
      w.pod.status.phase = "Failed";  // another client has written the status
    }
    w.settle();
    w.now += 3'600'000;
    w.settle();
    CHECK(w.observed.any_running());
    w.memory.ended = Ended{"Evicted", "Usage of EmptyDir volume \"v\" exceeds the limit \"1Mi\". "};
    w.settle();
    CHECK_FALSE(w.observed.any_running());
    CHECK(w.deleted == deleted);
  }
}

TEST_CASE("an evicted pod loses its containers and its folder, also after a restart of the kubelet") {
  World w(pod_from(kTwo));
  w.settle();
  w.memory.ended = Ended{"Evicted", "The node was low on resource: memory. ", true};
  CHECK(condition(w.status(), "DisruptionTarget").empty());  // the containers are still running
  w.exit("a", 137);
  w.exit("b", 137);
  w.pod.status = w.status();
  CHECK(w.status().conditions.size() == w.pod.status.conditions.size());
  w.restart_kubelet();
  w.settle();
  CHECK(w.observed.containers.empty());
  CHECK(w.memory.folder_removed);
  CHECK(condition(w.status(), "DisruptionTarget") == "True");
  CHECK(w.status().containerStatuses[0].state.terminated);
}

TEST_CASE("when a sandbox dies, all its containers are restarted") {
  World w(pod_from(kTwo));
  w.settle();
  w.observed.sandboxes[0].state = RunState::kExited;
  w.settle();
  w.now += kMinimumGraceMs;
  w.settle();
  CHECK(w.observed.sandbox()->attempt == 1);
  CHECK(w.observed.latest("a")->attempt == 1);
  CHECK(w.observed.latest("a")->state == RunState::kRunning);
}

// With shareProcessNamespace, the sandbox is PID 1 in the pod's containers.
TEST_CASE("a pod that ends its own sandbox again and again restarts more and more slowly") {
  World w(pod_from(kTwo));
  w.settle();
  for (int second = 0; second < 600; ++second) {
    w.now += 1'000;
    if (w.observed.latest("a")->state == RunState::kRunning) {
      w.observed.sandboxes[0].state = RunState::kExited;
      for (const char* name : {"a", "b"})
        if (w.observed.latest(name)->state == RunState::kRunning) w.exit(name, 137);
    }
    w.settle();
  }
  CHECK(w.started >= 10);  // after 0, 10, 20, 40, ... seconds
  CHECK(w.started <= 16);
}

TEST_CASE("restart counts and last termination states survive the loss of all containers") {
  World w(pod_from(kTwo));
  w.settle();
  w.exit("a", 3);
  w.settle();
  const auto lose_all = [&] {  // simulates ./dev down
    w.pod.status = w.status();
    w.observed = {};
    w.restart_kubelet();
  };
  lose_all();
  for (int look = 0; look < 2; ++look) {
    const auto status = w.status();
    CHECK(status.phase == "Running");  // a pod never goes back to Pending
    CHECK(status.containerStatuses[0].restartCount == 2);
    CHECK(status.containerStatuses[0].lastState.terminated->exitCode == 3);
    CHECK(status.containerStatuses[1].restartCount == 1);
    CHECK(status.containerStatuses[1].lastState.terminated->reason == "ContainerStatusUnknown");
    w.pod.status = status;  // the API has stored the status
  }
  w.settle();
  for (int look = 0; look < 2; ++look) {
    const auto status = w.status();
    CHECK(status.containerStatuses[0].state.running);
    CHECK(status.containerStatuses[0].restartCount == 2);
    CHECK(status.containerStatuses[0].lastState.terminated->exitCode == 3);
    CHECK(status.containerStatuses[1].restartCount == 1);
    w.pod.status = status;
  }
  w.exit("a", 0);
  lose_all();
  w.settle();
  CHECK(w.status().containerStatuses[0].restartCount == 3);
  CHECK(w.status().containerStatuses[0].lastState.terminated->exitCode == 0);
}

TEST_CASE("a pod that is to run once does not run again when its containers are lost") {
  World w(pod_from(kTwo));
  w.pod.spec.restartPolicy = "Never";
  w.settle();
  w.exit("a", 0);
  w.pod.status = w.status();
  w.observed = {};
  w.restart_kubelet();
  w.settle();
  CHECK(w.started == 2);
  CHECK(w.status().phase == "Failed");
  CHECK(w.status().containerStatuses[0].state.terminated->exitCode == 0);
}

TEST_CASE("a kubelet that dies after any step converges without restarting running containers") {
  for (int step = 0; step < 20; ++step) {
    INFO("dies before action " << step);
    World w(pod_from(kTwo));
    w.settle(step);
    w.settle();
    CHECK(w.started == 2);
    CHECK(w.observed.sandboxes.size() == 1);
    CHECK(w.status().phase == "Running");
  }
}

TEST_CASE("random histories keep the invariants") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    INFO("seed " << seed);
    auto random = seeded_random(seed);
    World w(pod_from(
        R"({"initContainers":[{"name":"i","image":"i"}],"containers":[{"name":"a","image":"i"},{"name":"b","image":"i"}]})"));
    for (int i = 0; i < 60; ++i) {
      switch (random->below(6)) {
        case 0:
          w.restart_kubelet();
          break;
        case 1:
        case 2:
          for (auto& c : w.observed.containers) {
            if (c.state != RunState::kRunning || random->below(2)) continue;
            c.state = RunState::kExited;
            c.exit_code = c.name == "i" ? 0 : static_cast<int>(random->below(2));
            c.finished_ms = w.now;
          }
          break;
        case 3:
          if (!w.observed.sandboxes.empty() && random->below(4) == 0)
            w.observed.sandboxes[0].state = RunState::kExited;
          break;
        default:
          w.now += static_cast<std::int64_t>(random->below(400'000));
          break;
      }
      w.settle(random->below(4) == 0 ? static_cast<int>(random->below(6)) : -1);
      const v1::PodStatus status = w.status();
      for (std::size_t c = 0; c < 2 && !w.pod.status.containerStatuses.empty(); ++c)
        CHECK(status.containerStatuses[c].restartCount >= w.pod.status.containerStatuses[c].restartCount);
      w.pod.status = status;
      if (random->below(10) == 0) w.observed = {};
    }
    // Without further disturbances, the pod converges and all its containers run.
    for (int i = 0; i < 20; ++i) {
      w.now += 400'000;
      if (const auto* init = w.observed.latest("i"); init && init->state == RunState::kRunning)
        w.exit("i", 0);
      w.settle();
    }
    CHECK(w.status().phase == "Running");
    CHECK(condition(w.status(), "Ready") == "True");
    w.pod.metadata.deletionTimestamp = api::Time{w.now};
    w.pod.metadata.deletionGracePeriodSeconds = 1;
    for (int i = 0; i < 5 && !w.deleted; ++i) {
      w.settle();
      w.now += 20'000;
    }
    CHECK(w.deleted);
  }
}

TEST_CASE("a pod's containers share its process limit, and the node reserves a quarter of all processes") {
  NodeCapacity node;
  node.processes = 32'000;
  CHECK(most_processes(node) == 24'000);
  CHECK(most_processes(pod_from(R"({"containers":[{"name":"a"}]})"), node) == 8'001);
  CHECK(most_processes(pod_from(R"({"initContainers":[{"name":"i"},{"name":"s","restartPolicy":"Always"}],
                                    "containers":[{"name":"a"},{"name":"b"},{"name":"c"}]})"),
                       node) == 2'001);
  CHECK(most_processes(
            pod_from(R"({"initContainers":[{"name":"s","restartPolicy":"Always"},{"name":"i"},{"name":"j"}],
                                    "containers":[{"name":"a"}],"shareProcessNamespace":true})"),
            node) == 2'001);
  node.processes = 4'000'000;
  CHECK(most_processes(pod_from(R"({"containers":[{"name":"a"}]})"), node) == 16'385);
}

TEST_CASE("expansion and quantities") {
  const Environment env = {{"A", "1"}, {"B", "two"}};
  CHECK(expand("$(A)-$(B)-$(C)-$$(A)-$A-$", env).value() == "1-two-$(C)-$(A)-$A-$");
  CHECK(quantity_milli("250m") == 250);
  CHECK(quantity_milli("1Ki") == 1024000);
  CHECK(quantity_milli("0.5") == 500);
  CHECK(quantity_milli("0.0005") == 1);  // rounded up
  CHECK(quantity_milli("1e3") == 1'000'000);
  for (const char* bad : {"", "1x", "0x10", "nan", "inf", " 1", "1 ", "--1", "m"}) {
    INFO(bad);
    CHECK_FALSE(quantity_milli(bad).has_value());
  }
}

TEST_CASE("the restart rules and the policy of a container override the policy of its pod") {
  const auto rule = [](const std::string& op) {
    return R"("Never","restartPolicyRules":[{"action":"Restart","exitCodes":{"operator":")" + op +
           R"(","values":[42]}}])";
  };
  struct Row {
    std::string pod, container;
    int exit_code;
    std::string phase;
  };
  for (const Row& row : std::vector<Row>{{"Never", rule("In"), 42, "Running"},
                                         {"Always", rule("In"), 1, "Failed"},
                                         {"Never", rule("NotIn"), 0, "Running"},
                                         {"Never", rule("NotIn"), 42, "Failed"},
                                         {"Never", R"("Always")", 0, "Running"},
                                         {"Always", R"("OnFailure")", 0, "Succeeded"}}) {
    CAPTURE(row.pod, row.container, row.exit_code);
    World w(pod_from(R"({"restartPolicy":")" + row.pod +
                     R"(","containers":[{"name":"a","image":"i","restartPolicy":)" + row.container + "}]}"));
    w.settle();
    w.exit("a", row.exit_code);
    w.settle();
    CHECK(w.status().phase == row.phase);
    CHECK(w.started == (row.phase == "Running" ? 2 : 1));
  }
}

TEST_CASE("a container that has ended for good does not run again when the runtime has lost its pod") {
  World w(pod_from(kTwo));
  w.pod.spec.restartPolicy = "OnFailure";
  w.settle();
  w.exit("a", 0);
  w.pod.status = w.status();
  w.observed = {};
  w.restart_kubelet();
  w.settle();
  CHECK(w.order == std::vector<std::string>{"a", "b", "b"});
}

TEST_CASE("a container that was running when the runtime lost it counts as killed") {
  World w(pod_from(kTwo));
  w.pod.spec.restartPolicy = "OnFailure";
  w.pod.spec.containers[1].restartPolicy = "Never";
  w.settle();
  w.pod.status = w.status();
  w.pod.status.containerStatuses[0].lastState.terminated =
      v1::ContainerStateTerminated();  // an earlier run with code 0
  w.observed = {};
  w.restart_kubelet();
  w.settle();
  CHECK(w.order == std::vector<std::string>{"a", "b", "a"});
  const v1::ContainerStatus b = w.status().containerStatuses[1];
  REQUIRE(b.state.terminated);
  CHECK(b.state.terminated->exitCode == 137);
  CHECK(b.restartCount == 0);
}
