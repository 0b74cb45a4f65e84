#include "services/kubelet/pods/footprint.h"

#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <thread>

#include "libs/common/files/descriptor.h"

using namespace coxswain::kubelet;
using coxswain::Descriptor;

namespace {

std::filesystem::path path_to_delete() {
  return std::filesystem::temp_directory_path() / ("coxswain-open-" + std::to_string(::getpid()));
}

std::int64_t own_deleted_files() {
  struct stat folder {};
  ::stat(path_to_delete().parent_path().c_str(), &folder);
  Use use;  // the temporary folder may be in a container
  DeletedFiles().add_process(std::to_string(::getpid()), folder.st_dev, use, use, {});
  return use.files;
}

Descriptor open_and_delete() {
  Descriptor file(::open(path_to_delete().c_str(), O_RDWR | O_CREAT, 0600));
  std::filesystem::remove(path_to_delete());
  return file;
}

}  // namespace

TEST_CASE("the memory of a container is read in both versions of control groups") {
  const auto mount =
      std::filesystem::temp_directory_path() / ("coxswain-groups-" + std::to_string(::getpid()));
  const auto first = mount / "memory/coxswain/abc", second = mount / "coxswain.slice/docker-abc.scope";
  std::filesystem::create_directories(first);
  std::filesystem::create_directories(second);
  std::ofstream(first / "memory.usage_in_bytes") << "1000\n";
  std::ofstream(first / "memory.stat") << "inactive_file 1\ntotal_inactive_file 300\n";
  std::ofstream(second / "memory.current") << "5000\n";
  std::ofstream(second / "memory.stat") << "anon 7\ninactive_file 400\nactive_file 9\n";
  CHECK(working_set_bytes("5:pids:/coxswain/abc\n4:memory:/coxswain/abc\n0::/coxswain/abc\n", mount) == 700);
  CHECK(working_set_bytes("0::/coxswain.slice/docker-abc.scope\n", mount) == 4600);
  CHECK(working_set_bytes("0::/coxswain.slice/docker-abc.scope/init.scope\n", mount) == 4600);
  CHECK(working_set_bytes("0::/user.slice/docker-abc.scope\n", mount) == 0);
  CHECK(working_set_bytes("", mount) == 0);
  std::ofstream(second / "pids.current") << "12\n";
  CHECK(count_processes("0::/coxswain.slice/docker-abc.scope/init.scope\n", mount) == 12);
  CHECK(count_processes("0::/user.slice/docker-abc.scope\n", mount) == 0);
  std::filesystem::remove_all(mount);
}

TEST_CASE("the zombies in a shared PID namespace count for their pod") {
  int ready[2];
  REQUIRE(::pipe(ready) == 0);
  const auto sandbox = static_cast<pid_t>(::syscall(SYS_clone, CLONE_NEWPID | SIGCHLD, 0, 0, 0, 0));
  if (sandbox == 0) {
    for (int i = 0; i < 20; ++i) {
      const auto child = static_cast<pid_t>(::syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0));
      if (child == 0) ::_exit(0);
      siginfo_t ended;
      ::waitid(P_PID, child, &ended, WEXITED | WNOWAIT);
    }
    ::close(ready[1]);
    ::pause();
  }
  ::close(ready[1]);
  char none = 0;
  CHECK(::read(ready[0], &none, 1) == 0);
  ::close(ready[0]);
  if (sandbox < 0) {
    WARN("skipped: a PID namespace needs root");
    return;
  }
  v1::Pod pod;
  const Footprint footprint{.containers = {}, .sandbox_processes = {sandbox}};
  ProcessCensus census;
  CHECK(measure_processes(pod, footprint, census).folder.processes == 0);
  pod.spec.shareProcessNamespace = true;
  CHECK(measure_processes(pod, footprint, census).folder.processes == 21);
  ::kill(sandbox, SIGKILL);
  ::waitpid(sandbox, nullptr, 0);
}

TEST_CASE("a deleted file counts once for as long as a process has it open") {
  const std::int64_t others = own_deleted_files();
  std::ofstream first(path_to_delete()), second(path_to_delete());
  CHECK(own_deleted_files() == others);
  std::filesystem::remove(path_to_delete());
  CHECK(own_deleted_files() == others + 1);
  first.close();
  second.close();
  CHECK(own_deleted_files() == others);
}

TEST_CASE("a deleted file counts for as long as it is mapped into memory") {
  if (::geteuid() != 0) {
    WARN("skipped: only root can look at mapped files");
    return;
  }
  const std::int64_t others = own_deleted_files();
  void* mapped = ::mmap(nullptr, 1, PROT_NONE, MAP_SHARED, open_and_delete().get(), 0);
  REQUIRE(mapped != MAP_FAILED);
  CHECK(own_deleted_files() == others + 1);
  ::munmap(mapped, 1);
  CHECK(own_deleted_files() == others);
}

TEST_CASE("a deleted file counts when a thread with its own descriptor table has it open") {
  const std::int64_t others = own_deleted_files();
  std::int64_t counted = 0;
  std::thread([&] {
    if (::unshare(CLONE_FILES) != 0) return void(counted = -1);
    const Descriptor file = open_and_delete();
    counted = own_deleted_files();
  }).join();
  if (counted < 0) {
    WARN("skipped: this container forbids unshare()");
    return;
  }
  CHECK(counted == others + 1);
}

TEST_CASE("a deleted file counts for as long as it is mounted as a subPath") {
  VolumeManager volumes(path_to_delete().string() + "-node");
  const std::string pod = volumes.pod_dir("uid"), file = pod + "/file", point = pod + "/subpaths/c/0";
  std::filesystem::create_directories(pod + "/subpaths/c");
  std::ofstream(file) << "data";
  std::ofstream(point) << "";
  if (::mount(file.c_str(), point.c_str(), nullptr, MS_BIND, nullptr) == 0) {
    PodUse kept, deleted;
    volumes.release_sub_paths("uid", "c");
    CHECK_FALSE(std::filesystem::exists(point));
    add_deleted_files(kept, {}, "uid", volumes, {});
    std::filesystem::remove(file);
    add_deleted_files(deleted, {}, "uid", volumes, {});
    CHECK(kept.folder.files == 0);
    CHECK(deleted.folder.files == 1);
  } else {
    WARN("skipped: this process cannot mount");
  }
  std::filesystem::remove_all(volumes.root_dir());
}

TEST_CASE("a container does not hide its memory by ending its first thread") {
  const auto mount =
      std::filesystem::temp_directory_path() / ("coxswain-hidden-" + std::to_string(::getpid()));
  const auto group =
      mount / "memory" / GENERATE(as<std::string>(), "coxswain/c0ffee", "coxswain.slice/docker-c0ffee.scope");
  std::filesystem::create_directories(group);
  std::ofstream(group / "memory.usage_in_bytes") << "1000\n";
  std::ofstream(group / "memory.stat") << "inactive_file 1\ntotal_inactive_file 300\n";
  const std::string shown = "4:memory:/\n2:cpuacct:/\n";
  CHECK(working_set_bytes(with_hidden_group(shown, "c0ffee", mount), mount) == 700);
  CHECK(working_set_bytes(with_hidden_group(shown, "0ther", mount), mount) == 0);
  std::filesystem::remove_all(mount);
}
