// Reads the usage of the node and its containers from their cgroups (v1 or v2). It asks the container runtime
// only about containers without a visible process, and reads nothing while no client asks.
#pragma once

#include <deque>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "services/kubelet/core/usage.h"

namespace coxswain::kubelet {

class PodManager;
class Runtime;

// `groups` is the text of /proc/PID/cgroup, and `mount` is the folder where cgroups are mounted.
// Runtimes name the cgroup of a container after its `id`. nullopt: the process is in no such cgroup.
std::optional<GroupUsage> read_container_usage(const std::string& groups, const std::string& id,
                                               const std::string& mount);
// `meminfo` is the text of /proc/meminfo.
std::optional<GroupUsage> read_node_usage(const std::string& mount, const std::string& meminfo);

// Reads four small files for each container.
UsageSample sample_usage(const PodManager& pods, Runtime& runtime);

// Thread-safe.
class UsageMeter {
 public:
  // See usage_summary(). It waits for a second when no client has asked in the last minute.
  json::Value summary(const std::string& node_name, const PodManager& pods, Runtime& runtime,
                      const std::stop_token& stop);

 private:
  std::mutex mutex_;
  std::deque<UsageSample> history_;  // guarded by mutex_
};

}  // namespace coxswain::kubelet
