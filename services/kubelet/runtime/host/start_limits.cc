#include "services/kubelet/runtime/host/start_limits.h"

#include <algorithm>
#include <atomic>
#include <thread>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/contain.h"
#include "services/kubelet/runtime/host/container_group.h"
#include "services/kubelet/runtime/host/end_process.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kPollMs = 200;
constexpr std::int64_t kLeastMemoryBytes = 32 << 20;           // runc needs about 5 MiB
constexpr std::int64_t kFreeCpuUs = 2'000'000;                 // runc needs about 20 ms
constexpr std::int64_t kNoLimitAbove = std::int64_t{1} << 62;  // how cgroup v1 shows "no limit"

// Returns 0 for a missing file. A controller is in cgroup v1 or in v2, so the two readings can be added.
std::int64_t number_in(const std::string& file) {
  const std::string text = read_file(file).value_or("");
  const std::string_view line = std::string_view(text).substr(0, text.find('\n'));
  return parse_int64(line.substr(line.rfind(' ') + 1)).value_or(0);  // cpu.stat begins with "usage_usec N"
}

bool begins_with(const std::string& file, std::string_view start) {
  return read_file(file).value_or("").starts_with(start);
}

// The limit is read after the usage. If there is still no limit, the container's process has not started.
bool group_exceeds(const std::string& mount, const std::string& group, const ContainerSize& size) {
  const std::string v2 = mount + group, v1_memory = mount + "/memory" + group;
  const std::int64_t bytes =
      number_in(v2 + "/memory.current") + number_in(v1_memory + "/memory.usage_in_bytes");
  if (size.memory_bytes > 0 && bytes > std::max(size.memory_bytes, kLeastMemoryBytes) &&
      (begins_with(v2 + "/memory.max", "max") ||
       number_in(v1_memory + "/memory.limit_in_bytes") > kNoLimitAbove))
    return true;
  const std::int64_t us =
      number_in(v2 + "/cpu.stat") + number_in(mount + "/cpuacct" + group + "/cpuacct.usage") / 1000;
  return size.cpu_quota_us > 0 && us > kFreeCpuUs &&
         (begins_with(v2 + "/cpu.max", "max") ||
          begins_with(mount + "/cpu" + group + "/cpu.cfs_quota_us", "-1"));
}

}  // namespace

bool start_exceeds_limits(const std::string& id, const ContainerSize& size, const std::string& mount) {
  for (const std::string& group : possible_groups(id)) {
    if (group_exceeds(mount, group, size)) return true;
  }
  return false;
}

Result<void> start_within_limits(Runtime& runtime, const std::string& id, const ContainerSize& size) {
  if (size.memory_bytes == 0 && size.cpu_quota_us == 0) return runtime.start(id);
  std::atomic<bool> killed{false};
  const std::jthread guard([&](std::stop_token stop) {
    contain("limits of a start", [&] {
      while (sleep_for_ms(kPollMs, stop)) {
        if (!start_exceeds_limits(id, size, "/sys/fs/cgroup")) continue;
        killed = true;
        end_container(id);
      }
    });
  });
  Result<void> started = runtime.start(id);
  if (!killed) return started;
  return make_error(ErrorCode::kResourceExhausted,
                    "preparing the container took more than its memory limit, or more than 2 s of CPU "
                    "time: use fewer volumeMounts, or shorter mount paths");
}

}  // namespace coxswain::kubelet
