// Hooks of containers, and the way in which containers are stopped: preStop, SIGTERM, the grace period,
// SIGKILL.
#include <catch2/catch.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "libs/common/base/test_reserved_port.h"
#include "libs/common/json/json.h"
#include "services/kubelet/pods/hook_listener.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::string pre_stop(const std::string& kind, const std::string& hook) {
  return R"(,"lifecycle":{"preStop":{")" + kind + "\":" + hook + "}}";
}

std::string post_start(const std::string& kind, const std::string& hook) {
  return R"(,"lifecycle":{"postStart":{")" + kind + "\":" + hook + "}}";
}

}  // namespace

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

TEST_CASE("preStop comes before SIGTERM, and a grace period of 0 skips both") {
  const std::string hook = R"(,"lifecycle":{"preStop":{"exec":{"command":["true"]}}})";
  for (const std::int64_t grace_s : {30, 0}) {
    INFO(grace_s);
    Node node;
    node.run(pod_from(R"({"containers":[)" + container("c", kServe + hook) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    node.remove_pod(grace_s);
    REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
    CHECK(node.runtime.calls("exec").size() == (grace_s > 0 ? 1u : 0u));
    CHECK(node.runtime.calls("signal") == std::vector<std::string>{grace_s > 0 ? "c SIGTERM" : "c SIGKILL"});
  }
}

TEST_CASE("the preStop hook of a sidecar runs while the application is stopping") {
  Node node;
  const std::string sidecar =
      kServe + pre_stop("exec", R"({"command":["true"]})") + R"(,"restartPolicy":"Always")";
  node.run(pod_from(R"({"initContainers":[)" + container("s", sidecar) + R"(],"containers":[)" +
                    container("c", kStubborn) + "]}"));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.remove_pod(30);
  REQUIRE(node.eventually([&] { return node.runtime.calls("exec").size() == 1; }));
  node.settle();
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM"});
  node.clock.advance_ms(30'000);
  CHECK(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
}

TEST_CASE("variables are expanded in the command of a probe") {
  Node node;
  const std::string probe =
      R"j(,"env":[{"name":"X","value":"true"}],"readinessProbe":{"exec":{"command":["$(X)"]}})j";
  node.run(pod_from(R"({"containers":[)" + container("c", kServe + probe) + "]}"));
  CHECK(node.eventually([&] { return node.ready(); }));
}

TEST_CASE("every kind of preStop hook runs before SIGTERM") {
  using Clock = std::chrono::steady_clock;
  for (const std::string kind : {"exec", "httpGet", "tcpSocket", "sleep"}) {
    INFO(kind);
    Node node;
    HookListener listener(kind == "httpGet");
    const std::map<std::string, std::string> hooks = {
        {"exec", R"({"command":["true"]})"},
        {"httpGet", R"({"path":"/bye","port":)" + listener.port() + "}"},
        {"tcpSocket", R"({"port":)" + listener.port() + "}"},
        {"sleep", R"({"seconds":1})"},
    };
    node.run(pod_from(R"({"containers":[)" + container("c", kServe + pre_stop(kind, hooks.at(kind))) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    const auto began = Clock::now();
    const std::map<std::string, std::function<bool()>> has_run = {
        {"exec", [&] { return node.runtime.calls("exec").size() == 1; }},
        {"httpGet", [&] { return listener.requests() == std::vector<std::string>{"GET /bye HTTP/1.1"}; }},
        {"tcpSocket", [&] { return listener.was_called(); }},
        {"sleep", [&] { return Clock::now() - began >= std::chrono::seconds(1); }},
    };
    std::vector<bool> ran_before;  // one entry per signal
    node.runtime.before_signal = [&] { ran_before.push_back(has_run.at(kind)()); };
    listener.answer();
    node.remove_pod(30);
    REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
    CHECK(ran_before == std::vector<bool>{true});
    CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM"});
    CHECK(node.cluster.all_events().find("FailedPreStopHook") == std::string::npos);
  }
}

TEST_CASE("the time that a preStop hook takes is part of the grace period") {
  Node node;
  HookListener listener(true);
  const std::string hook = pre_stop("httpGet", R"({"port":)" + listener.port() + "}");
  node.run(pod_from(R"({"containers":[)" + container("c", kStubborn + hook) + "]}"));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.remove_pod(30);
  REQUIRE(node.eventually([&] { return listener.requests().size() == 1; }));
  node.clock.advance_ms(20'000);
  node.settle();
  CHECK(node.runtime.calls("signal").empty());  // the hook waits for its answer
  listener.answer();
  REQUIRE(node.eventually([&] { return !node.runtime.calls("signal").empty(); }));
  node.clock.advance_ms(9'999);
  node.settle();
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM"});
  node.clock.advance_ms(1);
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM", "c SIGKILL"});
}

TEST_CASE("a container gets 2 s after SIGTERM, even if its preStop hook uses up the grace period") {
  for (const std::int64_t late_ms : {0, 5'000}) {  // the pod's worker may run late
    INFO(late_ms);
    Node node;
    HookListener listener(true);
    const std::string hook = pre_stop("httpGet", R"({"port":)" + listener.port() + "}");
    node.run(pod_from(R"({"containers":[)" + container("c", kStubborn + hook) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    node.remove_pod(30);
    REQUIRE(node.eventually([&] { return listener.requests().size() == 1; }));
    node.clock.advance_ms(29'999);
    node.settle();
    CHECK(node.runtime.calls("signal").empty());
    node.clock.advance_ms(1 + late_ms);
    REQUIRE(node.eventually([&] { return !node.runtime.calls("signal").empty(); }));
    node.clock.advance_ms(1'999);
    node.settle();
    CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM"});
    node.clock.advance_ms(1);
    REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
    CHECK(node.runtime.calls("signal") == std::vector<std::string>{"c SIGTERM", "c SIGKILL"});
  }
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

TEST_CASE("every kind of postStart hook must finish before the container is ready") {
  for (const std::string kind : {"httpGet", "tcpSocket", "sleep"}) {
    INFO(kind);
    Node node;
    HookListener listener(kind == "httpGet", "503 Service Unavailable");  // any answer will do
    const std::string where = R"({"port":)" + listener.port() + "}";
    const auto began = std::chrono::steady_clock::now();
    node.run(pod_from(
        R"({"containers":[)" +
        container("c", kServe + post_start(kind, kind == "sleep" ? R"({"seconds":1})" : where)) + "]}"));
    if (kind == "httpGet") {
      REQUIRE(node.eventually([&] { return listener.requests().size() == 1; }));
      node.settle();
      CHECK_FALSE(node.ready());
      listener.answer();
    }
    REQUIRE(node.eventually([&] { return node.ready(); }));
    if (kind == "tcpSocket") CHECK(listener.was_called());
    if (kind == "sleep") CHECK(std::chrono::steady_clock::now() - began >= std::chrono::seconds(1));
    CHECK(node.runtime.calls("signal").empty());
    CHECK(node.cluster.all_events().find("FailedPostStartHook") == std::string::npos);
  }
}

TEST_CASE("a postStart hook that gets no answer stops the container, which is never ready") {
  for (const std::string kind : {"httpGet", "tcpSocket"}) {
    INFO(kind);
    Node node;
    const ReservedPort closed;
    // The container takes its whole grace period to exit, and is never reported as ready meanwhile.
    node.run(pod_from(
        R"({"terminationGracePeriodSeconds":30,"containers":[)" +
        container("c", kStubborn + post_start(kind, R"({"port":)" + std::to_string(closed.number()) + "}")) +
        "]}"));
    REQUIRE(node.eventually([&] { return !node.runtime.calls("signal").empty(); }));
    REQUIRE(node.eventually([&] { return node.status().state.running.has_value(); }));
    CHECK_FALSE(*node.status().started);
    node.clock.advance_ms(30'000);
    REQUIRE(node.eventually([&] { return node.status().restartCount == 1; }));
    CHECK(node.runtime.calls("signal").at(0) == "c SIGTERM");
    CHECK(node.runtime.calls("signal").at(1) == "c SIGKILL");
    CHECK(node.cluster.all_events().find("FailedPostStartHook") != std::string::npos);
    node.settle();
    CHECK_FALSE(node.cluster.was_ready("uid-1"));
  }
}

TEST_CASE("postStart hooks that hang hold up no other pod") {
  Node node;
  HookListener listener(true);
  const std::string hook = post_start("httpGet", R"({"port":)" + listener.port() + "}");
  std::vector<std::shared_ptr<v1::Pod>> hostile;
  for (int i = 0; i < 6; ++i) {  // three times as many pods as workers
    auto pod = pod_from(R"({"containers":[)" + container("c", kServe + hook) + "]}");
    pod->metadata.uid = "hostile-" + std::to_string(i);
    pod->metadata.name = pod->metadata.uid;
    hostile.push_back(pod);
  }
  node.run(hostile[0]);
  for (const auto& pod : hostile) node.manager->set_pod(pod);
  REQUIRE(node.eventually([&] { return node.runtime.calls("start").size() == 12; }));
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  for (const auto& pod : hostile) CHECK_FALSE(node.cluster.was_ready(pod->metadata.uid));
}
