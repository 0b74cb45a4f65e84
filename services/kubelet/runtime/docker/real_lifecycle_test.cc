// Tests the life of pods on a real Docker Engine.
#include <chrono>
#include <csignal>
#include <iostream>
#include <memory>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "services/kubelet/runtime/docker/test_engine.h"

namespace coxswain::kubelet::docker_testing {

TEST_CASE("a pod runs, survives the kubelet, restarts a killed container, and goes away", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  node.cluster.put_config_map("conf", {{"key", "one"}});
  auto pod = pod_from("web", R"({"terminationGracePeriodSeconds":5,
    "volumes":[{"name":"shared","emptyDir":{}},{"name":"conf","configMap":{"name":"conf"}}],
    "initContainers":[{"name":"init","image":"coxswain-test/busybox:1","command":["sh","-c","echo made > /shared/init"],
      "volumeMounts":[{"name":"shared","mountPath":"/shared"}]}],
    "containers":[
     {"name":"a","image":"coxswain-test/busybox:1","command":["sh","-c","trap 'exit 0' TERM; while true; do echo hi | nc -l -p 8080 >/dev/null; done & while true; do sleep 0.1; done"],
      "env":[{"name":"KEY","valueFrom":{"configMapKeyRef":{"name":"conf","key":"key"}}}],
      "readinessProbe":{"tcpSocket":{"port":8080},"periodSeconds":1},
      "volumeMounts":[{"name":"shared","mountPath":"/shared"},{"name":"conf","mountPath":"/conf"},
                      {"name":"conf","mountPath":"/one","subPath":"key"}]},
     {"name":"b","image":"coxswain-test/busybox:1","command":["sh","-c","trap 'exit 0' TERM; while true; do sleep 0.1; done"]}]})");
  const std::string uid = pod->metadata.uid;
  node.boot();
  const auto began = std::chrono::steady_clock::now();
  node.manager->set_pod(pod);
  REQUIRE(node.eventually([&] { return node.ready(uid); }));
  std::cout << "ready after "
            << std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began)
                   .count()
            << " ms\n";
  auto status = node.cluster.status(uid);
  CHECK(status.phase == "Running");
  CHECK(status.podIP.substr(0, 9) == "10.251.7.");
  CHECK(status.initContainerStatuses.at(0).state.terminated->reason == "Completed");
  CHECK(cat(node, uid, "a", "/shared/init") == "made\n");
  CHECK(cat(node, uid, "a", "/conf/key") == "one");
  CHECK(cat(node, uid, "a", "/one") == "one");
  const std::string ip = status.podIP;
  const std::string id_a = status.containerStatuses.at(0).containerID;

  // A changed ConfigMap shows up in the volume.
  node.cluster.put_config_map("conf", {{"key", "two"}});
  node.manager->references_changed("default");
  CHECK(node.eventually([&] { return cat(node, uid, "a", "/conf/key") == "two"; }, 5));

  // A kubelet that restarts adopts the running containers.
  node.manager.reset();
  auto known = std::make_shared<v1::Pod>(*pod);
  known->status = node.cluster.status(uid);
  node.boot({known});
  std::this_thread::sleep_for(std::chrono::seconds(2));
  REQUIRE(node.ready(uid));
  CHECK(node.cluster.status(uid).containerStatuses.at(0).containerID == id_a);
  CHECK(node.cluster.status(uid).containerStatuses.at(0).restartCount == 0);

  // docker kill: the container comes back in the same sandbox, with the same address.
  REQUIRE(node.runtime->kill(id_a.substr(9)).ok());
  REQUIRE(node.eventually(
      [&] { return node.cluster.status(uid).containerStatuses.at(0).restartCount == 1 && node.ready(uid); }));
  status = node.cluster.status(uid);
  CHECK(status.podIP == ip);
  CHECK(status.containerStatuses.at(0).lastState.terminated->exitCode == 137);
  CHECK(status.containerStatuses.at(1).restartCount == 0);

  auto going = std::make_shared<v1::Pod>(*pod);
  going->metadata.deletionTimestamp = api::Time{system_clock().unix_ms()};
  going->metadata.deletionGracePeriodSeconds = 5;
  node.manager->set_pod(going);
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted(uid); }));
  CHECK(node.runtime->list()->empty());
  CHECK(node.volumes->pods_on_disk().empty());
}

TEST_CASE("crash loop, missing image, missing ConfigMap, run to completion", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  Node node(socket);
  node.boot();
  auto crash = pod_from(
      "crash",
      R"({"containers":[{"name":"c","image":"coxswain-test/busybox:1","terminationMessagePath":"/dev/termination-log",
    "command":["sh","-c","echo why > /dev/termination-log; exit 3"]}]})");
  auto never = pod_from(
      "never", R"({"containers":[{"name":"c","image":"coxswain-test/absent:1","imagePullPolicy":"Never"}]})");
  auto waits = pod_from("waits", R"({"volumes":[{"name":"v","configMap":{"name":"late"}}],
    "containers":[{"name":"c","image":"coxswain-test/busybox:1","command":["sleep","1000"],"volumeMounts":[{"name":"v","mountPath":"/v"}]}]})");
  auto once = pod_from(
      "once",
      R"({"restartPolicy":"Never","containers":[{"name":"c","image":"coxswain-test/busybox:1","command":["true"]}]})");
  for (const auto& p : {crash, never, waits, once}) node.manager->set_pod(p);
  const auto waiting = [&](const std::shared_ptr<v1::Pod>& p) -> std::string {
    const auto s = node.cluster.status(p->metadata.uid);
    if (s.containerStatuses.empty() || !s.containerStatuses[0].state.waiting) return "";
    return s.containerStatuses[0].state.waiting->reason;
  };
  CHECK(node.eventually([&] { return waiting(crash) == "CrashLoopBackOff"; }));
  const auto s = node.cluster.status(crash->metadata.uid).containerStatuses.at(0);
  CHECK(s.lastState.terminated->exitCode == 3);
  CHECK(s.lastState.terminated->message == "why\n");
  CHECK(s.restartCount == 1);
  CHECK(node.eventually([&] { return waiting(never) == "ErrImageNeverPull"; }));
  CHECK(node.eventually([&] { return node.cluster.all_events().contains("configmap \"late\" not found"); }));
  node.cluster.put_config_map("late", {{"k", "v"}});
  node.manager->references_changed("default");
  CHECK(node.eventually([&] { return node.ready(waits->metadata.uid); }));
  CHECK(node.eventually([&] { return node.cluster.status(once->metadata.uid).phase == "Succeeded"; }));
  // Pods that are force-deleted from the API are killed and cleaned up.
  for (const auto& p : {crash, never, waits, once}) node.manager->pod_gone(p->metadata.uid);
  CHECK(
      node.eventually([&] { return node.runtime->list()->empty() && node.volumes->pods_on_disk().empty(); }));
}

}  // namespace coxswain::kubelet::docker_testing
