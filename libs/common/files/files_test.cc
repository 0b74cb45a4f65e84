// Nothing below a mount is ever deleted, however its path is written.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "libs/common/files/control_groups.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/disk_use.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/own_mounts.h"
#include "libs/common/files/owner.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"

namespace coxswain {
namespace {
namespace fs = std::filesystem;

struct Scratch {
  Scratch() {
    std::string name = fs::temp_directory_path() / "coxswain files XXXXXX";
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    path = name;
  }
  ~Scratch() {
    (void)unmount_below(path);
    (void)remove_tree(path);
  }
  std::string file(const std::string& name) const {
    fs::create_directories(fs::path(path + "/" + name).parent_path());
    std::ofstream(path + "/" + name) << "kept";
    return path + "/" + name;
  }
  std::string folder(const std::string& name) const {
    fs::create_directories(path + "/" + name);
    return path + "/" + name;
  }
  std::string path;
};

void bind_mount(const std::string& from, const std::string& to) {
  REQUIRE(::mount(from.c_str(), to.c_str(), nullptr, MS_BIND, nullptr) == 0);
}

}  // namespace

TEST_CASE("files: files that root creates for a daemon are given to the daemon's user") {
  if (::geteuid() != 0) {
    WARN("SKIPPED: only root can give files away");
    return;
  }
  const Scratch scratch;
  const std::string home = scratch.folder("home"), made = scratch.folder("made/inner"),
                    file = scratch.file("made/inner/f");
  const std::string outside = scratch.file("outside");
  fs::create_symlink(outside, scratch.path + "/made/link");
  REQUIRE(give_to_owner_of(scratch.path + "/made", home).ok());
  struct stat found {};
  REQUIRE((::stat(file.c_str(), &found) == 0 && found.st_uid == 0));
  REQUIRE(::chown(home.c_str(), 12'345, 12'346) == 0);
  REQUIRE(give_to_owner_of(scratch.path + "/made", home).ok());
  for (const std::string& path : {scratch.path + "/made", made, file}) {
    INFO(path);
    REQUIRE(::stat(path.c_str(), &found) == 0);
    CHECK((found.st_uid == 12'345 && found.st_gid == 12'346));
  }
  REQUIRE(::stat(outside.c_str(), &found) == 0);
  CHECK(found.st_uid == 0);
  // Ownership can also be transferred back to root.
  REQUIRE(give_to_owner_of(scratch.path + "/made", outside).ok());
  REQUIRE(::stat(file.c_str(), &found) == 0);
  CHECK((found.st_uid == 0 && found.st_gid == 0));
}

TEST_CASE("files: the kernel's table of mounts, with its escapes") {
  const auto points = parse_mountinfo(
      "22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n"
      "40 22 8:1 /home /x/my\\040cluster/a\\134b\\011c\\012d\\043 rw - ext4 /dev/sda1 rw\n");
  REQUIRE(points.ok());
  CHECK(*points == std::vector<std::string>{"/", "/x/my cluster/a\\b\tc\nd#"});
  CHECK_FALSE(parse_mountinfo("22 1 8:1 /\n").ok());
  CHECK_FALSE(parse_mountinfo("/dev/sda1 / ext4 rw 0 0\n").ok());  // this is /proc/mounts
}

TEST_CASE("files: a folder and everything in it is deleted, links are not followed") {
  const Scratch scratch;
  const std::string outside = scratch.file("outside/data");
  scratch.file("tree/a/b/c");
  scratch.folder("tree/empty");
  fs::create_symlink(scratch.path + "/outside", scratch.path + "/tree/link");
  fs::create_symlink("nowhere", scratch.path + "/tree/broken");
  CHECK(remove_tree(scratch.path + "/tree//").ok());
  CHECK_FALSE(fs::exists(scratch.path + "/tree"));
  CHECK(fs::exists(outside));
  CHECK(remove_tree(scratch.path + "/tree").ok());  // the folder no longer exists
  CHECK(remove_tree(scratch.path + "/no/such").ok());
  fs::create_symlink("outside", scratch.path + "/link");
  CHECK(remove_tree(scratch.path + "/link").error().code == ErrorCode::kInvalidArgument);
  for (const char* name : {"", "/", ".", "..", "/tmp/..", "/tmp/."}) {
    CAPTURE(name);
    CHECK(remove_tree(name).error().code == ErrorCode::kInvalidArgument);
  }
}

TEST_CASE("files: a tree may be deeper than the limits on path length and descriptors") {
  const Scratch scratch;
  Descriptor at(::open(scratch.folder("deep").c_str(), O_RDONLY | O_DIRECTORY));
  for (int i = 0; i < 5'000; ++i) {
    REQUIRE(::mkdirat(at.get(), "folder", 0755) == 0);
    Descriptor next(::openat(at.get(), "folder", O_RDONLY | O_DIRECTORY));
    REQUIRE(next);
    at = std::move(next);
  }
  // The kernel merges equal events that follow each other, so the moves must separate the reads.
  const Descriptor events(::inotify_init1(IN_NONBLOCK));
  REQUIRE(::inotify_add_watch(events.get(), (scratch.path + "/deep").c_str(), IN_ACCESS | IN_MOVED_TO) >= 0);
  const auto removed = remove_tree(scratch.path + "/deep");
  INFO((removed.ok() ? "" : removed.error().message));
  CHECK(removed.ok());
  CHECK_FALSE(fs::exists(scratch.path + "/deep"));
  // A user can make each read of the top folder slow.
  int reads_of_top = 0;
  alignas(inotify_event) char buffer[4096];
  for (ssize_t size = 0; (size = ::read(events.get(), buffer, sizeof buffer)) > 0;) {
    for (const char* next = buffer; next < buffer + size;) {
      const auto* event = reinterpret_cast<const inotify_event*>(next);
      reads_of_top += (event->mask & IN_ACCESS) != 0 && event->len == 0 ? 1 : 0;
      next += sizeof *event + event->len;
    }
  }
  CHECK((reads_of_top > 0 && reads_of_top < 10));
}

TEST_CASE("files: nothing is deleted while something is mounted below, however the path is written") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  const Scratch scratch;
  const std::string data = scratch.file("host data/precious");
  const std::string tree = scratch.folder("my cluster");
  const std::string sibling = scratch.file("my cluster/a/own");
  bind_mount(scratch.path + "/host data", scratch.folder("my cluster/pods/x y"));
  fs::create_symlink("my cluster", scratch.path + "/link");
  CHECK(is_mount_point(tree + "/pods/x y"));
  CHECK_FALSE(is_mount_point(tree + "/pods"));
  CHECK(mounts_below(scratch.path + "/link/")->size() == 1);
  for (const std::string& path : {tree, tree + "/", tree + "//", scratch.path + "/./link/../my cluster",
                                  scratch.path + "/link/pods", tree + "/pods/x y"}) {
    CAPTURE(path);
    CHECK(remove_tree(path).error().code == ErrorCode::kConflict);
    CHECK(fs::exists(data));
    CHECK(fs::exists(sibling));
  }
  bind_mount(scratch.path + "/host data", tree + "/pods/x y");  // stacked on the first mount
  CHECK(unmount_below(tree).ok());
  CHECK(mounts_below(tree)->empty());
  CHECK(remove_tree(tree).ok());
  CHECK_FALSE(fs::exists(tree));
  CHECK(fs::exists(data));
}

