// Pods that try to make their statuses wrong, late or expensive.
#include <algorithm>
#include <memory>
#include <string>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// Accepts only statuses of at most `room` bytes.
struct FullApi : FakePodApi {
  api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus& status) override {
    const std::size_t bytes = json::write(to_json(status)).size();
    largest = std::max(largest, bytes);
    if (bytes > room) return api::request_too_large("the object is too large");
    return FakePodApi::write_status(pod, status);
  }
  std::size_t room = 60 << 10;  // the space that an api-server reserves for daemons' updates
  std::size_t largest = 0;
};

}  // namespace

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

// The fake runtime gives the same address to the first sandbox of each pod.
TEST_CASE("hostile pods: no container starts at an address that the API still shows for another pod") {
  const auto [loss, release] = GENERATE(table<std::string, std::string>({{"finished", "written"},
                                                                         {"sandbox died", "written"},
                                                                         {"rebooted", "deleted"},
                                                                         {"finished", "overdue"}}));
  INFO(loss << ", " << release);
  Node node;
  auto old = pod_from(simple()), next = pod_from(R"({"containers":[)" + container("next", kServe) + "]}");
  old->spec.hostNetwork = next->spec.hostNetwork = false;
  old->spec.restartPolicy = "OnFailure";
  next->metadata.uid = "uid-2";
  node.run(old);
  REQUIRE(node.eventually([&] { return node.ready(); }));

  node.cluster.takes_statuses = false;
  const std::string sandbox = node.runtime.id_of("sandbox");
  if (loss == "rebooted") node.manager.reset();
  node.runtime.end_container(loss == "finished" ? node.runtime.id_of("c") : sandbox, 0);
  if (loss == "rebooted") node.boot();  // only in this case does the watch show the old address
  REQUIRE(node.eventually([&] {
    const auto seen = node.runtime.inspect(sandbox);
    return !seen.ok() || seen->ip.empty();
  }));
  node.manager->set_pod(next);
  const auto waits = [&] { return node.cluster.all_events().contains("WaitingForAddress"); };
  REQUIRE(node.eventually([&] { return waits() || node.running("next") > 0; }));
  node.settle();
  REQUIRE(node.running("next") == 0);

  if (release == "written") node.cluster.takes_statuses = true;
  if (release == "deleted") node.manager->pod_gone("uid-1");
  if (release == "overdue") node.clock.advance_ms(120'000);
  CHECK(node.eventually([&] { return node.running("next") == 1; }));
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
    api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus& status) override {
      if (pod.metadata.uid == "victim") {
        if (status.phase == "Failed") before_victim = writes;
        return std::size_t{0};
      }
      if (++writes == 5) set(victim_namespace, "victim", "Failed");
      for (const char* name : {"a", "b"})
        if (writes < 100) set("stream", name + std::to_string(writes), "Failed");
      return std::size_t{0};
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
  CHECK(cluster.all_events().contains("StatusShortened"));
}
