#include "services/kubelet/runtime/host/shared_memory.h"

#include <catch2/catch.hpp>

#include <sys/mount.h>
#include <sys/statvfs.h>

#include <filesystem>
#include <fstream>

#include "libs/common/files/own_mounts.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("the file count of a pod's /dev/shm is limited, and its size is unchanged") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  std::string docker = (std::filesystem::temp_directory_path() / "coxswain shm XXXXXX").string();
  REQUIRE(::mkdtemp(docker.data()) != nullptr);
  const std::string id(64, 'a'), shared = docker + "/containers/" + id + "/mounts/shm";
  std::filesystem::create_directories(shared);
  REQUIRE(::mount("shm", shared.c_str(), "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "size=64m") == 0);
  for (int look = 0; look < 2; ++look) {
    const auto limited = limit_shared_files("/" + id + "/mounts/shm");
    INFO((limited.ok() ? "" : limited.error().message));
    CHECK(limited.ok());
    struct statvfs now {};
    REQUIRE(::statvfs(shared.c_str(), &now) == 0);
    CHECK(now.f_files == kMostSharedFiles);
    CHECK(now.f_blocks * now.f_frsize == 64 << 20);
    CHECK((now.f_flag & (ST_NOSUID | ST_NODEV | ST_NOEXEC)) == (ST_NOSUID | ST_NODEV | ST_NOEXEC));
  }
  CHECK(limit_shared_files(std::string(64, 'b')).ok());  // this sandbox uses the node's /dev/shm
  ::umount2(shared.c_str(), MNT_DETACH);
  std::filesystem::remove_all(docker);
}
