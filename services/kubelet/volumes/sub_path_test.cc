// Tests subPath mounts, and what a container can do to the kubelet while it works in the same folder.
#include <sys/inotify.h>
#include <sys/mount.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/files/descriptor.h"
#include "libs/common/files/mounts.h"
#include "services/kubelet/volumes/sub_path.h"
#include "services/kubelet/volumes/test_disk.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet::volume_testing {

// A disk is mounted below a host folder, of which the pod mounts a subPath.
TEST_CASE("volumes: the disks of the host stay mounted when a container starts again and when its pod ends") {
  NEEDS_MOUNTS();
  const std::string propagation = GENERATE("", "None", "HostToContainer", "Bidirectional");
  CAPTURE(propagation);
  const Disk disk;
  const std::string host = disk.host(), late = host + "/part/late";
  fs::create_directories(host + "/part/disk");
  fs::create_directories(late);
  REQUIRE(::mount("tmpfs", (host + "/part/disk").c_str(), "tmpfs", 0, "size=1m") == 0);
  std::ofstream(host + "/part/disk/file") << "data";
  VolumeManager volumes(disk.root());
  const v1::Pod pod = pod_with(host_path(host));
  v1::Container app = container("data", "part");
  if (!propagation.empty()) app.volumeMounts[0].mountPropagation = propagation;
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  std::string seen;
  for (int start = 0; start < 2; ++start) {
    const auto mounts = volumes.mounts(pod, app, {});
    REQUIRE(mounts.ok());
    seen = mounts->front().source;
    CHECK(fs::exists(seen + "/disk/file"));
    CHECK(fs::exists(host + "/part/disk/file"));
  }
  REQUIRE(::mount("tmpfs", late.c_str(), "tmpfs", 0, "size=1m") == 0);
  CHECK(is_mount_point(seen + "/late") ==
        (propagation == "HostToContainer" || propagation == "Bidirectional"));
  fs::create_directories(host + "/part/disk/inner");
  REQUIRE(::mount("tmpfs", (seen + "/disk/inner").c_str(), "tmpfs", 0, "size=1m") == 0);
  CHECK(is_mount_point(host + "/part/disk/inner") == (propagation == "Bidirectional"));
  CHECK(volumes.tear_down("uid-1").ok());
  CHECK_FALSE(fs::exists(volumes.pod_dir("uid-1")));
  CHECK(is_mount_point(late));
  CHECK(fs::exists(host + "/part/disk/file"));
}

// A later change by path could follow a link that a container has just put there, to any file of the host.
TEST_CASE("volumes: a new subPath folder is created with its final mode") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  const v1::Pod pod = pod_with(empty_dir());
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  const Descriptor events(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  const std::string volume = volumes.pod_dir("uid-1") + "/volumes/data";
  REQUIRE(::inotify_add_watch(events.get(), volume.c_str(), IN_CREATE | IN_ATTRIB) >= 0);
  REQUIRE(volumes.mounts(pod, container("data", "x"), {}).ok());
  alignas(inotify_event) char buffer[4096];
  const ssize_t size = ::read(events.get(), buffer, sizeof buffer);
  std::vector<std::uint32_t> seen;
  for (ssize_t at = 0; at < size;) {
    const auto* event = reinterpret_cast<const inotify_event*>(buffer + at);
    seen.push_back(event->mask & (IN_CREATE | IN_ATTRIB));
    at += static_cast<ssize_t>(sizeof(inotify_event) + event->len);
  }
  CHECK(seen == std::vector<std::uint32_t>{IN_CREATE});
  CHECK(mode_of(volume + "/x") == 0777);
}

