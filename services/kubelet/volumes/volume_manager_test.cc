// Volumes on a real file system: whose data is deleted, who may read it, and what a container can do to the
// kubelet while it works in the same folder.
#include "services/kubelet/volumes/volume_manager.h"

#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <vector>

#include "libs/common/files/descriptor.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/own_mounts.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/volumes/root_folder.h"
#include "services/kubelet/volumes/volume_files.h"

using namespace coxswain;
using namespace coxswain::kubelet;
namespace fs = std::filesystem;

namespace {

struct Disk {
  Disk() {
    std::string name = (fs::temp_directory_path() / "coxswain volumes XXXXXX").string();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    path = name;
    fs::create_directories(root());
    fs::create_directories(host());
    std::ofstream(host() + "/precious") << "data";
  }
  ~Disk() {
    (void)unmount_below(path);
    (void)remove_tree(path);
  }
  std::string root() const { return path + "/my cluster"; }
  std::string host() const { return path + "/host data"; }
  std::string path;
};

v1::Container container(const std::string& volume, const std::string& sub_path) {
  v1::VolumeMount mount;
  mount.name = volume;
  mount.mountPath = "/data";
  mount.subPath = sub_path;
  v1::Container out;
  out.name = "app";
  out.volumeMounts = {mount};
  return out;
}

v1::Pod pod_with(const v1::Volume& volume) {
  v1::Pod pod;
  pod.metadata.uid = "uid-1";
  pod.metadata.name = "web";
  pod.metadata.namespace_ = "default";
  pod.spec.volumes = {volume};
  return pod;
}

v1::Volume host_path(const std::string& path) {
  v1::Volume out;
  out.name = "data";
  out.hostPath = v1::HostPathVolumeSource{};
  out.hostPath->path = path;
  return out;
}

v1::Volume empty_dir() {
  v1::Volume out;
  out.name = "data";
  out.emptyDir = v1::EmptyDirVolumeSource{};
  return out;
}

mode_t mode_of(const std::string& path) {
  struct stat st {};
  return ::lstat(path.c_str(), &st) == 0 ? st.st_mode & 07777 : 0;
}

}  // namespace

#define NEEDS_MOUNTS()                                    \
  if (!own_mounts()) {                                    \
    WARN("SKIPPED: this process may not mount anything"); \
    return;                                               \
  }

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
  CHECK(made.error().message.find("more than 5 MiB of this node's memory") != std::string::npos);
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

// The kubelet deletes the folders in pods_on_disk() whose pods are not in the API.
TEST_CASE("volumes: a folder that this kubelet did not create is not treated as an orphan") {
  const Disk disk;
  const std::string pods = disk.root() + "/pods", others = pods + "/4f0c/volumes/db";
  fs::create_directories(others);
  VolumeManager volumes(disk.root());
  CHECK(volumes.pods_on_disk().empty());
  REQUIRE(volumes.prepare(pod_with(empty_dir()), {}, {}).ok());
  REQUIRE(volumes.write_etc_files("uid-2", "", "", "").ok());
  CHECK(volumes.pods_on_disk().size() == 2);
  CHECK(volumes.others_on_disk() == std::vector<std::string>{"4f0c"});
  fs::remove_all(pods + "/uid-2");  // as if the kubelet had been killed before it created the folder
  for (const auto& uid : volumes.pods_on_disk()) CHECK(volumes.tear_down(uid).ok());
  CHECK(volumes.pods_on_disk().empty());
  CHECK(fs::exists(others));
  CHECK_FALSE(fs::exists(pods + "/uid-1"));
}

