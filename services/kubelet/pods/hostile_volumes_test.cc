// Pods that try to harm their node through their volumes.
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/files/mounts.h"
#include "services/kubelet/pods/test_hostile_pods.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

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
