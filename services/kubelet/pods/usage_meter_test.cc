#include "services/kubelet/pods/usage_meter.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <catch2/catch.hpp>

namespace coxswain::kubelet {
namespace {

std::string usage_text(const std::optional<GroupUsage>& usage) {
  return usage ? std::to_string(usage->cpu_ns) + " " + std::to_string(usage->working_set_bytes) : "none";
}

TEST_CASE("container and node usage is read from cgroup v1 and v2") {
  const std::string mount =
      std::filesystem::temp_directory_path() / ("coxswain-usage-" + std::to_string(::getpid()));
  for (const auto& [file, text] : std::map<std::string, std::string>{
           {"/1/cpuacct/cpuacct.usage", "9000\n"},
           {"/1/memory/memory.usage_in_bytes", "8000\n"},
           {"/1/memory/memory.stat", "total_inactive_file 1000\n"},
           {"/1/cpuacct/coxswain/f00d/cpuacct.usage", "42\n"},
           {"/1/memory/coxswain/f00d/memory.usage_in_bytes", "1000\n"},
           {"/1/memory/coxswain/f00d/memory.stat", "inactive_file 1\ntotal_inactive_file 300\n"},
           {"/2/cpu.stat", "usage_usec 77\n"},
           {"/2/a.slice/pod.slice/cri-containerd-f00d.scope/cpu.stat", "usage_usec 5\nuser_usec 4\n"},
           {"/2/a.slice/pod.slice/cri-containerd-f00d.scope/memory.current", "5000\n"},
           {"/2/a.slice/pod.slice/cri-containerd-f00d.scope/memory.stat", "anon 1\ninactive_file 400\n"},
       }) {
    std::filesystem::create_directories(std::filesystem::path(mount + file).parent_path());
    std::ofstream(mount + file) << text;
  }
  struct Row {
    const char *version, *groups, *wanted;
  };
  for (const Row& row : std::vector<Row>{
           {"/1", "4:memory:/coxswain/f00d\n2:cpu,cpuacct:/coxswain/f00d\n0::/other\n", "42 700"},
           {"/1", "4:memory:/docker/node/coxswain/f00d\n2:cpuacct:/docker/node/coxswain/f00d\n", "42 700"},
           {"/1", "4:memory:/\n2:cpuacct:/\n", "none"},  // the PID has been reused
           {"/2", "0::/a.slice/pod.slice/cri-containerd-f00d.scope\n", "5000 4600"},
           {"/2", "0::/a.slice/pod.slice/cri-containerd-f00d.scope/init.scope\n", "5000 4600"},
           {"/2", "0::/gone/f00d\n", "none"},
           {"/2", "", "none"},
       }) {
    INFO(row.groups);
    CHECK(usage_text(read_container_usage(row.groups, "f00d", mount + row.version)) == row.wanted);
  }
  const std::string meminfo = "MemTotal:     10 kB\nMemFree:       3 kB\nInactive(file):   5 kB\n";
  CHECK(usage_text(read_node_usage(mount + "/1", meminfo)) == "9000 7000");
  CHECK(usage_text(read_node_usage(mount + "/2", meminfo)) == "77000 2048");
  CHECK(usage_text(read_node_usage(mount + "/3", meminfo)) == "none");
  std::filesystem::remove_all(mount);
}

}  // namespace
}  // namespace coxswain::kubelet