// Older releases left such bind mounts of the user's folders behind.
TEST_CASE("files: unmounting a bind mount does not propagate to the host's mounts") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  const Scratch scratch;
  const std::string disk = scratch.folder("srv/data/disk"), copy = scratch.folder("tree/copy");
  REQUIRE(::mount("tmpfs", disk.c_str(), "tmpfs", 0, "size=1m") == 0);
  std::ofstream(disk + "/file") << "kept";
  const auto copy_all = [&] {
    REQUIRE(::mount((scratch.path + "/srv").c_str(), copy.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0);
    REQUIRE(fs::exists(copy + "/data/disk/file"));
  };
  copy_all();
  CHECK(unmount(copy));
  CHECK_FALSE(unmount(copy));
  CHECK(fs::exists(disk + "/file"));
  copy_all();
  bind_mount(scratch.folder("other"), copy + "/data");  // propagates to the original, too
  CHECK(unmount_below(scratch.path + "/tree").ok());
  CHECK(mounts_below(scratch.path + "/tree")->empty());
  CHECK(unmount(scratch.path + "/srv/data"));
  CHECK(fs::exists(disk + "/file"));
}

TEST_CASE("files: an atomic write follows no link at its temporary name") {
  const Scratch scratch;
  std::filesystem::create_symlink(scratch.path + "/private", scratch.path + "/file.tmp");
  CHECK(write_file_atomic(scratch.path + "/file", "text", 0600).ok());
  CHECK_FALSE(std::filesystem::exists(scratch.path + "/private"));
}

