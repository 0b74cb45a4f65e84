#include "services/kubelet/volumes/test_disk.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

#include <catch2/catch.hpp>

#include "libs/common/files/mounts.h"
#include "libs/common/files/remove_tree.h"

namespace coxswain::kubelet::volume_testing {

Disk::Disk() {
  std::string name = (fs::temp_directory_path() / "coxswain volumes XXXXXX").string();
  REQUIRE(::mkdtemp(name.data()) != nullptr);
  path = name;
  fs::create_directories(root());
  fs::create_directories(host());
  std::ofstream(host() + "/precious") << "data";
}

Disk::~Disk() {
  (void)unmount_below(path);
  (void)remove_tree(path);
}

std::string Disk::root() const { return path + "/my cluster"; }

std::string Disk::host() const { return path + "/host data"; }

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

}  // namespace coxswain::kubelet::volume_testing
