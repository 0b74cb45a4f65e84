// Tests the kinds of volumes on a real file system: whose data is deleted, and who may read it.
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/files/mounts.h"
#include "services/kubelet/volumes/test_disk.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet::volume_testing {

TEST_CASE("volumes: the end of a pod leaves the host's data alone, whatever the root folder is called") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  const v1::Pod pod = pod_with(host_path(disk.path));
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  for (int start = 0; start < 2; ++start) {  // a restart of the container mounts it again
    const auto mounts = volumes.mounts(pod, container("data", "host data"), {});
    REQUIRE(mounts.ok());
    REQUIRE(fs::exists(mounts->front().source + "/precious"));
  }
  const auto gone = volumes.tear_down("uid-1");
  INFO((gone.ok() ? "" : gone.error().message));
  CHECK(gone.ok());
  CHECK_FALSE(fs::exists(volumes.pod_dir("uid-1")));
  CHECK(fs::exists(disk.host() + "/precious"));
  CHECK(volumes.tear_down("uid-1").ok());
}

TEST_CASE("volumes: the volumes of a finished pod are deleted, except host paths") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Pod pod = pod_with(host_path(disk.host()));
  for (const char* medium : {"", "Memory"}) {
    v1::Volume& scratch = pod.spec.volumes.emplace_back();
    scratch.name = std::string("scratch") + medium;
    scratch.emptyDir = v1::EmptyDirVolumeSource{medium, {}};
  }
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  REQUIRE(volumes.termination_file("uid-1", "app", 0).ok());
  for (const char* name : {"scratch", "scratchMemory"})
    std::ofstream(volumes.volume_dir("uid-1", name) + "/file") << "data";
  struct statvfs memory {};
  REQUIRE(::statvfs(volumes.volume_dir("uid-1", "scratchMemory").c_str(), &memory) == 0);
  CHECK(memory.f_blocks * memory.f_frsize == static_cast<std::uint64_t>(NodeCapacity().memory_bytes / 2));
  CHECK(memory.f_files == memory.f_blocks * memory.f_frsize / 65'536);  // empty files take memory, too
  for (int times = 0; times < 2; ++times) {
    CHECK(volumes.remove_volumes(pod).ok());
    CHECK_FALSE(fs::exists(volumes.volume_dir("uid-1", "scratch")));
    CHECK_FALSE(fs::exists(volumes.volume_dir("uid-1", "scratchMemory")));
    CHECK(fs::exists(volumes.pod_dir("uid-1") + "/containers/app/0.msg"));
    CHECK(fs::exists(disk.host() + "/precious"));
  }
}

// Databases restrict the mode of their folders, and refuse folders that other users can read.
TEST_CASE("volumes: the mode and group of an emptyDir are set once, and then belong to the pod") {
  NEEDS_MOUNTS();
  const std::string medium = GENERATE("", "Memory");
  const bool grouped = GENERATE(false, true);
  CAPTURE(medium, grouped);
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Volume volume = empty_dir();
  volume.emptyDir->medium = medium;
  v1::Pod pod = pod_with(volume);
  const bool is_root = ::chown(disk.host().c_str(), 2000, 2000) == 0;
  const gid_t group = grouped && is_root ? 2000 : ::getegid();
  if (grouped) pod.spec.securityContext.emplace().fsGroup = group;
  const std::string dir = volumes.volume_dir("uid-1", "data");
  // A kubelet has died before the folder had its mode.
  if (medium.empty()) fs::create_directories(dir + ".new");
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  struct stat made {};
  REQUIRE(::stat(dir.c_str(), &made) == 0);
  CHECK((made.st_mode & 07777) == (grouped ? 02777 : 0777));
  CHECK(made.st_gid == group);
  if (is_root) REQUIRE(::chown(dir.c_str(), 999, 999) == 0);
  REQUIRE(::chmod(dir.c_str(), 0700) == 0);
  REQUIRE(volumes.prepare(pod, {}, {}).ok());  // any ConfigMap change causes such a refresh
  REQUIRE(::stat(dir.c_str(), &made) == 0);
  CHECK((made.st_mode & 07777) == 0700);
  CHECK(made.st_gid == (is_root ? 999 : group));
}

TEST_CASE("volumes: an unsupported kind is refused, and not replaced by an empty folder") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Volume claim, network, plain;
  claim.fc.emplace();
  network.cephfs.emplace();
  for (v1::Volume* volume : {&claim, &network, &plain}) volume->name = "v";
  const auto prepare = [&](const v1::Volume& volume) { return volumes.prepare(pod_with(volume), {}, {}); };
  const auto refused = prepare(claim);
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().message.contains("Coxswain supports emptyDir"));
  CHECK_FALSE(prepare(network).ok());
  CHECK(prepare(plain).ok());  // no source at all is an emptyDir
}