TEST_CASE("files: the names in the top folder count") {
  const Scratch scratch;
  const std::string folder = scratch.folder("volume");
  for (int i = 0; i < 1000; ++i) std::ofstream(folder + "/" + std::string(200, 'x') + std::to_string(i));
  struct stat own {};
  REQUIRE(::stat(folder.c_str(), &own) == 0);
  CHECK(disk_use(folder, 1 << 30).value().bytes >= own.st_blocks * 512 - own.st_blksize);
}

TEST_CASE("files: the disk usage of a folder is measured") {
  const Scratch scratch;
  const std::string folder = scratch.folder("volume");
  const auto use = [&](std::int64_t enough = 1 << 30) { return disk_use(folder, enough).value().bytes; };
  const auto write = [](const std::string& path, std::size_t bytes) {
    std::ofstream(path) << std::string(bytes, 'x');
  };
  const std::int64_t empty = use();
  CHECK(disk_use(folder + "/absent", 1).value().bytes == 0);
  write(scratch.folder("volume/a/b") + "/file", 1 << 20);
  const std::int64_t one = use();
  CHECK(disk_use(folder, 1 << 30).value().files == 3);
  CHECK(one >= empty + (1 << 20));
  CHECK(one < empty + (2 << 20));
  // A hard link, a symbolic link to a large folder, and a sparse file.
  fs::create_hard_link(folder + "/a/b/file", folder + "/same");
  write(scratch.folder("outside") + "/large", 8 << 20);
  fs::create_directory_symlink(scratch.path + "/outside", folder + "/link");
  fs::create_symlink(scratch.path + "/outside/large", folder + "/link to a file");
  write(folder + "/hole", 0);
  fs::resize_file(folder + "/hole", 1 << 30);
  CHECK(use() < empty + (2 << 20));
  for (int i = 0; i < 8; ++i) write(folder + "/more" + std::to_string(i), 1 << 20);
  CHECK(use() >= empty + (9 << 20));
  CHECK(use(2 << 20) > 2 << 20);
  CHECK(use(2 << 20) < 5 << 20);  // the scan stops once the limit is exceeded
  std::string deep = folder;
  for (int i = 0; i < 500; ++i) fs::create_directory(deep += "/d");
  const std::int64_t before = use();
  CHECK(before >= empty + (9 << 20));
  write(deep + "/file", 8 << 20);
  CHECK(use() >= before + (8 << 20));
  CHECK(use() < 1 << 30);
  for (int i = 0; i < 600; ++i) fs::create_directory(deep += "/d");
  CHECK(use() > 1 << 30);  // too deep to be counted
}

