// Pods that try to harm their node, or to take the resources of other pods.
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <iterator>
#include <memory>
#include <string>
#include <vector>

#include "libs/common/files/mounts.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// Blocks the pod's worker in every container start after the first `good` ones. Declare it after the node,
// whose destructor waits for the workers.
struct HangingStarts {
  explicit HangingStarts(Node& node, int good = 0) {
    node.runtime.before_start = [shared = state, good](const std::string& container) {
      if (container.empty()) return;
      if (++shared->begun > good) shared->open.wait(false);
    };
  }
  ~HangingStarts() { release(); }
  void release() {
    state->open = true;
    state->open.notify_all();
  }
  struct State {
    std::atomic<int> begun{0};
    std::atomic<bool> open{false};
  };
  const std::shared_ptr<State> state = std::make_shared<State>();
};

// The versions of a pod that the API has had.
struct PodVersions {
  void add(Node& node) {
    auto next = std::make_shared<v1::Pod>(*node.pod);
    next->metadata.labels["version"] = std::to_string(all.size());
    all.push_back(next);
    node.run(std::move(next));
  }
  std::ptrdiff_t in_memory() const {
    return std::count_if(all.begin(), all.end(), [](const auto& pod) { return !pod.expired(); });
  }
  std::vector<std::weak_ptr<v1::Pod>> all;
};

std::shared_ptr<v1::Pod> pod_with_containers(int count, const std::string& rest) {
  std::string list;
  for (int i = 0; i < count; ++i) list += (i == 0 ? "" : ",") + container("c" + std::to_string(i), rest);
  return pod_from(R"({"containers":[)" + list + "]}");
}

// Accepts only statuses of at most `room` bytes.
struct FullApi : FakePodApi {
  api::ApiResult<void> write_status(const v1::Pod& pod, const v1::PodStatus& status) override {
    const std::size_t bytes = json::write(to_json(status)).size();
    largest = std::max(largest, bytes);
    if (bytes > room) return api::request_too_large("the object is too large");
    return FakePodApi::write_status(pod, status);
  }
  std::size_t room = 60 << 10;  // the space that an api-server reserves for daemons' updates
  std::size_t largest = 0;
};

}  // namespace

TEST_CASE("hostile pods: a mirror pod is deleted, and nothing of it runs") {
  Node node;
  auto mirror = pod_from(simple());
  mirror->metadata.annotations["kubernetes.io/config.mirror"] = "";
  mirror->status.qosClass = "Burstable";
  SECTION("the kubelet finds it at its start") {
    REQUIRE(node.cluster.write_status(*mirror, mirror->status).ok());
  }
  SECTION("it is created later") { node.boot(); }
  node.run(mirror);
  REQUIRE(node.eventually([&] { return node.cluster.status("uid-1").phase == "Failed" || node.ready(); }));
  REQUIRE(node.cluster.status("uid-1").reason == "MirrorPod");
  CHECK(node.cluster.status("uid-1").qosClass == "Burstable");  // the api-server refuses another class
  // The informer has the pod, and a second copy would double its memory.
  for (const auto& kept : node.manager->pods()) CHECK(kept->spec.containers.empty());
  CHECK_FALSE(node.cluster.is_deleted("uid-1"));  // its controller has time to see that it has failed
  CHECK(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }, 1'000));
  CHECK(node.runtime.id_of("sandbox").empty());
  CHECK(node.runtime.id_of("c").empty());
}

TEST_CASE("hostile pods: a mirror pod that an earlier build has started is removed") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.manager.reset();
  node.pod->metadata.annotations["kubernetes.io/config.mirror"] = "x";
  node.boot();
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }, 1'000));
  CHECK(node.running("c") == 0);
}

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
    return std::find(calls.begin(), calls.end(), "signal c SIGKILL") != calls.end();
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

