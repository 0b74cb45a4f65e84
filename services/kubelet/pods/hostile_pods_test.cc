// Pods that try to harm their node, or to take the resources of other pods.
#include <atomic>
#include <string>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/test_hostile_pods.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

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

TEST_CASE("hostile pods: the settings of a sandbox have a limit") {
  Node node;
  node.run(pod_from(R"({"securityContext":{"sysctls":[{"name":"kernel.shm_rmid_forced","value":")" +
                    std::string(500'000, '<') + R"("}]},"containers":[)" + container("c", kServe) + "]}"));
  REQUIRE(
      node.eventually([&] { return node.ready() || node.cluster.all_events().contains("2 MiB together"); }));
  CHECK(node.runtime.id_of("sandbox").empty());
}

TEST_CASE("hostile pods: the variables and labels of an image count for each of its containers") {
  Node node;
  auto& settings = GENERATE(true, false) ? node.runtime.image_env : node.runtime.image_labels;
  settings.push_back("A=" + std::string(200'000, '<'));
  node.run(pod_from(R"({"containers":[)" + container("a", kServe) + "," + container("b", kServe) + "]}"));
  REQUIRE(
      node.eventually([&] { return node.ready() || node.cluster.all_events().contains("2 MiB together"); }));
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
  REQUIRE(node.eventually([&] { return node.cluster.all_events().contains("the container is refused"); }));
  CHECK(node.runtime.id_of("c").empty());
}

TEST_CASE("hostile pods: changes of a ConfigMap do not shorten the pauses after a costly configuration") {
  Node node;
  node.runtime.refuses_containers = true;
  node.runtime.check_takes = std::chrono::milliseconds(40);  // each check earns a pause of at least 2 s
  node.run(pod_with_containers(8, kServe));
  REQUIRE(node.eventually([&] { return node.runtime.checks == 8; }));
  node.clock.advance_ms(3'000);
  node.manager->references_changed("default");
  node.settle();
  CHECK(node.runtime.checks <= 9);
  CHECK(node.eventually([&] { return node.runtime.checks >= 16; }, 2'000));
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