TEST_CASE("volumes: the files of a claim outlive its pods") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Volume claim;
  claim.name = "data";
  claim.persistentVolumeClaim.emplace().claimName = "data";
  ObjectSource objects;
  objects.claim = [](const auto&...) -> Result<ClaimedVolume> { return ClaimedVolume{"pvc-1", ""}; };
  for (const bool again : {false, true}) {
    REQUIRE(volumes.prepare(pod_with(claim), {}, objects).ok());
    REQUIRE(volumes.prepare(pod_with(claim), {}, objects).ok());
    const std::string file = volumes.volume_dir("uid-1", "data") + "/file";
    CHECK(fs::exists(file) == again);
    std::ofstream(file) << "kept";
    CHECK(volumes.remove_volumes(pod_with(claim)).ok());
    CHECK(mounts_below(volumes.pod_dir("uid-1")).value().empty());
    CHECK(volumes.tear_down("uid-1").ok());
    CHECK(volumes.local_volumes() == std::vector<std::string>{"pvc-1"});
    CHECK(mode_of(disk.root() + "/local-volumes") == 0750);  // closed to other users of the machine
  }
  CHECK_FALSE(volumes.remove_local_volume("../pods").ok());
  CHECK(volumes.remove_local_volume("pvc-1").ok());
  CHECK(volumes.local_volumes().empty());
  objects.claim = [](const auto&...) -> Result<ClaimedVolume> { return ClaimedVolume{"../x", ""}; };
  CHECK_FALSE(volumes.prepare(pod_with(claim), {}, objects).ok());
}

TEST_CASE("volumes: a mount that cannot be made recursively read-only is refused") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Container app = container("data", "");
  app.volumeMounts[0].readOnly = true;
  for (const auto& [mode, allowed] :
       {std::pair{"Disabled", true}, {"IfPossible", true}, {"Enabled", false}}) {
    app.volumeMounts[0].recursiveReadOnly = mode;
    CHECK(volumes.mounts(pod_with(host_path(disk.host())), app, {}).ok() == allowed);
  }
}

TEST_CASE("volumes: the runtime gets the kubelet's files through a mount that is read-only already") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Volume volume;
  volume.name = "data";
  volume.downwardAPI.emplace();
  const v1::Pod pod = pod_with(volume);
  const std::string folder = volumes.pod_dir(pod.metadata.uid) + "/volumes/data";
  fs::create_directories(folder + "/part");
  const v1::Container app = container("data", GENERATE("", "part"));
  const std::string source = volumes.mounts(pod, app, {}).value().at(0).source;
  if (app.volumeMounts[0].subPath.empty()) {  // a restarted kubelet keeps it for the created container
    fs::create_directories(disk.root() + "/" + kPodRecords + "/" + pod.metadata.uid);
    VolumeManager(disk.root()).remove_earlier_sub_paths();
  }
  CHECK((::mkdir((source + "/planted").c_str(), 0755) != 0 && errno == EROFS));
  CHECK(::mkdir((folder + "/part/new").c_str(), 0755) == 0);
  volumes.release_sub_paths(pod.metadata.uid, app.name);
  CHECK(mounts_below(disk.root()).value().empty());
}

TEST_CASE("volumes: a local PersistentVolume gets the fsGroup, and one with a hostPath is created") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Pod pod = pod_with({});
  pod.spec.volumes[0].name = "data";
  pod.spec.volumes[0].persistentVolumeClaim.emplace();
  pod.spec.securityContext.emplace().fsGroup = 2000;
  std::ofstream(disk.path + "/outside") << "data";
  fs::create_symlink(disk.path + "/outside", disk.host() + "/link");
  for (const std::string& file : {disk.path + "/outside", disk.host() + "/precious"})
    ::chmod(file.c_str(), 04700);
  for (const ClaimedVolume& found :
       {ClaimedVolume{"", disk.host()}, {"", disk.path + "/new", "DirectoryOrCreate"}}) {
    CHECK(volumes.prepare(pod, {}, {.claim = [&](const auto&...) { return found; }}).ok());
    CHECK(volumes.tear_down("uid-1").ok());
    CHECK((mode_of(found.host_path) & S_ISGID) == (found.host_path_type ? 0 : S_ISGID));
  }
  CHECK(mode_of(disk.host() + "/precious") == 0760);
  CHECK(mode_of(disk.path + "/outside") == 04700);

  for (const std::string uid : {"first", "second"}) {
    pod.metadata.uid = uid;
    ::chmod((disk.host() + "/precious").c_str(), 0600);
    CHECK(volumes.prepare(pod, {},
                          {.claim =
                               [&](const auto&...) {
                                 return ClaimedVolume{"", disk.host()};
                               }})
              .ok());
    CHECK(mode_of(disk.host() + "/precious") == (uid == "first" ? 0660 : 0600));
  }
}

TEST_CASE("volumes: an env file must be a small regular file inside of its emptyDir") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  const v1::Pod pod = pod_with(empty_dir());
  REQUIRE(volumes.prepare(pod, {}, {}).ok());
  const std::string dir = volumes.volume_dir("uid-1", "data");
  std::ofstream(dir + "/good") << "A='1'";
  std::ofstream(dir + "/large") << std::string(2 << 20, '#');
  fs::create_symlink(disk.host() + "/precious", dir + "/absolute");
  fs::create_symlink(fs::relative(disk.host() + "/precious", dir), dir + "/relative");
  REQUIRE(::mkfifo((dir + "/fifo").c_str(), 0600) == 0);
  CHECK(volumes.read_env_file(pod, {"data", "good"}).value() == "A='1'");
  for (const char* path : {"large", "absolute", "relative", "fifo", "missing", "."})
    CHECK_FALSE(volumes.read_env_file(pod, {"data", path}).ok());
  CHECK_FALSE(volumes.read_env_file(pod_with(host_path(disk.host())), {"data", "good"}).ok());
}

}  // namespace coxswain::kubelet::volume_testing
