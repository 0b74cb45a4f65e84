// Tests who owns the kubelet's folder, who may read it, and the files for /etc in it.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/files/descriptor.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/volumes/root_folder.h"
#include "services/kubelet/volumes/test_disk.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet::volume_testing {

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
  CHECK(other.error().message.contains("has the pods of node \"n1\""));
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

}  // namespace coxswain::kubelet::volume_testing