// A running container would keep the old file, and could fill the disk with it unseen.
TEST_CASE("volumes: the files for /etc are never replaced") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  const std::string name = GENERATE("/etc-hosts", "/resolv.conf", "/hostname");
  const std::string path = volumes.pod_dir("uid-1") + name;
  REQUIRE(volumes.write_etc_files("uid-1", "old", "old", "old").ok());
  fs::create_hard_link(path, disk.path + "/mounted");
  std::ofstream(path) << "what a container has written";
  REQUIRE(volumes.write_etc_files("uid-1", "new", "new", "new").ok());
  CHECK(read_file(disk.path + "/mounted").value_or("") == "new");

  ::signal(SIGIO, SIG_IGN);
  const Descriptor leased(::open(path.c_str(), O_RDONLY));
  REQUIRE(::fcntl(leased.get(), F_SETLEASE, F_RDLCK) == 0);
  CHECK(volumes.write_etc_files("uid-1", "", "", "").ok());
  CHECK(fs::equivalent(path, disk.path + "/mounted"));
}

TEST_CASE("volumes: the name servers that a container has set stay when the next one starts") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  const std::string path = volumes.pod_dir("uid-1") + "/resolv.conf";
  REQUIRE(volumes.write_etc_files("uid-1", "", "given", "").ok());
  for (const std::string own : {"own", ""}) {
    std::ofstream(path) << own;
    REQUIRE(volumes.write_etc_files("uid-1", "", "given", "").ok());
    CHECK(read_file(path).value_or("") == (own.empty() ? "given" : own));
  }
}

TEST_CASE("volumes: a root folder belongs to one node and one kubelet") {
  const Disk disk;
  {
    const auto first = take_root(disk.root(), "n1");
    REQUIRE(first.ok());
    for (const char* node : {"n1", "n2"}) {
      const auto second = take_root(disk.root(), node);
      REQUIRE_FALSE(second.ok());
      CHECK(second.error().message.find("another kubelet uses") == 0);
    }
  }
  const auto other = take_root(disk.root(), "n2");
  REQUIRE_FALSE(other.ok());
  CHECK(other.error().message.find("has the pods of node \"n1\"") != std::string::npos);
  CHECK(take_root(disk.root(), "n1").ok());
}

TEST_CASE("volumes: from the next start on, other users of the machine cannot read Secrets") {
  NEEDS_MOUNTS();
  const Disk disk;
  VolumeManager volumes(disk.root());
  v1::Volume secret;
  secret.name = "data";
  secret.secret = v1::SecretVolumeSource{};
  secret.secret->secretName = "s";
  ObjectSource objects;
  objects.secret = [](const std::string&, const std::string&) {
    auto out = std::make_shared<v1::Secret>();
    out->data["password"] = "hunter2";
    return out;
  };
  const std::string pods = disk.root() + "/pods", volume = pods + "/uid-1/volumes/data";
  for (int start = 0; start < 2; ++start) {
    REQUIRE(volumes.prepare(pod_with(secret), {}, objects).ok());
    CHECK(mode_of(pods) == 0750);
    CHECK(is_mount_point(volume));  // Secrets are on tmpfs, never on a disk
    CHECK(mode_of(volume) == 0755);
    ::chmod(pods.c_str(), 0755);  // the mode that an older release used
    ::chmod(volume.c_str(), 01777);
  }
  REQUIRE(volumes.close_to_others().ok());
  CHECK(mode_of(pods) == 0750);
  CHECK(volumes.tear_down("uid-1").ok());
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
  CHECK(refused.error().message.find("Coxswain supports emptyDir") != std::string::npos);
  CHECK_FALSE(prepare(network).ok());
  CHECK(prepare(plain).ok());  // no source at all is an emptyDir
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

TEST_CASE("volumes: a name that would escape its folder is refused") {
  const Disk disk;
  VolumeManager volumes(disk.root());
  for (const std::string name : {"", ".", "..", "../host data", "a/b"}) {
    CAPTURE(name);
    v1::Pod pod = pod_with(empty_dir());
    pod.spec.volumes[0].name = name;
    CHECK_FALSE(volumes.prepare(pod, {}, {}).ok());
    pod.metadata.uid = name;
    CHECK_FALSE(volumes.prepare(pod, {}, {}).ok());
    CHECK_FALSE(volumes.tear_down(name).ok());
    CHECK_FALSE(volumes.termination_file("uid-1", name, 0).ok());
    CHECK_FALSE(volumes.write_etc_files(name, "", "", "").ok());
  }
  CHECK(fs::exists(disk.host() + "/precious"));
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
