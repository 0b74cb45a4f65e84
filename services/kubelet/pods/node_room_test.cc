// Tests several pods on a node that lacks the capacity for all of them.
#include <catch2/catch.hpp>

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <thread>

#include "libs/common/json/json.h"
#include "services/kubelet/pods/fake_pod_api.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/runtime/fake_runtime.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

struct SmallNode {
  explicit SmallNode(const std::string& pods) {
    root = std::filesystem::temp_directory_path() / ("coxswain-node-room-" + std::to_string(::getpid()));
    std::filesystem::create_directories(root);
    volumes = std::make_unique<VolumeManager>(root.string());
    runtime.add_image("app:1");
    allow(pods);
  }
  ~SmallNode() {
    manager.reset();
    std::filesystem::remove_all(root);
  }
  void allow(const std::string& pods) {
    cluster.change_node([&](v1::Node& node) { node.status.allocatable["pods"] = pods; });
  }
  // Starts a kubelet with the pods that are in the API.
  void boot() {
    manager.reset();
    PodManagerOptions options;
    options.node_name = "test";
    options.host_ip = "127.0.0.1";
    options.workers = 2;
    options.relist_ms = 50;
    options.eviction_ms = 50;
    options.shortages = [this] {
      ++looks;
      return is_short && is_short() ? std::vector<Shortage>{{Shortage::Of::kBytes, 4 << 20, 0}}
                                    : std::vector<Shortage>();
    };
    manager = std::make_unique<PodManager>(runtime, cluster, *volumes, options);
    manager->set_network_ready(true, "");
    for (const auto& pod : pods) manager->set_pod(as_in_the_api(*pod));
    REQUIRE(manager->start().ok());
  }
  std::shared_ptr<v1::Pod> as_in_the_api(const v1::Pod& pod) {
    auto known = std::make_shared<v1::Pod>(pod);
    known->status = cluster.status(pod.metadata.uid);
    return known;
  }
  void make(const std::string& uid, std::int64_t created_ms, const std::string& volumes = "[]",
            int host_port = 0) {
    const auto parsed = json::parse(R"({"spec":{"volumes":)" + volumes +
                                    R"(,"restartPolicy":"Always","hostNetwork":true,"containers":[
      {"name":"c","image":"app:1","command":["sh","-c","trap 'exit 0' TERM; while true; do sleep 1; done"]}]}})");
    REQUIRE(parsed.ok());
    auto pod = std::make_shared<v1::Pod>();
    from_json(*parsed, *pod);
    pod->metadata.uid = pod->metadata.name = uid;
    pod->metadata.namespace_ = "default";
    pod->metadata.creationTimestamp.unix_ms = created_ms;
    if (host_port != 0) {
      pod->spec.hostNetwork = false;
      pod->spec.containers[0].ports.emplace_back().hostPort = host_port;
    }
    pods.push_back(pod);
    if (manager) manager->set_pod(pod);
  }
  void remove(const std::string& uid, std::int64_t grace_s = 0) {
    for (auto& pod : pods) {
      if (pod->metadata.uid != uid) continue;
      pod = std::make_shared<v1::Pod>(*pod);
      pod->metadata.deletionTimestamp = api::Time{1};
      pod->metadata.deletionGracePeriodSeconds = grace_s;
      manager->set_pod(pod);
    }
  }
  bool eventually(const std::function<bool()>& done) {
    for (int i = 0; i < 12'000; ++i) {
      if (done()) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    UNSCOPED_INFO(cluster.all_events());
    return false;
  }
  // `state` is "Running", or the reason for the pod's failure.
  bool becomes(const std::string& uid, const std::string& state) {
    return eventually([&] {
      const v1::PodStatus status = cluster.status(uid);
      return (status.phase == "Failed" ? status.reason : status.phase) == state;
    });
  }

  std::function<bool()> is_short;  // whether the node is short of disk
  std::atomic<int> looks = 0;
  std::filesystem::path root;
  FakeRuntime runtime{system_clock()};
  FakePodApi cluster;
  std::unique_ptr<VolumeManager> volumes;
  std::vector<std::shared_ptr<v1::Pod>> pods;
  std::unique_ptr<PodManager> manager;
};

}  // namespace

TEST_CASE("a pod for which the node has no room is never started, and fails") {
  SmallNode node("1");
  node.boot();
  node.make("first", 1);
  REQUIRE(node.becomes("first", "Running"));
  node.make("second", 2);
  REQUIRE(node.becomes("second", "OutOfpods"));
  const v1::PodStatus status = node.cluster.status("second");
  CHECK(status.message ==
        "Pod was rejected: Node didn't have enough resource: pods, requested: 1, used: 1, capacity: 1");
  CHECK(status.containerStatuses.empty());  // kubectl would show a container's reason instead
  CHECK(node.cluster.all_events().contains("second OutOfpods: Node didn't have enough"));
  CHECK(node.runtime.list()->size() == 2);  // the first pod's sandbox and container

  node.remove("first");
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("first"); }));
  node.make("third", 3);
  CHECK(node.becomes("third", "Running"));
  CHECK(node.becomes("second", "OutOfpods"));
}

TEST_CASE("a pod cannot take the port of a daemon, and is warned when a Service has its port") {
  SmallNode node("9");
  auto service = std::make_shared<v1::Service>();
  service->spec.ports.emplace_back().nodePort = 30080;
  service->spec.ports[0].protocol = "TCP";
  node.cluster.services = {service};
  node.boot();
  node.make("thief", 1, "[]", 6443);
  CHECK(node.becomes("thief", "NodePorts"));
  node.make("late", 2, "[]", 30080);
  CHECK(node.becomes("late", "Running"));
  CHECK(node.cluster.all_events().contains("late HostPortTaken: host port 30080"));
}

