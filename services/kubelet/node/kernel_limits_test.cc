#include "services/kubelet/node/kernel_limits.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>

namespace coxswain::kubelet {
namespace {

namespace fs = std::filesystem;

TEST_CASE("limits that pods share with the node are raised and never lowered") {
  std::string dir = (fs::temp_directory_path() / "coxswain-limits-XXXXXX").string();
  REQUIRE(::mkdtemp(dir.data()) != nullptr);
  fs::create_directories(dir + "/fs/epoll");
  fs::create_directories(dir + "/fs/inotify");
  const auto read = [&](const std::string& name) {
    std::int64_t value = 0;
    std::ifstream(dir + "/" + name) >> value;
    return value;
  };
  fs::create_directories(dir + "/net/ipv4/neigh/default");
  std::ofstream(dir + "/net/ipv4/neigh/default/gc_thresh3") << "1024\n";
  std::ofstream(dir + "/net/ipv4/tcp_max_orphans") << "16384\n";
  std::ofstream(dir + "/fs/epoll/max_user_watches") << "5491066\n";
  std::ofstream(dir + "/fs/inotify/max_user_instances") << "2000000\n";
  std::ofstream(dir + "/fs/aio-max-nr") << "65536\n";
  std::ofstream(dir + "/fs/pipe-user-pages-soft") << "16384\n";
  std::ofstream(dir + "/fs/file-max") << "9223372036854775807\n";
  fs::create_directories(dir + "/kernel");
  std::ofstream(dir + "/kernel/pid_max") << "32768\n";
  CHECK(raise_kernel_limits(dir) == "fs/inotify/max_user_watches");  // this limit's file is missing
  CHECK(read("fs/epoll/max_user_watches") == 1'000'000'000);
  CHECK(read("fs/inotify/max_user_instances") == 2'000'000);
  CHECK(read("fs/aio-max-nr") == 1'000'000'000);
  CHECK(read("fs/pipe-user-pages-soft") == 1'000'000'000);
  CHECK(read("fs/file-max") == 9'223'372'036'854'775'807);
  CHECK(read("net/ipv4/neigh/default/gc_thresh3") == 65'536);
  CHECK(read("net/ipv4/tcp_max_orphans") == 1'000'000'000);
  CHECK(read("kernel/pid_max") == 4'194'304);
  fs::remove_all(dir);
}

}  // namespace
}  // namespace coxswain::kubelet
