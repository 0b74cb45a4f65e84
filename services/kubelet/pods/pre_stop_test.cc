// Tests the preStop hooks of containers, and the variables in commands that the kubelet runs in them.
#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/hook_listener.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::string pre_stop(const std::string& kind, const std::string& hook) {
  return R"(,"lifecycle":{"preStop":{")" + kind + "\":" + hook + "}}";
}

}  // namespace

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
    CHECK(!node.cluster.all_events().contains("FailedPreStopHook"));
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
