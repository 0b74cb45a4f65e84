#include "services/kubelet/node/process_limit.h"

#include <catch2/catch.hpp>

using namespace coxswain::kubelet;

TEST_CASE("the control group of all pods is found in each version of control groups") {
  struct Case {
    const char* groups;
    const char* found;
  };
  for (const Case& c : std::initializer_list<Case>{
           {"0::/coxswain/0123\n", "/sys/fs/cgroup/coxswain"},
           {"0::/coxswain.slice/docker-0123.scope\n", "/sys/fs/cgroup/coxswain.slice"},
           {"9:pids:/coxswain/0123\n2:cpu:/coxswain/0123\n0::/coxswain/0123\n",
            "/sys/fs/cgroup/pids/coxswain"},
           {"9:pids:/coxswain/0123\n0::/system.slice/docker.service\n", "/sys/fs/cgroup/pids/coxswain"},
           {"9:pids:/\n0::/coxswain/0123\n", ""},  // the process is exiting
           {"0::/docker/0123\n", ""},              // a container from an earlier release
           {"0::/coxswains/0123\n", ""},
           {"0::/../coxswain/0123\n", ""},
           {"", ""}}) {
    INFO(c.groups);
    CHECK(pods_group(c.groups) == c.found);
  }
}

TEST_CASE("the group OOM kill applies to one container, never to a pod or to all pods") {
  for (const auto& [groups, file] : std::initializer_list<std::pair<const char*, const char*>>{
           {"0::/coxswain/0123\n", "/sys/fs/cgroup/coxswain/0123/memory.oom.group"},
           {"0::/coxswain/0123/inner/most\n", "/sys/fs/cgroup/coxswain/0123/memory.oom.group"},
           {"0::/coxswain.slice/docker-0123.scope\n",
            "/sys/fs/cgroup/coxswain.slice/docker-0123.scope/memory.oom.group"},
           {"9:pids:/coxswain/0123\n0::/system.slice/docker.service\n", ""},
           {"9:pids:/coxswain/0123\n", ""},
           {"0::/coxswain\n", ""},
           {"0::/coxswain/\n", ""},
           {"0::/docker/0123\n", ""},
           {"", ""}}) {
    INFO(groups);
    CHECK(end_together_file(groups) == file);
  }
}
