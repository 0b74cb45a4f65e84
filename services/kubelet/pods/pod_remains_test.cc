// Tests the logs, termination messages and containers that pods leave behind.
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("a log request for a container that cannot start returns the reason") {
  const auto why = [](Node& node, const std::string& reason) {
    REQUIRE(node.eventually([&] { return node.waiting() == reason; }));
    return node.manager->log_container("default", "web", "c", false).error().message;
  };
  Node config;
  config.run(pod_from(
      R"({"containers":[)" +
      container("c", kServe + std::string(R"(,"envFrom":[{"configMapRef":{"name":"none"}}])")) + "]}"));
  CHECK(why(config, "CreateContainerConfigError") ==
        "container \"c\" in pod \"web\" is waiting to start: CreateContainerConfigError");
  Node image;
  auto pod = pod_from(simple());
  pod->spec.containers[0].image = "late:1";
  image.run(pod);
  CHECK(why(image, "ErrImagePull") ==
        "container \"c\" in pod \"web\" is waiting to start: image can't be pulled");
  image.clock.advance_ms(5'000);
  CHECK(why(image, "ImagePullBackOff") ==
        "container \"c\" in pod \"web\" is waiting to start: trying and failing to pull image");
}

TEST_CASE("a new kubelet finds only a pod's own logs before it has synced that pod") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const std::string id = node.manager->log_container("default", "web", "c", false).value();
  node.manager.reset();
  for (const char* uid : {"uid-1", "uid-2"}) {
    PodManager fresh(node.runtime, node.cluster, *node.volumes, {});
    auto known = std::make_shared<v1::Pod>(*node.pod);
    known->metadata.uid = uid;
    known->status = node.cluster.status("uid-1");
    fresh.set_pod(known);
    const auto found = fresh.log_container("default", "web", "c", false);
    CAPTURE(uid);
    CHECK(found.ok() == (known->metadata.uid == "uid-1"));
    if (found.ok()) CHECK(*found == id);
    CHECK_FALSE(fresh.log_container("default", "web", "c", true).ok());
  }
}

TEST_CASE("a finished pod loses its containers above the size limit, and keeps its status") {
  Node node;
  node.most_remains_bytes = 0;
  auto pod = pod_from(
      R"({"restartPolicy":"Never","containers":[{"name":"c","image":"app:1","command":["sh","-c","exit 3"]}]})");
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.cluster.status("uid-1").phase == "Failed"; }));
  node.settle();
  CHECK(node.runtime.list()->size() == 2);  // the final status has not come back from the API yet
  auto known = std::make_shared<v1::Pod>(*pod);
  known->status = node.cluster.status("uid-1");
  node.run(known);
  REQUIRE(node.eventually([&] { return node.runtime.list()->empty(); }));
  const auto made = node.runtime.calls("create").size();
  for (int i = 0; i < 2; ++i) {
    node.settle();
    CHECK(node.cluster.status("uid-1").phase == "Failed");
    REQUIRE(node.status().state.terminated);
    CHECK(node.status().state.terminated->exitCode == 3);
    CHECK(node.manager->log_container("default", "web", "c", false).error().message.contains("were removed"));
    node.manager.reset();
    node.boot();
  }
  CHECK(node.runtime.calls("create").size() == made);
}

TEST_CASE("a termination message with invalid UTF-8 does not keep a pod from finishing") {
  const std::string umlauts = [] {
    std::string out = "x";
    for (int i = 0; i < 4000; ++i) out += "ü";
    return out;
  }();
  const std::vector<std::pair<std::string, std::string>> cases{
      {"\xff done", "\xef\xbf\xbd done"}, {umlauts, umlauts.substr(0, 4095)}, {"fine: ü", "fine: ü"}};
  for (const auto& [written, shown] : cases) {
    Node node;
    node.run(pod_from(R"({"restartPolicy":"Never","containers":[)" + container("c", kServe) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    const std::string id = node.runtime.id_of("c");
    std::ofstream(node.runtime.inspect(id)->termination_message_path, std::ios::binary) << written;
    node.runtime.end_container(id, 0);
    REQUIRE(node.eventually([&] { return node.cluster.status("uid-1").phase == "Succeeded"; }));
    CHECK(node.status().state.terminated->message == shown);
  }
}