TEST_CASE("a pod whose emptyDir outgrows its sizeLimit is evicted, and the disk gets its space back") {
  SmallNode node("9");
  node.boot();
  node.make("greedy", 1, R"([{"name":"cache","emptyDir":{"sizeLimit":"1024Ki"}}])");
  node.make("modest", 2,
            R"([{"name":"cache","emptyDir":{"sizeLimit":"1Gi"}},{"name":"free","emptyDir":{}}])");
  REQUIRE(node.becomes("greedy", "Running"));
  REQUIRE(node.becomes("modest", "Running"));
  const auto write = [&](const std::string& uid, const std::string& volume) {
    std::ofstream(node.volumes->volume_dir(uid, volume) + "/file") << std::string(2 << 20, 'x');
  };
  write("modest", "cache");
  write("modest", "free");
  write("greedy", "cache");
  REQUIRE(node.becomes("greedy", "Evicted"));
  const std::string message = R"(Usage of EmptyDir volume "cache" exceeds the limit "1Mi". )";
  CHECK(node.cluster.status("greedy").message == message);
  CHECK(node.cluster.all_events().contains("greedy Evicted: " + message));
  CHECK(
      node.eventually([&] { return !std::filesystem::exists(node.volumes->volume_dir("greedy", "cache")); }));
  CHECK(node.becomes("modest", "Running"));
  CHECK(std::filesystem::exists(node.volumes->volume_dir("modest", "cache") + "/file"));
}

TEST_CASE("a critical pod cannot outgrow its sizeLimit") {
  SmallNode node("9");
  node.make("greedy", 1, R"([{"name":"cache","emptyDir":{"sizeLimit":"1Mi"}}])");
  node.pods[0]->spec.priority = 2'000'001'000;
  node.boot();
  REQUIRE(node.becomes("greedy", "Running"));
  std::ofstream(node.volumes->volume_dir("greedy", "cache") + "/file") << std::string(2 << 20, 'x');
  CHECK(node.becomes("greedy", "Evicted"));
}

TEST_CASE("a pod that is being deleted cannot outgrow its sizeLimit either") {
  SmallNode node("9");
  node.make("greedy", 1, R"([{"name":"cache","emptyDir":{"sizeLimit":"1Mi"}}])");
  node.pods[0]->spec.containers[0].command = {"sleep", "1000"};  // this command ignores SIGTERM
  node.boot();
  REQUIRE(node.becomes("greedy", "Running"));
  node.remove("greedy", 86'400);
  REQUIRE(node.eventually([&] { return !node.runtime.calls("signal").empty(); }));
  std::ofstream(node.volumes->volume_dir("greedy", "cache") + "/file") << std::string(2 << 20, 'x');
  CHECK(node.eventually([&] { return node.cluster.is_deleted("greedy"); }));
}

// The kubelet never sees these statuses come back from the API, as with a store whose disk is full.
TEST_CASE("a node that is short of disk evicts one pod at a time, and spares small ones") {
  std::atomic<bool> begun = false, lasting = false;
  SmallNode node("9");
  const auto file = [&node](const std::string& uid) { return node.volumes->volume_dir(uid, "v") + "/file"; };
  node.is_short = [&, largest = file("largest")] {
    return lasting || (begun && std::filesystem::exists(largest));
  };
  const std::map<std::string, std::size_t> sizes = {
      {"largest", 4 << 20}, {"large", 2 << 20}, {"small", 1000}};
  for (const auto& [uid, bytes] : sizes) node.make(uid, 1, R"([{"name":"v","emptyDir":{}}])");
  node.pods[2]->spec.priority = -1;
  node.boot();
  for (const auto& [uid, bytes] : sizes) {
    REQUIRE(node.becomes(uid, "Running"));
    std::ofstream(file(uid)) << std::string(bytes, 'x');
  }
  const auto is_evicted = [&](const std::string& uid, std::size_t containers_left) {
    const bool cleared =
        node.eventually([&] { return !std::filesystem::exists(node.volumes->pod_dir(uid)); });
    const int later = node.looks + 5;
    return cleared && node.becomes(uid, "Evicted") && node.eventually([&] { return node.looks >= later; }) &&
           node.runtime.list()->size() == containers_left;
  };
  begun = true;
  CHECK(is_evicted("largest", 4));
  const v1::PodStatus status = node.cluster.status("largest");
  CHECK(status.message ==
        "The node was low on resource: ephemeral-storage. Threshold quantity: 4Mi, available: 0. ");
  CHECK(status.conditions.back().type == "DisruptionTarget");
  CHECK(status.containerStatuses.at(0).state.terminated);
  lasting = true;
  CHECK(is_evicted("large", 2));
  CHECK(node.becomes("small", "Running"));
}

TEST_CASE("after a restart, running pods stay, and other pods are admitted oldest first") {
  SmallNode node("2");
  node.make("runs", 9);
  node.boot();
  REQUIRE(node.becomes("runs", "Running"));
  node.manager.reset();
  node.make("young", 3);
  node.make("old", 1);
  node.make("middle", 2);
  node.boot();
  CHECK(node.becomes("old", "Running"));
  CHECK(node.becomes("young", "OutOfpods"));
  CHECK(node.becomes("middle", "OutOfpods"));
  CHECK(node.becomes("runs", "Running"));
  CHECK(node.runtime.calls("signal").empty());

  SECTION("also when the node has become smaller") {
    node.allow("1");
    node.boot();
    node.make("more", 4);
    CHECK(node.becomes("more", "OutOfpods"));
    CHECK(node.becomes("runs", "Running"));
    CHECK(node.becomes("old", "Running"));
    CHECK(node.runtime.calls("signal").empty());
  }
}
