#include "services/kubelet/runtime/host/own_memory.h"

#include <catch2/catch.hpp>

#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "libs/common/files/own_mounts.h"
#include "libs/common/files/whole_file.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// A process with a file system in memory that no other process has mounted, as containers have.
struct Container {
  Container(
      const std::string& folder, int files, bool privileged, void (*hide)() = [] {}) {
    int ends[2];
    REQUIRE(::pipe2(ends, O_CLOEXEC) == 0);
    process = ::fork();
    if (process == 0) {
      const bool mounted = ::unshare(CLONE_NEWNS) == 0 &&
                           ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                           ::mount("tmpfs", folder.c_str(), "tmpfs", MS_NOSUID, "size=64m") == 0;
      for (int i = 0; i < files; ++i) ::mkdir((folder + "/" + std::to_string(i)).c_str(), 0700);
      if (!privileged) ::prctl(PR_CAPBSET_DROP, CAP_SYS_ADMIN, 0, 0, 0);
      (void)!::write(ends[1], mounted ? "y" : "n", 1);
      if (mounted && ::chdir(folder.c_str()) == 0) hide();
      for (;;) ::pause();
    }
    ::close(ends[1]);
    char said = 'n';
    REQUIRE(::read(ends[0], &said, 1) == 1);
    ::close(ends[0]);
    REQUIRE(said == 'y');
  }
  ~Container() {
    ::kill(process, SIGKILL);
    ::waitpid(process, nullptr, 0);
  }
  Container(const Container&) = delete;
  Container& operator=(const Container&) = delete;
  pid_t process = 0;
};

// Each of these mounts takes 1 MB in mountinfo, which escapes a space as four characters.
void mount_deep_inside() {
  const std::string name(255, ' ');
  for (int level = 0; level < 1000; ++level)
    if (::mkdir(name.c_str(), 0700) != 0 || ::chdir(name.c_str()) != 0) ::_exit(1);
  ::mkdir("m", 0700);
  for (int i = 0; i < 20; ++i) ::mount("tmpfs", "m", "tmpfs", MS_RDONLY, nullptr);
  ::raise(SIGSTOP);
}

void change_root() { (void)!::chroot("/usr"); }

void end_first_thread() {
  const std::jthread other([] {
    for (;;) ::pause();
  });
  ::syscall(SYS_exit, 0);
}

}  // namespace

TEST_CASE("the file count of a container's own in-memory file systems is limited") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  std::string folder = (std::filesystem::temp_directory_path() / "coxswain own XXXXXX").string();
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  struct Row {
    int files;
    bool privileged;
    bool ended;
    bool limited;
  };
  for (const Row& row :
       {Row{10, false, false, true}, Row{600, false, true, false}, Row{600, true, false, false}}) {
    INFO(row.files << " files, privileged: " << row.privileged);
    const Container container(folder, row.files, row.privileged);
    for (int look = 0; look < 2; ++look) {
      const auto limited = limit_own_files(container.process);
      INFO((limited.ok() ? "" : limited.error().message));
      CHECK(limited.ok() == !row.ended);
      CHECK((limited.ok() || limited.error().code == ErrorCode::kResourceExhausted));
    }
    struct statvfs now {};
    REQUIRE(::statvfs(("/proc/" + std::to_string(container.process) + "/root" + folder).c_str(), &now) == 0);
    CHECK((now.f_files == kMostOwnFiles) == row.limited);
    CHECK(now.f_blocks * now.f_frsize == 64 << 20);
  }
  CHECK(limit_own_files(1 << 30).ok());  // the process does not exist
  std::filesystem::remove(folder);
}

TEST_CASE("a container cannot hide its mounts from the limit") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  std::string folder = (std::filesystem::temp_directory_path() / "coxswain-hidden-XXXXXX").string();
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  for (const auto hide : {change_root, end_first_thread}) {
#ifdef __SANITIZE_THREAD__
    if (hide == end_first_thread) continue;  // TSan allows no new thread after fork()
#endif
    const Container container(folder, 600, false, hide);
    const std::string mountinfo = "/proc/" + std::to_string(container.process) + "/mountinfo";
    while (read_file(mountinfo).value_or("").contains(folder)) ::usleep(1000);
    const Result<void> limited = limit_own_files(container.process);
    CHECK_THAT(limited.ok() ? "" : limited.error().message, Catch::Contains("more than 512 files"));
  }
  const Container deep(folder, 0, false, mount_deep_inside);
  ::waitpid(deep.process, nullptr, WUNTRACED);
  const Result<void> limited = limit_own_files(deep.process);
  CHECK_THAT(limited.ok() ? "" : limited.error().message, Catch::Contains("too long"));
  std::filesystem::remove(folder);
}

TEST_CASE("only file systems in memory that the node has not mounted are limited") {
  const std::string node =
      "21 1 0:20 / / rw - ext4 /dev/sda rw\n22 21 0:30 / /run rw shared:5 - tmpfs tmpfs rw\n";
  const std::pair<std::string, std::string> rows[] = {
      {"9 8 0:50 / /dev rw,nosuid - tmpfs tmpfs rw,size=65536k,mode=755", "/dev 0:50"},
      {"9 8 0:50 / /my\\040dev rw shared:1 master:2 - tmpfs tmpfs rw", "/my dev 0:50"},
      {"9 8 0:50 / /dev rw - tmpfs tmpfs rw,nr_inodes=512", ""},
      {"9 8 0:50 / /dev rw - tmpfs tmpfs rw,nr_inodes=513", "/dev 0:50"},
      {"9 8 0:50 / /dev rw - tmpfs tmpfs rw,nr_inodes=0", "/dev 0:50"},  // no limit
      {"9 8 0:50 / /proc/acpi ro - tmpfs tmpfs ro", ""},
      {"9 8 0:30 / /dev rw - tmpfs tmpfs rw", ""},   // a folder of the host
      {"9 8 0:50 /a /dev rw - tmpfs tmpfs rw", ""},  // a bind mount of a subfolder
      {"9 8 0:6 / /dev rw - devtmpfs udev rw", ""},  // the host's /dev
      {"9 8 0:51 / /dev/pts rw - devpts devpts rw", ""},
      {"9 8 0:50 / /dev rw tmpfs", ""},
      {"", ""},
  };
  for (const auto& [mount, expected] : rows) {
    INFO(mount);
    const auto found = own_memory("8 1 0:40 / / rw - overlay overlay rw\n" + mount + "\n", node);
    REQUIRE(found.ok());
    CHECK((found->empty() ? "" : found->front().path + " " + found->front().device) == expected);
  }
}
