// A node for tests of pod workers, with the fake runtime, one pod and a manual clock. Setting the pod again
// wakes its worker.
#pragma once

#include <catch2/catch.hpp>

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "libs/common/json/json.h"
#include "services/kubelet/pods/fake_pod_api.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/runtime/fake_runtime.h"

namespace coxswain::kubelet {

inline constexpr const char* kServe =
    R"("image":"app:1","command":["sh","-c","trap 'exit 0' TERM; while true; do sleep 1; done"])";
inline constexpr const char* kStubborn = R"("image":"app:1","command":["sleep","1000"])";

inline std::string container(const std::string& name, const std::string& rest) {
  return R"({"name":")" + name + "\"," + rest + "}";
}

inline std::shared_ptr<v1::Pod> pod_from(const std::string& spec) {
  auto parsed =
      json::parse(R"({"metadata":{"name":"web","namespace":"default","uid":"uid-1"},"spec":)" + spec + "}");
  REQUIRE(parsed.ok());
  auto pod = std::make_shared<v1::Pod>();
  from_json(*parsed, *pod);
  if (pod->spec.restartPolicy.empty()) pod->spec.restartPolicy = "Always";
  pod->spec.hostNetwork = true;  // no bridge in a unit test
  return pod;
}

// Calls back into the test just before a container is started or gets a signal.
struct WatchedRuntime : FakeRuntime {
  using FakeRuntime::FakeRuntime;
  Result<void> stop(const std::string& id) override {
    if (before_signal) before_signal();
    return FakeRuntime::stop(id);
  }
  Result<void> kill(const std::string& id) override {
    if (before_signal) before_signal();
    return FakeRuntime::kill(id);
  }
  Result<void> check_container(const ContainerSpec&, const ImageInfo&) const override {
    if (refuses_containers) return make_error(ErrorCode::kInvalidArgument, "the container is refused");
    return {};
  }
  Result<void> start(const std::string& id) override {
    if (before_start) before_start(name(id));
    if (refuses_starts) return make_error(ErrorCode::kInvalidArgument, "the start is refused");
    return FakeRuntime::start(id);
  }
  Result<void> remove(const std::string& id) override {
    if (before_remove) before_remove(name(id));
    return FakeRuntime::remove(id);
  }
  Result<std::vector<ObservedContainer>> list() override {
    std::this_thread::sleep_for(list_takes);
    return FakeRuntime::list();
  }
  Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                    std::stop_token stop) override {
    if (before_pull) before_pull(stop);
    return FakeRuntime::pull(reference, credentials);
  }
  std::string name(const std::string& id) {
    const auto seen = FakeRuntime::inspect(id);
    return seen.ok() ? seen->name : "";
  }
  std::atomic<bool> refuses_containers = false;
  std::atomic<bool> refuses_starts = false;
  std::chrono::milliseconds list_takes{0};
  std::function<void()> before_signal;
  std::function<void(const std::stop_token&)> before_pull;
  std::function<void(const std::string&container)> before_start, before_remove;
};

struct Node {
  Node() {
    static int serial = 0;
    root = std::filesystem::temp_directory_path() /
           ("coxswain-pods-" + std::to_string(::getpid()) + "-" + std::to_string(serial++));
    std::filesystem::create_directories(root);
    volumes = std::make_unique<VolumeManager>(root.string());
    runtime.add_image("app:1");
  }
  ~Node() {
    manager.reset();
    std::filesystem::remove_all(root);
  }
  void boot() {
    PodManagerOptions options;
    options.node_name = "test";
    options.host_ip = "127.0.0.1";
    options.workers = 2;
    options.relist_ms = 50;
    options.clock = &clock;
    options.most_remains_bytes = most_remains_bytes;
    options.prepare = prepare;
    options.limit = limit;
    options.seccomp_dir = (root / "seccomp").string();
    manager = std::make_unique<PodManager>(runtime, cluster, *volumes, options);
    manager->set_network_ready(true, "");
    if (pod) {
      auto known = std::make_shared<v1::Pod>(*pod);
      known->status = cluster.status("uid-1");
      manager->set_pod(known);
    }
    REQUIRE(manager->start().ok());
  }
  void run(std::shared_ptr<v1::Pod> wanted) {
    pod = std::move(wanted);
    if (manager) {
      manager->set_pod(pod);
    } else {
      boot();
    }
  }
  void remove_pod(std::int64_t grace_s) {
    auto going = std::make_shared<v1::Pod>(*pod);
    going->metadata.deletionTimestamp = api::Time{clock.unix_ms()};
    going->metadata.deletionGracePeriodSeconds = grace_s;
    run(going);
  }
  // `step_ms`: how far the clock advances at each check.
  bool eventually(const std::function<bool()>& done, std::int64_t step_ms = 0) {
    for (int i = 0; i < 10'000; ++i) {
      if (done()) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
      if (step_ms > 0) clock.advance_ms(step_ms);
    }
    UNSCOPED_INFO(cluster.all_events() << json::write(to_json(cluster.status("uid-1"))));
    return false;
  }
  // Waits long enough for a relist, so that the workers have time to act.
  void settle() { std::this_thread::sleep_for(std::chrono::milliseconds(150)); }
  bool ready() {
    for (const auto& c : cluster.status("uid-1").conditions) {
      if (c.type == "Ready") return c.status == "True";
    }
    return false;
  }
  v1::ContainerStatus status(std::size_t i = 0) {
    const auto s = cluster.status("uid-1");
    return i < s.containerStatuses.size() ? s.containerStatuses[i] : v1::ContainerStatus();
  }
  std::string waiting() {
    const auto s = status();
    return s.state.waiting ? s.state.waiting->reason : "";
  }
  std::size_t running(const std::string& name) {
    std::size_t n = 0;
    auto all = runtime.list();
    if (!all.ok()) all = runtime.list();  // an injected failure may hit this call
    if (!all.ok()) return 99;
    for (const auto& c : *all) n += c.name == name && !c.sandbox && c.state == RunState::kRunning;
    return n;
  }

  std::filesystem::path root;
  std::function<Result<void>(const ObservedContainer& sandbox)> prepare;
  std::function<void(const ObservedContainer&)> limit;
  std::size_t most_remains_bytes = kMostRemainsBytes;
  SharedManualClock clock;
  WatchedRuntime runtime{clock};
  FakePodApi cluster;
  std::unique_ptr<VolumeManager> volumes;
  std::shared_ptr<v1::Pod> pod;
  std::unique_ptr<PodManager> manager;
};

inline std::string simple() { return R"({"containers":[)" + container("c", kServe) + "]}"; }

inline std::string full() {
  return R"({"initContainers":[)" + container("one", R"("image":"app:1","command":["true"])") + "," +
         container("side", kServe + std::string(R"(,"restartPolicy":"Always")")) + "," +
         container("two", R"("image":"app:1","command":["true"])") + R"(],"containers":[)" +
         container("a", kServe) + "," + container("b", kServe) + "]}";
}

}  // namespace coxswain::kubelet