TEST_CASE("hostile pods: a pod is evicted if it moves a subPath to a very long path during a start") {
  if (::geteuid() != 0) {
    WARN("skipped: only root may mount");
    return;
  }
  Node node;
  HangingStarts starts(node);
  const std::string mounts = R"(,"volumeMounts":[{"name":"v","mountPath":"/etc","subPath":"top"}])";
  node.run(pod_from(R"({"volumes":[{"name":"v","emptyDir":{}}],"containers":[)" +
                    container("c", kServe + mounts) + "]}"));
  REQUIRE(node.eventually([&] { return starts.state->begun == 1; }));
  const std::string point = node.volumes->pod_dir("uid-1") + "/subpaths/c/0";
  node.settle();
  CHECK(is_mount_point(point));
  const std::filesystem::path volume = node.volumes->volume_dir("uid-1", "v");
  for (int level = 0; level < 20; ++level) {
    std::filesystem::create_directory(volume / "next");
    std::filesystem::rename(volume / "top", volume / "next" / std::string(250, ' '));
    std::filesystem::rename(volume / "next", volume / "top");
  }
  CHECK(node.eventually([&] { return !is_mount_point(point); }));
  starts.release();
  CHECK(node.eventually([&] { return node.cluster.status("uid-1").reason == "Evicted"; }));
  node.manager.reset();
  CHECK(node.volumes->tear_down("uid-1").ok());  // std::filesystem cannot remove such long paths
}

TEST_CASE("hostile pods: the subPath mounts of an earlier kubelet are removed") {
  if (::geteuid() != 0) {
    WARN("skipped: only root may mount");
    return;
  }
  Node node;
  const std::string mounts = R"(,"volumeMounts":[{"name":"v","mountPath":"/etc","subPath":"top"}])";
  node.runtime.before_start = [&](const std::string& container) {
    if (container == "c") node.runtime.fail_next("start");
  };
  node.run(pod_from(R"({"volumes":[{"name":"v","emptyDir":{}}],"containers":[)" +
                    container("c", kServe + mounts) + "]}"));
  REQUIRE(node.eventually([&] { return !node.runtime.id_of("c").empty(); }));
  node.manager.reset();
  node.volumes = std::make_unique<VolumeManager>(node.root.string());
  HangingStarts starts(node);
  node.boot();
  node.settle();
  const std::string point = node.volumes->pod_dir("uid-1") + "/subpaths/c/0";
  CHECK(is_mount_point(point));
  CHECK(node.eventually([&] { return !is_mount_point(point); }, 100));
}

TEST_CASE("hostile pods: the files of a waiting pod are not read again after every change") {
  Node node;
  if (GENERATE(true, false)) node.cluster.put_config_map("m", {{"key", "value"}});
  node.cluster.config_map_takes = std::chrono::milliseconds(40);
  node.run(pod_from(
      R"({"volumes":[{"name":"m","configMap":{"name":"m"}}],"containers":[{"name":"c","image":"missing"}]})"));
  for (int i = 0; i < 20; ++i) {
    node.manager->references_changed("default");
    std::this_thread::sleep_for(node.cluster.config_map_takes);
  }
  const int reads = node.cluster.config_map_reads;
  CHECK(reads <= 8);
  node.manager->references_changed("default");
  CHECK(node.eventually([&] { return node.cluster.config_map_reads > reads; }));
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
  const auto waits = [&] { return node.cluster.all_events().find("WaitingForCleanup") != std::string::npos; };
  REQUIRE(node.eventually([&] { return waits() || hangs.state->begun > kGone; }));
  REQUIRE(hangs.state->begun == kGone);
  add("other", "victim");
  CHECK(node.eventually([&] { return hangs.state->begun == kGone + 1; }));
  hangs.release();
  CHECK(node.eventually([&] { return node.cluster.was_ready("next"); }));
}

