#include "services/kubelet/runtime/docker/user_cover.h"

#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "libs/common/files/mounts.h"
#include "libs/common/files/own_mounts.h"
#include "libs/common/files/whole_file.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// One file system with two mounts: one for the Engine, and one for the container's programs.
struct TwoMounts {
  TwoMounts() {
    std::string made = (std::filesystem::temp_directory_path() / "coxswain cover XXXXXX").string();
    REQUIRE(::mkdtemp(made.data()) != nullptr);
    folder = made;
    engine = folder + "/engine";
    container = folder + "/container";
    std::filesystem::create_directories(engine);
    std::filesystem::create_directories(container);
    REQUIRE(::mount("t", engine.c_str(), "tmpfs", 0, "size=1m") == 0);
    REQUIRE(::mount(engine.c_str(), container.c_str(), nullptr, MS_BIND, nullptr) == 0);
    std::filesystem::create_directories(container + "/etc");
    std::ofstream(container + "/etc/passwd") << "users";
  }
  ~TwoMounts() {
    (void)unmount_below(folder);
    std::filesystem::remove_all(folder);
  }
  TwoMounts(const TwoMounts&) = delete;
  TwoMounts& operator=(const TwoMounts&) = delete;
  std::string folder, engine, container;
};

}  // namespace

TEST_CASE("the Engine sees only harmless copies of a container's /etc/passwd and /etc/group") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  const TwoMounts files;
  const std::string group = files.container + "/etc/group";
  std::string copied = "missing";
  SECTION("an ordinary file") { std::ofstream(group) << (copied = "groups"); }
  SECTION("a link inside of the container") {
    std::ofstream(files.container + "/other") << (copied = "groups");
    REQUIRE(::symlink("/other", group.c_str()) == 0);
  }
  SECTION("a link to the node") { REQUIRE(::symlink("/proc/version", group.c_str()) == 0); }
  SECTION("a FIFO") { REQUIRE(::mkfifo(group.c_str(), 0644) == 0); }
  SECTION("an endless file") {
    std::ofstream(group) << "groups";
    REQUIRE(::truncate(group.c_str(), 1LL << 40) == 0);
  }
  for (int command = 0; command < 2; ++command) {
    const Result<void> covered = cover_users(files.engine);
    if (!covered.ok()) FAIL(covered.error().message);
    CHECK(read_file(files.engine + "/etc/passwd").value_or("missing") == "users");
    CHECK(read_file(files.engine + "/etc/group").value_or("missing") == copied);
    CHECK((std::ofstream(files.container + "/etc/passwd") << "changed").good());
  }
  CHECK(mounts_below(files.folder).value().size() == 4);
  REQUIRE(::umount2(files.engine.c_str(), MNT_DETACH) == 0);  // the container has ended
  CHECK(read_file(files.engine + "/etc/passwd").value_or("missing") == "users");
  unmount_ended(files.engine);
  CHECK(mounts_below(files.folder).value() == std::vector{files.container});
}

TEST_CASE("a folder that is not a mount is not covered") {
  if (!own_mounts()) return;
  const TwoMounts files;
  CHECK_FALSE(cover_users(files.engine + "/etc").ok());
  unmount_ended(files.engine + "/etc");
  CHECK(read_file(files.engine + "/etc/passwd").value_or("") == "users");
}
