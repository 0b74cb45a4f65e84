#include "services/kubelet/pods/usage_meter.h"

#include <unistd.h>

#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/control_groups.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/pods/footprint.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/runtime/host/container_group.h"

namespace coxswain::kubelet {
namespace {

// The number in the line of `text` that begins with `key`.
std::optional<std::int64_t> number_behind(const std::string& text, std::string_view key) {
  for (const std::string& line : split(text, '\n')) {
    if (!line.starts_with(key)) continue;
    const std::string_view rest = trim(std::string_view(line).substr(key.size()));
    return parse_int64(rest.substr(0, rest.find(' ')));
  }
  return std::nullopt;
}

std::optional<std::int64_t> number_in_file(const std::string& path, std::string_view key = "") {
  return number_behind(read_file(path).value_or(""), key);
}

// cgroup v1 and v2 use different file names, so the files in the folder show the version.
std::optional<std::int64_t> cpu_ns_in(const std::string& folder) {
  if (const auto ns = number_in_file(folder + "/cpuacct.usage")) return ns;
  if (const auto us = number_in_file(folder + "/cpu.stat", "usage_usec ")) return *us * 1000;
  return std::nullopt;
}

// The folder of the container's cgroup for one controller; "": there is none.
std::string container_folder(const std::string& groups, const std::string& id, const std::string& mount,
                             const std::string& controller) {
  const GroupFolder found = find_control_group(groups, controller, mount);
  const std::string path = container_group(found.path, id);
  // A node that is a container itself may see only the lower part of the hierarchy.
  for (std::size_t from = 0; from < path.size(); from = path.find('/', from + 1)) {
    if (::access((found.root + path.substr(from)).c_str(), F_OK) == 0) return found.root + path.substr(from);
  }
  return "";
}

// The api-server waits 3 s for a summary, which can need two samples and a second between them.
std::optional<GroupUsage> ask_for_usage(Runtime& runtime, const std::string& id, std::int64_t began_ms) {
  constexpr std::int64_t kMostMs = 500;
  if (system_clock().now_ms() - began_ms > kMostMs) return std::nullopt;
  const Result<RuntimeUsage> usage = runtime.usage(id);
  if (!usage.ok()) return std::nullopt;
  return GroupUsage{usage->cpu_ns, usage->working_set_bytes, system_clock().now_ms()};
}

}  // namespace

std::optional<GroupUsage> read_container_usage(const std::string& groups, const std::string& id,
                                               const std::string& mount) {
  const std::string of_cpu = container_folder(groups, id, mount, "cpuacct");
  const std::string of_memory = container_folder(groups, id, mount, "memory");
  if (of_cpu.empty() || of_memory.empty()) return std::nullopt;
  const auto memory = working_set_in(of_memory), cpu = cpu_ns_in(of_cpu);
  if (!cpu || !memory) return std::nullopt;
  return GroupUsage{*cpu, *memory, system_clock().now_ms()};
}

std::optional<GroupUsage> read_node_usage(const std::string& mount, const std::string& meminfo) {
  auto memory = working_set_in(mount + "/memory");
  if (!memory) memory = working_set_in(mount);
  const auto kib = [&](const char* key) { return number_behind(meminfo, key).value_or(0); };
  // In cgroup v2, the root cgroup of a machine does not count memory.
  if (!memory && kib("MemTotal:") > 0)
    memory = (kib("MemTotal:") - kib("MemFree:") - kib("Inactive(file):")) * 1024;
  auto cpu = cpu_ns_in(mount + "/cpuacct");
  if (!cpu) cpu = cpu_ns_in(mount);
  if (!cpu || !memory) return std::nullopt;
  return GroupUsage{*cpu, *memory, system_clock().now_ms()};
}

UsageSample sample_usage(const PodManager& pods, Runtime& runtime) {
  UsageSample sample{system_clock().now_ms(),
                     system_clock().unix_ms(),
                     read_node_usage(kGroupsMount, read_file("/proc/meminfo").value_or("")),
                     {}};
  for (const auto& pod : pods.pods()) {
    const std::shared_ptr<const Footprint> footprint = pods.footprint(pod->metadata.uid);
    if (footprint == nullptr) continue;
    PodUsage used{pod->metadata.namespace_, pod->metadata.name, {}};
    for (const Footprint::Container& c : footprint->containers) {
      if (!c.running) continue;
      if (const auto usage = c.process != 0 ? read_container_usage(groups_of(c), c.id, kGroupsMount)
                                            : ask_for_usage(runtime, c.id, sample.now_ms))
        used.containers[c.name] = {*usage, c.id, c.started_ms};
    }
    if (!used.containers.empty()) sample.pods[pod->metadata.uid] = std::move(used);
  }
  return sample;
}

json::Value UsageMeter::summary(const std::string& node_name, const PodManager& pods, Runtime& runtime,
                                const std::stop_token& stop) {
  const std::lock_guard lock(mutex_);
  UsageSample now = sample_usage(pods, runtime);
  remember_sample(history_, now);
  if (const std::int64_t window_ms = now.now_ms - history_.front().now_ms; window_ms < kShortestWindowMs) {
    sleep_for_ms(kShortestWindowMs - window_ms, stop);
    now = sample_usage(pods, runtime);
    remember_sample(history_, now);
  }
  return usage_summary(node_name, history_.front(), now);
}

}  // namespace coxswain::kubelet
