#include "services/kubelet/pods/footprint.h"

#include <catch2/catch.hpp>

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

using namespace coxswain::kubelet;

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
  std::filesystem::remove_all(mount);
}

TEST_CASE("a deleted file counts once for as long as a process has it open") {
  const auto path = std::filesystem::temp_directory_path() / ("coxswain-open-" + std::to_string(::getpid()));
  struct stat folder {};
  REQUIRE(::stat(path.parent_path().c_str(), &folder) == 0);
  const auto deleted_files = [&] {
    Use use;  // the temporary folder may be in a container
    DeletedFiles().add_process(std::to_string(::getpid()), folder.st_dev, use, use, {});
    return use.files;
  };
  const std::int64_t others = deleted_files();
  std::ofstream first(path), second(path);
  CHECK(deleted_files() == others);
  std::filesystem::remove(path);
  CHECK(deleted_files() == others + 1);
  first.close();
  second.close();
  CHECK(deleted_files() == others);
}
