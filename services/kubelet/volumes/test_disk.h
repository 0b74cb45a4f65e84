// A temporary folder and pods with one volume, for tests of volumes on a real file system.
#pragma once

#include <filesystem>
#include <string>

#include <catch2/catch.hpp>

#include "libs/common/files/own_mounts.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet::volume_testing {

namespace fs = std::filesystem;

struct Disk {
  Disk();
  ~Disk();
  std::string root() const;
  std::string host() const;
  std::string path;
};

v1::Container container(const std::string& volume, const std::string& sub_path);

v1::Pod pod_with(const v1::Volume& volume);

v1::Volume host_path(const std::string& path);

v1::Volume empty_dir();

mode_t mode_of(const std::string& path);

#define NEEDS_MOUNTS()                                    \
  if (!own_mounts()) {                                    \
    WARN("SKIPPED: this process may not mount anything"); \
    return;                                               \
  }

}  // namespace coxswain::kubelet::volume_testing
