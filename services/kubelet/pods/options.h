// The options of the PodManager and its parts.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libs/api/rules/host_ports.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/result.h"
#include "services/kubelet/core/etc_files.h"
#include "services/kubelet/core/eviction.h"
#include "services/kubelet/core/remains.h"
#include "services/kubelet/core/resources.h"
#include "services/kubelet/runtime/containers.h"

namespace coxswain::kubelet {

struct PodManagerOptions {
  std::string node_name;
  std::string host_ip;
  NodeCapacity node;
  std::map<std::string, std::string> allocatable;              // may be newer than the Node object
  std::set<std::uint16_t> reserved_ports = api::kDaemonPorts;  // host ports that no pod gets
  std::vector<std::string> allowed_sysctls;                    // sysctls allowed in addition to the safe ones
  DnsSettings dns;
  std::string seccomp_dir = "/var/lib/kubelet/seccomp";  // Kubernetes' default; see seccomp_file()
  int workers = 12;                                      // extra workers start while some are blocked
  std::int64_t relist_ms = 10'000;
  std::int64_t eviction_ms = 10'000;  // the time between two checks for pods to evict
  // Returns the resources that are below their eviction thresholds now. Memory comes before disks.
  std::function<std::vector<Shortage>()> shortages;
  std::size_t most_remains_bytes = kMostRemainsBytes;
  // Called with each running sandbox, before the pod's containers start. If it fails, they do not start.
  std::function<Result<void>(const ObservedContainer& sandbox)> prepare;
  // Called with each running sandbox and container, at least once soon after it starts.
  std::function<void(const ObservedContainer&)> limit;
  const Clock* clock = &system_clock();  // the clock for back-offs, deadlines and grace periods
};

}  // namespace coxswain::kubelet
