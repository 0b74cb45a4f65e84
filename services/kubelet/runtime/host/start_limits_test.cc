#include "services/kubelet/runtime/host/start_limits.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <catch2/catch.hpp>

using namespace coxswain::kubelet;

TEST_CASE("a starting container exceeds only requested limits that runc has not set yet") {
  const auto mount =
      std::filesystem::temp_directory_path() / ("coxswain-starts-" + std::to_string(::getpid()));
  const std::string v1 = "memory/coxswain/a/memory.", v2 = "coxswain.slice/docker-a.scope/";
  const std::string none = "9223372036854771712", usage = "cpuacct/coxswain/a/cpuacct.usage";
  using Files = std::map<std::string, std::string>;
  for (const auto& [files, exceeds] : std::vector<std::pair<Files, bool>>{
           {{}, false},
           {{{v1 + "usage_in_bytes", "40000000"}, {v1 + "limit_in_bytes", "50000000"}}, false},
           {{{v1 + "usage_in_bytes", "40000000"}, {v1 + "limit_in_bytes", none}}, true},
           {{{v1 + "usage_in_bytes", "20000000"}, {v1 + "limit_in_bytes", none}}, false},
           {{{usage, "3000000000"}, {"cpu/coxswain/a/cpu.cfs_quota_us", "-1"}}, true},
           {{{usage, "1000000000"}, {"cpu/coxswain/a/cpu.cfs_quota_us", "-1"}}, false},
           {{{usage, "3000000000"}, {"cpu/coxswain/a/cpu.cfs_quota_us", "5000"}}, false},
           {{{v2 + "memory.current", "40000000"}, {v2 + "memory.max", "max"}}, true},
           {{{v2 + "cpu.stat", "usage_usec 3000000\nuser_usec 1"}, {v2 + "cpu.max", "max 100000"}}, true},
           {{{v2 + "cpu.stat", "usage_usec 3000000\nuser_usec 1"}, {v2 + "cpu.max", "5000 100000"}},
            false}}) {
    for (const auto& [name, text] : files) {
      UNSCOPED_INFO(name << ": " << text);
      std::filesystem::create_directories((mount / name).parent_path());
      std::ofstream(mount / name) << text << "\n";
    }
    CHECK(start_exceeds_limits("a", {.cpu_quota_us = 5000, .memory_bytes = 10 << 20}, mount) == exceeds);
    CHECK_FALSE(start_exceeds_limits("a", {}, mount));
    CHECK_FALSE(start_exceeds_limits("a", {.memory_bytes = 64 << 20}, mount));
    std::filesystem::remove_all(mount);
  }
}
