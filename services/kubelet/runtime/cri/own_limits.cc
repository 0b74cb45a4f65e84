#include "services/kubelet/runtime/cri/own_limits.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "libs/common/base/strings.h"
#include "libs/common/files/control_groups.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/runtime/containers.h"
#include "services/kubelet/runtime/cri/requests.h"
#include "services/kubelet/runtime/host/container_group.h"

namespace coxswain::kubelet::cri {
namespace {

constexpr rlim_t kMessageQueueBytes = 400 << 10;  // the node has twice as much by default

std::string proc_file(pid_t process, const char* name) {
  return read_file("/proc/" + std::to_string(process) + "/" + name).value_or("");
}

// Parses the word at `index` after `title` in a /proc file.
std::optional<std::int64_t> number_behind(const std::string& text, std::string_view title, int index) {
  const std::size_t at = text.find(title);
  if (at == std::string::npos) return std::nullopt;
  std::istringstream words(text.substr(at + title.size()));
  std::string word;
  for (int i = 0; i <= index; ++i) words >> word;
  return parse_int64(word);
}

Result<void> set_in_group(const std::string& folder, const std::string& name, const std::string& value) {
  if (folder.empty())
    return make_error(ErrorCode::kIo, "there is no cgroup with " + name + ": enable it in the kernel");
  return write_setting(folder + "/" + name, value);
}

// These limits apply per uid, not per container: other processes with the same uid count, too.
Result<void> lower_user_limits(pid_t process, std::int64_t most) {
  const auto many = static_cast<rlim_t>(most);
  for (const auto& [resource, limit] :
       {std::pair{RLIMIT_NPROC, many}, {RLIMIT_SIGPENDING, many}, {RLIMIT_MSGQUEUE, kMessageQueueBytes}}) {
    rlimit now{};
    const bool known = ::prlimit(process, resource, nullptr, &now) == 0;
    now = {std::min(now.rlim_cur, limit), std::min(now.rlim_max, limit)};
    if (!known || ::prlimit(process, resource, &now, nullptr) != 0)
      return make_error(ErrorCode::kIo, std::string("cannot limit the processes and signals of a user: ") +
                                            std::strerror(errno));
  }
  return {};
}

// Whether the process of a sandbox is that of gVisor or of a virtual machine. Returns false if unsure.
bool runs_whole_pod(pid_t sandbox) {
  const std::string status = proc_file(sandbox, "status");
  return !status.starts_with("Name:\tpause\n") && number_behind(status, "\nThreads:", 0) > 1 &&
         number_behind(status, "\nUid:", 0) != kSandboxUser;
}

std::string prepared_group(const std::string& id) {
  return "/sys/fs/cgroup/pids/" + std::string(kPodsGroup) + "/" + url_encode(id);
}

}  // namespace

bool has_unified_groups() { return ::access("/sys/fs/cgroup/cgroup.controllers", F_OK) == 0; }

std::string group_folder(const std::string& groups, const std::string& id, const std::string& controller) {
  const GroupFolder found = find_control_group(groups, controller);
  const std::string container = container_group(found.path, id);
  return container.empty() ? "" : found.root + container;
}

Result<void> prepare_process_limit(const std::string& id, std::int64_t most) {
  if (most <= 0 || has_unified_groups()) return {};
  std::error_code told_below;
  std::filesystem::create_directories(prepared_group(id), told_below);
  return set_in_group(prepared_group(id), "pids.max", std::to_string(most));
}

void remove_prepared_limit(const std::string& id) { ::rmdir(prepared_group(id).c_str()); }

Result<void> limit_shim(pid_t sandbox, std::int64_t user_limit) {
  const auto parent =
      static_cast<pid_t>(number_behind(proc_file(sandbox, "status"), "\nPPid:", 0).value_or(0));
  if (user_limit <= 0 || !proc_file(parent, "comm").starts_with("containerd-shim")) return {};
  return lower_user_limits(parent, user_limit);
}

Result<void> ensure_limits(pid_t process, const std::string& id, std::int64_t pids_limit,
                           std::int64_t user_limit) {
  if (pids_limit > 0) {
    const std::string group = group_folder(read_control_groups(process), id, "pids");
    COX_RETURN_IF_ERROR(set_in_group(group, "pids.max", std::to_string(pids_limit)));
  }
  const auto hard = number_behind(proc_file(process, "limits"), "Max processes", 1);
  if (user_limit <= 0 || (hard && *hard <= user_limit)) return {};
  return lower_user_limits(process, user_limit);
}

// Sets the same limits that a Docker sandbox has.
Result<void> limit_sandbox(pid_t process, const std::string& id) {
  if (process == 0 || runs_whole_pod(process)) return {};
  const std::string groups = read_control_groups(process), bytes = std::to_string(32 << 20);
  const auto set = [&](const char* controller, const char* name, const std::string& value) {
    return set_in_group(group_folder(groups, id, controller), name, value);
  };
  COX_RETURN_IF_ERROR(set("pids", "pids.max", "64"));
  if (has_unified_groups()) {
    COX_RETURN_IF_ERROR(set("memory", "memory.max", bytes));
    return set("cpu", "cpu.max", "250000 1000000");
  }
  COX_RETURN_IF_ERROR(set("memory", "memory.limit_in_bytes", bytes));
  COX_RETURN_IF_ERROR(set("cpu", "cpu.cfs_period_us", "1000000"));
  return set("cpu", "cpu.cfs_quota_us", "250000");
}

}  // namespace coxswain::kubelet::cri
