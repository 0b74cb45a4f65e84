// Tests the postStart hooks of containers.
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/test_reserved_port.h"
#include "libs/common/json/json.h"
#include "services/kubelet/pods/hook_listener.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::string post_start(const std::string& kind, const std::string& hook) {
  return R"(,"lifecycle":{"postStart":{")" + kind + "\":" + hook + "}}";
}

}  // namespace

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
    CHECK(!node.cluster.all_events().contains("FailedPostStartHook"));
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
    CHECK(node.cluster.all_events().contains("FailedPostStartHook"));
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