TEST_CASE("volumes: a subPath that keeps changing cannot fill a volume that counts for no pod") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Volume volume;
  volume.name = "data";
  volume.projected.emplace();
  const bool counts_for_pod = GENERATE(false, true);
  const v1::Pod pod = pod_with(counts_for_pod ? empty_dir() : volume);
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  int made = 0;
  for (int i = 0; i < 600; ++i) made += volumes.mounts(pod, container("data", std::to_string(i)), {}).ok();
  CHECK(made == (counts_for_pod ? 600 : 512));
  CHECK(fs::exists(volumes.volume_dir("uid-1", "data") + "/599") == counts_for_pod);
  CHECK(volumes.mounts(pod, container("data", "0"), {}).ok());
  CHECK(volumes.tear_down("uid-1").ok());
}

TEST_CASE("volumes: subPath folders are open to every user, links may not lead out") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  const v1::Pod pod = pod_with(empty_dir());
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  const std::string volume = volumes.pod_dir("uid-1") + "/volumes/data";
  REQUIRE(volumes.mounts(pod, container("data", "a/b"), {}).ok());
  CHECK(mode_of(volume + "/a") == 0777);
  CHECK(mode_of(volume + "/a/b") == 0777);
  std::ofstream(volume + "/a/file") << "x";
  for (const char* part : {"a/file", "a", "a/file"}) {  // one mount point alternates between file and folder
    CAPTURE(part);
    const auto mounts = volumes.mounts(pod, container("data", part), {});
    REQUIRE(mounts.ok());
    CHECK(fs::is_directory(mounts->front().source) == (std::string(part) == "a"));
  }
  const std::string deep = "1/2/3/4/5/6/7/8/9/10/11/12/13/14/15/16";
  CHECK_FALSE(volumes.mounts(pod, container("data", deep + "/17"), {}).ok());
  CHECK_FALSE(fs::exists(volume + "/1"));
  CHECK(volumes.mounts(pod, container("data", deep), {}).ok());
  fs::create_directory(volume + "/" + deep + "/17");
  CHECK(volumes.mounts(pod, container("data", deep + "/17"), {}).ok());
  fs::create_symlink(disk.host(), volume + "/out");
  fs::create_symlink("missing", volume + "/broken");
  for (const char* part : {"out", "out/new", "../x", "a/../../x", "broken", "broken/new"}) {
    CAPTURE(part);
    CHECK_FALSE(volumes.mounts(pod, container("data", part), {}).ok());
  }
  CHECK_FALSE(fs::exists(disk.host() + "/new"));
  CHECK(volumes.tear_down("uid-1").ok());
  CHECK(fs::exists(disk.host() + "/precious"));
}

TEST_CASE("volumes: a link that replaces a subPath after its check is not followed") {
  NEEDS_MOUNTS();
  const Disk disk;
  const std::string volume = disk.root() + "/volume", point = disk.root() + "/point";
  fs::create_directories(volume + "/part");
  std::ofstream(volume + "/part/own") << "x";
  const auto swap = [&](const Descriptor&, const Descriptor&) -> Result<void> {
    fs::rename(volume + "/part", volume + "/moved");
    fs::create_symlink(disk.host(), volume + "/part");
    return {};
  };
  REQUIRE(mount_sub_path(volume, "part", point, "", {}, swap).ok());
  CHECK(fs::exists(volume + "/part/precious"));
  CHECK_FALSE(fs::exists(point + "/precious"));
  CHECK(fs::exists(point + "/own"));
  release_sub_path(point);
}

TEST_CASE("volumes: a subPathExpr needs values that stay in its folder") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Container app = container("data", "");
  app.volumeMounts[0].subPathExpr = "a/$(X)";
  for (const auto& [name, value, works] :
       {std::tuple{"X", "b", true}, {"Y", "b", false}, {"X", "", false}, {"X", "..", false}})
    CHECK(volumes.mounts(pod_with(host_path(disk.host())), app, {{name, value}}).ok() == works);
  app.volumeMounts[0].subPathExpr = "$(X)";
  const auto absolute = volumes.mounts(pod_with(host_path(disk.host())), app, {{"X", "/tmp"}});
  REQUIRE_FALSE(absolute.ok());
  CHECK_THAT(absolute.error().message, Catch::Contains("must be a relative path"));
}

}  // namespace coxswain::kubelet::volume_testing
