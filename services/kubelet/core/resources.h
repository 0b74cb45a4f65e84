// Converts requests and limits to kernel settings. Pure.
// Formulas: Kubernetes' documentation "Resource Management for Pods and Containers" and, for the OOM
// score, "Node-pressure Eviction" (node out of memory behaviour).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

struct NodeCapacity {
  std::int64_t milli_cpu = 1000;
  std::int64_t memory_bytes = 1 << 30;
  int lowest_oom_score_adj = -1000;  // a lower score would make every container start fail
  std::int64_t processes = 32'768;   // threads count, too
  bool app_armor = false;            // whether the runtime can apply AppArmor profiles
  bool ipc_settings = true;  // whether a sandbox may have IPC sysctls; some nested machines forbid them
  std::map<std::string, std::string> allocatable{};
};

// Thousandths: "250m" is 250, "2" is 2000, "1Ki" is 1024000. nullopt: not a quantity.
std::optional<std::int64_t> quantity_milli(const std::string& text);
std::optional<std::int64_t> resource_milli(const std::map<std::string, std::string>& list,
                                           const std::string& name);

// The limit of the pod as a whole (spec.resources); 0: it has none.
std::int64_t shared_limit_milli(const v1::Pod& pod, const std::string& name);

// The process limit of all pods together, and the process limit of each container of `pod`. A pod's limit is
// divided among its containers.
std::int64_t most_processes(const NodeCapacity& node);
std::int64_t most_processes(const v1::Pod& pod, const NodeCapacity& node);

// The limit on processes, timers and queued signals of a user id, as set in containers. The kernel counts
// them per user id, on the node and in all containers together. Users and daemons of the node have the usual
// limit, half of the kernel's maximum. The limit in containers is lower, so that pods cannot exhaust the
// node's limit.
std::int64_t most_of_user(const NodeCapacity& node);

struct ResourceSettings : ContainerSize {
  int oom_score_adj = 0;
};

// A pod has no cgroup of its own, so its limits are divided among the containers that run together.
ResourceSettings resource_settings(const v1::Pod& pod, const v1::Container& container,
                                   const NodeCapacity& node);

// resourceFieldRef: the value divided by `divisor`, rounded up. nullopt: unknown resource.
std::optional<std::string> resource_field(const v1::Pod& pod, const v1::Container& container,
                                          const std::string& resource, const std::string& divisor,
                                          const NodeCapacity& node);

}  // namespace coxswain::kubelet
