#include "services/kubelet/pods/status_writer.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <string>

#include "services/kubelet/pods/fake_pod_api.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::shared_ptr<const v1::Pod> pod_with_uid(const std::string& uid) {
  auto pod = std::make_shared<v1::Pod>();
  pod->metadata.uid = uid;
  return pod;
}

v1::PodStatus status_with(const std::string& message) {
  v1::PodStatus out;
  out.message = message;
  return out;
}

// An API in which the pod "0" gets a new status during each write of its status.
class RestlessPod : public FakePodApi {
 public:
  api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus&) override {
    order += pod.metadata.uid;
    if (pod.metadata.uid == failing) {
      failing.clear();
      api::Status busy;
      busy.code = 503;
      return busy;
    }
    if (pod.metadata.uid == "0" && order.size() < 1'000)
      writer->set(pod_with_uid("0"), status_with(std::to_string(order.size())));
    return std::size_t{0};
  }
  StatusWriter* writer = nullptr;
  std::string failing;  // the pod whose next status write fails
  std::string order;    // the order of the writes; only the writer's thread changes it
};

}  // namespace

TEST_CASE("status writer: a pod whose status always changes does not delay the statuses of others") {
  RestlessPod cluster;
  StatusWriter writer(cluster);
  cluster.writer = &writer;
  for (const char* uid : {"0", "1", "2"}) writer.set(pod_with_uid(uid), status_with("first"));
  writer.start();
  for (const char* uid : {"0", "1", "2"}) CHECK(writer.flush(uid, 30'000));
  writer.stop();
  CHECK(cluster.order.substr(0, 4) == "0120");
}

TEST_CASE("status writer: a failed status write is retried") {
  RestlessPod cluster;
  cluster.failing = "1";
  StatusWriter writer(cluster);
  cluster.writer = &writer;
  for (const char* uid : {"0", "1"}) writer.set(pod_with_uid(uid), status_with("first"));
  writer.start();
  CHECK(writer.flush("1", 30'000));
  writer.stop();
  CHECK(cluster.order.find('1', 2) < 100);
}

TEST_CASE("status writer: the phase and the address arrive even if the status of a container is refused") {
  struct Strict : FakePodApi {
    api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus& status) override {
      if (!status.containerStatuses.empty()) return api::Status(code, "", "wrong container");
      return FakePodApi::write_status(pod, status);
    }
    int code = 0;
  } cluster;
  cluster.code = GENERATE(400, 422);
  v1::PodStatus status;
  status.phase = "Running";
  status.podIP = "10.0.0.2";
  status.containerStatuses.emplace_back();
  StatusWriter writer(cluster);
  writer.set(pod_with_uid("0"), status);
  writer.start();
  CHECK(writer.flush("0", 30'000));
  writer.stop();
  CHECK(cluster.statuses["0"].phase == "Running");
  CHECK(cluster.statuses["0"].podIP == "10.0.0.2");
}

TEST_CASE("status writer: a large pod whose status keeps changing waits, unless the change is urgent") {
  struct Counting : FakePodApi {
    api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus&) override {
      if (pod.metadata.uid == "0") ++writes;
      return stored_bytes;
    }
    std::size_t stored_bytes = 0;
    std::atomic<int> writes = 0;
  } cluster;
  using Change = void (*)(v1::PodStatus&);
  const auto [name, bytes, change, waits] = GENERATE(table<const char*, int, Change, bool>({
      {"a small pod", 1'000, [](v1::PodStatus& s) { s.message = "new"; }, false},
      {"a large pod", 1'000'000, [](v1::PodStatus& s) { s.message = "new"; }, true},
      {"a new phase", 1'000'000, [](v1::PodStatus& s) { s.phase = "Failed"; }, false},
      {"a new address", 1'000'000, [](v1::PodStatus& s) { s.podIP = "10.0.0.3"; }, false},
      {"not ready", 1'000'000, [](v1::PodStatus& s) { s.conditions[0].status = "False"; }, false},
  }));
  INFO(name);
  const auto pod = pod_with_uid("0");
  cluster.stored_bytes = bytes;
  v1::PodStatus status;
  status.conditions.emplace_back().type = "Ready";
  status.conditions[0].status = "True";
  StatusWriter writer(cluster);
  writer.start();
  for (int i = 0; i < 25; ++i) {
    status.message = std::to_string(i);
    writer.set(pod, status);
    REQUIRE(writer.flush("0", 10'000));
  }
  change(status);
  writer.set(pod, status);
  // Pods are written in turn, so the first pod has had its turn after these writes.
  for (const char* message : {"a", "b"}) {
    writer.set(pod_with_uid("1"), status_with(message));
    REQUIRE(writer.flush("1", 10'000));
  }
  CHECK(cluster.writes == (waits ? 25 : 26));
  writer.stop();
  CHECK(cluster.writes == 26);
}

TEST_CASE("status writer: a namespace whose writes are slow does not slow down the writes of others") {
  struct SlowNamespace : FakePodApi {
    api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus&) override {
      order += pod.metadata.namespace_;
      if (pod.metadata.namespace_ == "a") std::this_thread::sleep_for(std::chrono::milliseconds(500));
      return std::size_t{0};
    }
    std::string order;
  } cluster;
  StatusWriter writer(cluster);
  for (const std::string uid : {"a1", "a2", "b1", "b2", "b3"}) {
    auto pod = std::make_shared<v1::Pod>(*pod_with_uid(uid));
    pod->metadata.namespace_ = uid.substr(0, 1);
    writer.set(pod, status_with("first"));
  }
  writer.start();
  writer.stop();
  CHECK(cluster.order == "abbba");
}
