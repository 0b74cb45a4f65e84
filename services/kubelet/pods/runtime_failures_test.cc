// Tests pod workers with a runtime that is slow, or whose calls fail.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/json/json.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("pods that block their workers do not starve other pods") {
  std::mutex mutex;
  std::condition_variable changed;
  bool open = false;
  int held = 0;
  Node node;
  node.runtime.before_start = [&](const std::string& name) {  // a runtime that cannot start some containers
    if (name != "stuck") return;
    std::unique_lock lock(mutex);
    ++held;
    changed.wait(lock, [&] { return open; });
  };
  for (int i = 0; i < 5; ++i) {
    auto pod = pod_from(R"({"containers":[)" + container("stuck", kServe) + "]}");
    pod->metadata.uid = "hostile-" + std::to_string(i);
    node.run(pod);
  }
  REQUIRE(node.eventually([&] {
    const std::lock_guard lock(mutex);
    return held == 5;
  }));
  node.run(pod_from(simple()));
  CHECK(node.eventually([&] { return node.ready(); }));
  const std::lock_guard lock(mutex);
  open = true;
  changed.notify_all();
}

// The list includes the labels of all images, so the kubelet cannot control its size.
TEST_CASE("a runtime that takes long to list its containers is asked less often") {
  Node node;
  node.runtime.list_takes = std::chrono::milliseconds(20);
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const auto lists = [&] {
    const std::vector<std::string> calls = node.runtime.calls();
    return std::count(calls.begin(), calls.end(), "list");
  };
  const auto before = lists();
  const auto began = std::chrono::steady_clock::now();
  std::this_thread::sleep_for(std::chrono::milliseconds(700));  // a relist is due every 50 ms
  const auto more = lists() - before;
  const auto seconds = (std::chrono::steady_clock::now() - began) / std::chrono::seconds(1);
  CHECK(more <= 2 + seconds);
}

TEST_CASE("a pod starts and is removed even if any one runtime call fails") {
  for (std::size_t n = 1; n < 30; ++n) {
    INFO("call " << n);
    Node node;
    node.runtime.fail_call(n);
    node.run(pod_from(full()));
    REQUIRE(node.eventually([&] { return node.ready(); }, 200));
    for (const char* name : {"side", "a", "b"}) CHECK(node.running(name) == 1);
    CHECK(node.status(0).restartCount == 0);
    node.runtime.fail_call(n % 8);
    node.remove_pod(5);
    REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }, 200));
    CHECK(node.eventually(
        [&] {
          const auto all = node.runtime.list();
          return all.ok() && all->empty();
        },
        200));
  }
}

// A failed removal can exhaust the runtime's file descriptors.
TEST_CASE("a container that the runtime does not remove is tried again after a growing pause") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  std::mutex mutex;
  std::vector<std::int64_t> tries;  // the times of the attempts
  node.runtime.before_remove = [&](const std::string& name) {
    if (name != "c") return;
    const std::lock_guard lock(mutex);
    tries.push_back(node.clock.now_ms());
    node.runtime.fail_next("remove");
  };
  node.remove_pod(0);
  const std::vector<std::int64_t> pauses_s{0, 1, 2, 4, 8, 16, 32, 60, 60};  // most errors do not last
  const auto tried = [&] {
    const std::lock_guard lock(mutex);
    return tries.size() > pauses_s.size();
  };
  REQUIRE(node.eventually(tried, 100));
  const std::lock_guard lock(mutex);
  for (std::size_t i = 0; i < pauses_s.size(); ++i) {
    INFO(i);
    CHECK(tries[i + 1] - tries[i] >= pauses_s[i] * 1000);
  }
  CHECK(tries[pauses_s.size()] - tries[pauses_s.size() - 1] < 120'000);  // the pause has a maximum
  CHECK_FALSE(node.cluster.is_deleted("uid-1"));
}

TEST_CASE("dead containers are restarted only after the runtime is back") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const std::string id = node.status().containerID;
  node.runtime.set_reachable(false);
  REQUIRE(node.eventually([&] { return !node.manager->runtime_ok(); }));
  node.runtime.set_reachable(true);
  REQUIRE(node.eventually([&] { return node.manager->runtime_ok(); }));
  node.settle();
  CHECK(node.status().containerID == id);
  node.runtime.set_reachable(false);
  node.runtime.end_container(node.runtime.id_of("c"), 137);  // the runtime's restart has killed the container
  REQUIRE(node.eventually([&] { return !node.manager->runtime_ok(); }));
  node.runtime.set_reachable(true);
  CHECK(node.eventually([&] { return node.status().restartCount == 1 && node.ready(); }));
  CHECK(node.running("c") == 1);
}

namespace {

// Like a runtime that is starting, it sends no events, and its lists can fail or be late.
struct SilentRuntime : FakeRuntime {
  using FakeRuntime::FakeRuntime;
  Result<void> watch(const std::function<void(const RuntimeEvent&)>&, std::stop_token stop) override {
    return FakeRuntime::watch([](const RuntimeEvent&) {}, stop);
  }
  Result<std::vector<ObservedContainer>> list() override {
    std::this_thread::sleep_for(std::chrono::milliseconds(next_delay_ms.exchange(0)));
    if (lists_left-- <= 0) return make_error(ErrorCode::kInternal, "the runtime is starting");
    return FakeRuntime::list();
  }
  std::atomic<int> lists_left = 1, next_delay_ms = 0;
};

}  // namespace

TEST_CASE("the kubelet recovers from events that it has missed while the runtime started") {
  SharedManualClock clock;
  SilentRuntime runtime(clock);
  runtime.add_image("app:1");
  Node node;
  PodManagerOptions options;
  options.relist_ms = 10;
  options.clock = &clock;
  node.manager = std::make_unique<PodManager>(runtime, node.cluster, *node.volumes, options);
  node.run(pod_from(simple()));
  REQUIRE(node.manager->start().ok());
  REQUIRE(node.eventually([&] { return node.ready() && runtime.lists_left < 0; }));
  SECTION("one list is enough to replace a dead pod") {
    node.settle();
    const std::string sandbox = runtime.id_of("sandbox");
    runtime.end_container(runtime.id_of("c"), 137);
    runtime.end_container(sandbox, 137);
    runtime.lists_left = 1;
    CHECK(node.eventually([&] { return node.status().restartCount == 1 && node.ready(); }));
    CHECK(runtime.id_of("sandbox") != sandbox);
  }
  SECTION("one late list does not postpone the next") {
    const auto began = std::chrono::steady_clock::now();
    runtime.next_delay_ms = 400;  // the pause for lists that always take this long is 20 s
    runtime.lists_left = 3;
    REQUIRE(node.eventually([&] { return runtime.lists_left <= 0; }));
    CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(20));
  }
}
