// Tests the files that the kubelet writes into volumes, and the memory that they take.
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/volumes/test_disk.h"
#include "services/kubelet/volumes/volume_files.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet::volume_testing {

namespace {

// A projected volume that shows one annotation of the pod in many files.
v1::Pod pod_with_files(const std::string& uid, std::size_t files, std::size_t bytes) {
  v1::Volume volume;
  volume.name = "data";
  volume.projected = v1::ProjectedVolumeSource{};
  auto& source = volume.projected->sources.emplace_back();
  source.downwardAPI = v1::DownwardAPIProjection{};
  for (std::size_t i = 0; i < files; ++i) {
    auto& item = source.downwardAPI->items.emplace_back();
    item.path = "f" + std::to_string(i);
    item.fieldRef = v1::ObjectFieldSelector{};
    item.fieldRef->fieldPath = "metadata.annotations['a']";
  }
  v1::Pod pod = pod_with(volume);
  pod.metadata.uid = uid;
  pod.metadata.annotations["a"] = std::string(bytes, 'x');
  return pod;
}

}  // namespace

TEST_CASE("volumes: the files of a pod cannot fill the memory, however small or deep they are") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Pod pod = pod_with_files("uid-1", 100, 200'000);
  SECTION("large") {}
  SECTION("small") { pod = pod_with_files("uid-1", 4'097, 1); }
  std::string reason = "take more than 16 MiB";
  const auto deepen = [&](int files, int folders) {
    pod = pod_with_files("uid-1", files, 1);
    for (auto& item : pod.spec.volumes[0].projected->sources[0].downwardAPI->items)
      for (int i = 0; i < folders; ++i) item.path += "/a";
  };
  SECTION("deep") { deepen(200, 32); }
  SECTION("too deep") {
    deepen(1, 33);
    reason = "more than 32 folders";
  }
  const auto made = volumes.prepare(pod, {}, {});
  REQUIRE_FALSE(made.ok());
  CHECK_THAT(made.error().message, Catch::Contains(reason));
  CHECK_FALSE(fs::exists(volumes.volume_dir("uid-1", "data")));
}

TEST_CASE("volumes: the downward API shows the resources of init containers, too") {
  v1::Volume volume;
  volume.name = "data";
  auto& item = volume.downwardAPI.emplace().items.emplace_back();
  item.path = "memory";
  item.resourceFieldRef.emplace().containerName = "init";
  item.resourceFieldRef->resource = "limits.memory";
  v1::Pod pod = pod_with(volume);
  pod.spec.initContainers.emplace_back().name = "init";
  pod.spec.initContainers[0].resources.limits = {{"memory", "1Mi"}};
  std::size_t left = kMostFileBytes;
  const auto files = volume_files(pod, volume, {}, {}, left);
  REQUIRE(files.ok());
  CHECK(files->size() == 1);
}

TEST_CASE("volumes: a pod with many files waits until the node has memory for them") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root(), 5 << 20);
  const v1::Pod first = pod_with_files("uid-1", 15, 200'000), second = pod_with_files("uid-2", 15, 200'000);
  REQUIRE(volumes.prepare(first, {}, {}).ok());
  REQUIRE(volumes.prepare(first, {}, {}).ok());  // the same pod is counted only once
  const auto made = volumes.prepare(second, {}, {});
  REQUIRE_FALSE(made.ok());
  CHECK(made.error().message.contains("more than 5 MiB of this node's memory"));
  CHECK_FALSE(fs::exists(volumes.volume_dir("uid-2", "data")));
  CHECK(volumes.prepare(pod_with_files("uid-3", 1, 200'000), {}, {}).ok());  // a small pod never waits
  SECTION("the other pod is over") {
    REQUIRE(volumes.mounts(first, container("data", "f0"), {}).ok());
    REQUIRE(volumes.remove_volumes(first).ok());
    CHECK(mounts_below(volumes.pod_dir("uid-1")).value().empty());
  }
  SECTION("the other pod is deleted") { REQUIRE(volumes.tear_down("uid-1").ok()); }
  CHECK(volumes.prepare(second, {}, {}).ok());
}

TEST_CASE("volumes: a pod that keeps its old files open stops getting updates") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  std::vector<std::ifstream> open;
  const auto update = [&](int round) {
    if (!volumes.prepare(pod_with_files("uid-1", 50, 200'000 + round), {}, {}).ok()) return false;
    for (int i = 0; i < 50; ++i)
      open.emplace_back(volumes.volume_dir("uid-1", "data") + "/f" + std::to_string(i));
    return true;
  };
  for (int round = 0; round < 4; ++round) REQUIRE(update(round));
  CHECK_FALSE(update(4));
  open.clear();
  CHECK(update(4));
}

TEST_CASE("volumes: a volume that the pod fills cannot replace the devices of the runtime") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Volume empty;
  empty.name = "data";
  const auto accepts = [&](const v1::Volume& volume, const char* path) {
    v1::Container c = container("data", "");
    c.volumeMounts[0].mountPath = path;
    return volumes.mounts(pod_with(volume), c, {}).ok();
  };
  for (const char* path :
       {"/dev", "dev", "//dev/.", "/a/../dev/null", "/dev/pts", "/dev/pts/0", "/dev/console"}) {
    INFO(path);
    CHECK_FALSE(accepts(empty, path));
    CHECK(accepts(host_path("/dev"), path));
  }
  for (const char* path : {"/dev/shm", "/devices", "/dev/nulls"}) CHECK(accepts(empty, path));
}

TEST_CASE("volumes: a file does not keep its whole ConfigMap in memory") {
  const auto map = std::make_shared<v1::ConfigMap>();
  map->data["key"] = "x";
  ObjectSource objects;
  objects.config_map = [&](const auto&...) { return map; };
  v1::Volume volume;
  volume.configMap.emplace().name = "large";
  if (GENERATE(false, true)) {
    v1::KeyToPath& item = volume.configMap->items.emplace_back();
    item.key = item.path = "key";
  }
  std::size_t left = kMostFileBytes;
  const VolumeFiles files = volume_files(pod_with(volume), volume, {}, objects, left).value();
  CHECK(files.size() == 1);
  CHECK(map.use_count() == 1);
}

TEST_CASE("volumes: nested mount points and the token outlive a deleted ConfigMap") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Pod pod;
  from_json(json::parse(R"({"metadata":{"uid":"u"},"spec":{"securityContext":{"runAsUser":1000},
    "volumes":[{"name":"a","configMap":{"name":"m","items":[{"key":"k","path":"./x//y"}]}},
      {"name":"b","projected":{"sources":[{"serviceAccountToken":{"path":"token"}}]}}],
    "containers":[{"name":"c","volumeMounts":[{"name":"b","mountPath":"/app/tls"},
      {"name":"b","mountPath":"/app-2"},{"name":"a","mountPath":"/app/"}]}]}})")
                .value(),
            pod);
  auto map = std::make_shared<v1::ConfigMap>();
  map->data["k"] = "v";
  int tokens = 0;
  ObjectSource objects;
  objects.config_map = [&](const auto&...) { return map; };
  objects.token = [&](const auto&...) { return std::to_string(++tokens); };
  REQUIRE(volumes.prepare(pod, {}, objects).ok());
  REQUIRE(volumes.mounts(pod, pod.spec.containers[0], {}).ok());
  REQUIRE(volumes.prepare(pod, {}, objects).ok());
  map = nullptr;
  CHECK_FALSE(volumes.prepare(pod, {}, objects).ok());
  CHECK(fs::is_directory(volumes.volume_dir("u", "a") + "/tls"));
  CHECK(read_file(volumes.volume_dir("u", "a") + "/x/y").value_or("") == "v");
  const std::string token = volumes.volume_dir("u", "b") + "/..data/token";
  CHECK(read_file(token).value_or("") == "3");
  struct stat seen {};
  CHECK((::stat(token.c_str(), &seen) == 0 && seen.st_uid == 1000 && mode_of(token) == 0600));
}

}  // namespace coxswain::kubelet::volume_testing