TEST_CASE("files: the disk usage of a folder excludes mounts below it") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  const Scratch scratch;
  const std::string folder = scratch.folder("volume/disk"), other = scratch.folder("other");
  std::ofstream(other + "/large") << std::string(4 << 20, 'x');
  std::ofstream(scratch.path + "/volume/file") << "";
  bind_mount(other, folder);  // the same device
  bind_mount(other + "/large", scratch.path + "/volume/file");
  CHECK(disk_use(scratch.path + "/volume", 1 << 30).value().bytes < 1 << 20);
}

TEST_CASE("files: open_inside cannot escape from its folder") {
  const Scratch scratch;
  scratch.file("root/sub/file");
  scratch.file("secret");
  fs::create_symlink("sub", scratch.path + "/root/good");
  fs::create_symlink("../secret", scratch.path + "/root/bad");
  const Descriptor root(::open((scratch.path + "/root").c_str(), O_PATH | O_DIRECTORY));
  CHECK(open_inside(root.get(), "good/file", O_RDONLY, Inside::kFolder));
  CHECK_FALSE(open_inside(root.get(), "good/file", O_RDONLY, Inside::kSameMount));
  CHECK(open_inside(root.get(), "sub/file", O_RDONLY, Inside::kSameMount));
  for (const char* name : {"bad", "..", "../secret", "/etc/passwd", "sub/../../secret"}) {
    CAPTURE(name);
    CHECK_FALSE(open_inside(root.get(), name, O_RDONLY, Inside::kFolder));
  }
}

TEST_CASE("files: a file is replaced as a whole, or stays as it was") {
  const Scratch scratch;
  const std::string path = scratch.path + "/state";
  CHECK(read_file(path).error().message.contains(path));
  const std::string text("a\0b\n", 4);
  for (const Durability durability : {Durability::kSynced, Durability::kRemade}) {
    REQUIRE(write_file_atomic(path, text, 0600, durability).ok());
    CHECK(read_file(path).value() == text);
    CHECK(fs::status(path).permissions() == (fs::perms::owner_read | fs::perms::owner_write));
  }
  const std::string folder = scratch.folder("folder");
  CHECK_FALSE(write_file_atomic(folder, text, 0600).ok());
  CHECK_FALSE(fs::exists(folder + ".tmp"));
  CHECK_FALSE(write_file_atomic(scratch.path + "/none/state", text, 0600).ok());
}

TEST_CASE("files: another program's file can be synced on any file system") {
  const Scratch scratch;
  const std::string path = scratch.file("inner/copied");
  fs::permissions(path, fs::perms::owner_read);
  CHECK(sync_file(path).ok());
  CHECK(read_file(path).value() == "kept");
  CHECK(sync_file("/proc/self/status").ok());  // procfs has nothing to sync
  CHECK(sync_file(scratch.path + "/none").error().code == ErrorCode::kNotFound);
}

}  // namespace coxswain

// The same happens with a file in /proc whose process exits during the read.
TEST_CASE("a file that can be opened but not read is an error") {
  CHECK_FALSE(coxswain::read_file("/").ok());
}

TEST_CASE("control groups are found below the group that is mounted") {
  const std::string mounts =
      "1 0 0:1 / /sys/fs/cgroup rw - tmpfs tmpfs rw\n"
      "2 1 0:2 /docker/node /sys/fs/cgroup/pids rw - cgroup cgroup rw,pids\n"
      "3 1 0:3 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n";
  CHECK(coxswain::groups_below_mounts("9:pids:/docker/node/coxswain/1\n4:memory:/docker/node/x\n", mounts) ==
        "9:pids:/coxswain/1\n4:memory:/docker/node/x\n");
  for (const char* same : {"", "0::/coxswain/1\n", "9:pids:/docker/nodes/1\n", "3:cpu:/docker/node/1\n"})
    CHECK(coxswain::groups_below_mounts(same, mounts) == same);
}