TEST_CASE("hostile pods: the settings of a sandbox have a limit") {
  Node node;
  node.run(pod_from(R"({"securityContext":{"sysctls":[{"name":"kernel.shm_rmid_forced","value":")" +
                    std::string(500'000, '<') + R"("}]},"containers":[)" + container("c", kServe) + "]}"));
  REQUIRE(node.eventually(
      [&] { return node.ready() || node.cluster.all_events().find("2 MiB together") != std::string::npos; }));
  CHECK(node.runtime.id_of("sandbox").empty());
}

TEST_CASE("hostile pods: the variables and labels of an image count for each of its containers") {
  Node node;
  auto& settings = GENERATE(true, false) ? node.runtime.image_env : node.runtime.image_labels;
  settings.push_back("A=" + std::string(200'000, '<'));
  node.run(pod_from(R"({"containers":[)" + container("a", kServe) + "," + container("b", kServe) + "]}"));
  REQUIRE(node.eventually(
      [&] { return node.ready() || node.cluster.all_events().find("2 MiB together") != std::string::npos; }));
  CHECK(node.runtime.id_of("a").empty() != node.runtime.id_of("b").empty());
}

TEST_CASE("hostile pods: a sandbox that cannot start is tried less and less often") {
  Node node;
  node.runtime.refuses_starts = true;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.clock.now_ms() >= 600'000; }, 2'000));
  CHECK(node.runtime.calls("create").size() <= 8);
  node.runtime.refuses_starts = false;
  CHECK(node.eventually([&] { return node.ready(); }, 2'000));
}

TEST_CASE("hostile pods: a container that exceeds a limit of the runtime is not created") {
  Node node;
  node.runtime.refuses_containers = true;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually(
      [&] { return node.cluster.all_events().find("the container is refused") != std::string::npos; }));
  CHECK(node.runtime.id_of("c").empty());
}

TEST_CASE("hostile pods: a pod without a sandbox does not show the address that another pod may get") {
  Node node;
  auto pod = pod_from(R"({"volumes":[{"name":"v","configMap":{"name":"missing"}}],"containers":[)" +
                      container("c", kServe) + "]}");
  pod->status.phase = "Running";
  pod->status.podIP = "10.244.0.7";
  node.boot();
  node.run(pod);
  REQUIRE(node.eventually([&] { return !node.cluster.status("uid-1").containerStatuses.empty(); }));
  CHECK(node.cluster.status("uid-1").podIP.empty());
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

TEST_CASE("hostile pods: the writer of statuses keeps no old version of a pod") {
  FakePodApi cluster;
  StatusWriter writer(cluster);
  auto first = pod_from(simple());
  const std::weak_ptr<v1::Pod> old = first;
  writer.set(std::move(first), {});
  writer.set(pod_from(simple()), {});
  CHECK(old.expired());
}

TEST_CASE("hostile pods: a stream of new pods does not delay the status of another one") {
  // Each status write adds two more pods. After the fifth write, the pod "victim" changes.
  struct Stream : FakePodApi {
    void set(const std::string& ns, const std::string& uid, const std::string& phase) {
      auto pod = std::make_shared<v1::Pod>();
      pod->metadata.namespace_ = ns;
      pod->metadata.uid = uid;
      v1::PodStatus status;
      status.phase = phase;
      writer->set(pod, status);
    }
    api::ApiResult<void> write_status(const v1::Pod& pod, const v1::PodStatus& status) override {
      if (pod.metadata.uid == "victim") {
        if (status.phase == "Failed") before_victim = writes;
        return {};
      }
      if (++writes == 5) set(victim_namespace, "victim", "Failed");
      for (const char* name : {"a", "b"})
        if (writes < 100) set("stream", name + std::to_string(writes), "Failed");
      return {};
    }
    StatusWriter* writer = nullptr;
    std::string victim_namespace;
    int writes = 0, before_victim = -1;
  };
  Stream cluster;
  cluster.victim_namespace = GENERATE("other", "stream");
  StatusWriter writer(cluster);
  cluster.writer = &writer;
  writer.start();
  cluster.set(cluster.victim_namespace, "victim", "Running");
  REQUIRE(writer.flush("victim", 60'000));
  cluster.set("stream", "first", "Failed");
  writer.stop();  // sends all queued statuses first
  CHECK(cluster.before_victim >= 5);
  CHECK(cluster.before_victim <= (cluster.victim_namespace == "other" ? 5 : 10));
}

TEST_CASE("hostile pods: probes do not keep the version of the pod with which their container began") {
  constexpr int kContainers = 8;
  Node node;
  node.run(pod_with_containers(kContainers,
                               kServe + std::string(R"(,"livenessProbe":{"exec":{"command":["true"]}})")));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  PodVersions versions;
  for (std::size_t i = 0; i < kContainers; ++i) {
    versions.add(node);
    node.runtime.end_container(node.runtime.id_of("c" + std::to_string(i)), 1);
    REQUIRE(
        node.eventually([&] { return node.status(i).restartCount == 1 && node.status(i).state.running; }));
  }
  CHECK(node.eventually([&] { return versions.in_memory() <= 2; }));
}

TEST_CASE("hostile pods: a status is shortened if it would make the Pod object too large") {
  struct Row {
    const char* what;
    std::size_t containers, image_bytes, message_bytes, mounts, room;
    bool lists_containers;
  };
  const Row row = GENERATE(Row{"a long image", 2, 900'000, 1, 0, 60 << 10, true},
                           Row{"more than a request may have", 2, 1'400'000, 1'400'000, 0, 60 << 10, true},
                           Row{"termination messages", 50, 10, 4096, 0, 60 << 10, true},
                           Row{"volume mounts", 2, 10, 1, 500, 60 << 10, true},
                           Row{"many containers", 100, 250, 250, 0, 4 << 10, false});
  INFO(row.what);
  v1::PodStatus status;
  status.phase = "Running";
  status.podIP = "10.244.0.7";
  status.startTime = api::Time{1'700'000'000'000};
  v1::PodCondition& ready = status.conditions.emplace_back();
  ready.type = "Ready";
  ready.status = "False";
  ready.message = std::string(6'400, 'c');
  v1::ContainerStatus one;
  one.image = std::string(row.image_bytes, 'X');
  one.state.waiting = v1::ContainerStateWaiting{"InvalidImageName", std::string(row.message_bytes, 'm')};
  one.lastState.terminated = v1::ContainerStateTerminated();
  one.lastState.terminated->message = std::string(row.message_bytes, 'm');
  one.volumeMounts.resize(row.mounts);
  for (auto& mount : one.volumeMounts) mount.mountPath = std::string(200, 'p');
  status.containerStatuses.assign(row.containers, one);

  FullApi cluster;
  cluster.room = row.room;
  StatusWriter writer(cluster);
  writer.start();
  writer.set(pod_from(simple()), status);
  REQUIRE(writer.flush("uid-1", 60'000));
  writer.stop();
  const v1::PodStatus shown = cluster.status("uid-1");
  REQUIRE(shown.phase == "Running");
  CHECK(shown.startTime.has_value());  // the scheduler counts the pod from now on
  CHECK(shown.podIP == status.podIP);
  CHECK(shown.conditions.at(0).status == "False");
  REQUIRE(shown.containerStatuses.size() == (row.lists_containers ? row.containers : 0));
  if (row.lists_containers) CHECK(shown.containerStatuses[0].state.waiting->reason == "InvalidImageName");
  CHECK(cluster.largest < 3u << 20);
  CHECK(cluster.all_events().find("StatusShortened") != std::string::npos);
}

TEST_CASE("a pod starts although its pull and its start have thrown exceptions") {
  std::atomic<int> pulls{0}, starts{0};
  Node node;
  node.runtime.add_image("remote:1", /*in_registry=*/true);
  node.runtime.before_pull = [&](const std::stop_token&) {
    if (++pulls == 1) throw std::bad_alloc();
  };
  node.runtime.before_start = [&](const std::string& name) {
    if (name == "c" && ++starts == 1) throw std::bad_alloc();
  };
  node.run(pod_from(R"({"containers":[{"name":"c","image":"remote:1","command":["sleep","1000"]}]})"));
  CHECK(node.eventually([&] { return node.ready(); }, 10));
  CHECK(pulls >= 2);
  CHECK(starts == 2);
  CHECK(node.running("c") == 1);
}
