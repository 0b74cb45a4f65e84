#include "services/kubelet/node/kernel_limits.h"

#include <cstdint>
#include <fstream>

#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

struct Limit {
  const char* name;
  std::int64_t least;
  bool of_machine = false;  // the setting exists only in the machine's own network namespace
};

constexpr Limit kLimits[] = {
    {"fs/epoll/max_user_watches", 1'000'000'000},  // each connection needs a watch
    {"fs/inotify/max_user_instances", 1'000'000},
    {"fs/inotify/max_user_watches", 1'000'000'000},
    {"fs/aio-max-nr", 1'000'000'000},            // all databases on the machine share this limit
    {"fs/pipe-user-pages-soft", 1'000'000'000},  // above this limit, new pipes are small
    {"fs/file-max", 1'000'000'000},
    // A process can hold three PIDs: its own, and those of the dead leaders of its group and session. The
    // limits of pods count it once. systemd sets the same value, which is the highest.
    {"kernel/pid_max", 4'194'304},
    // Orphaned connections, which a process has closed before the peer has read everything. Above this
    // number, the kernel resets such connections of all programs, and their clients lose the end of an
    // answer.
    {"net/ipv4/tcp_max_orphans", 1'000'000'000, true},
    // The node and all pods share one neighbour table, which usually has 1,024 entries.
    {"net/ipv4/neigh/default/gc_thresh3", 65'536, true},
    {"net/ipv4/neigh/default/gc_thresh2", 32'768, true},
    {"net/ipv4/neigh/default/gc_thresh1", 8'192, true},
};

bool raise(const std::string& path, const Limit& limit) {
  std::int64_t now = 0;
  if (!(std::ifstream(path) >> now)) return limit.of_machine;
  return now >= limit.least || write_setting(path, std::to_string(limit.least)).ok();
}

}  // namespace

std::string raise_kernel_limits(const std::string& proc_sys) {
  std::string failed;
  for (const Limit& limit : kLimits) {
    if (!raise(proc_sys + "/" + limit.name, limit))
      failed += (failed.empty() ? "" : ", ") + std::string(limit.name);
  }
  return failed;
}

void share_kernel_limits() {
  if (const std::string low = raise_kernel_limits(); !low.empty())
    log_warning(
        "a pod can use up limits of the kernel that the daemons of this node share: raise them with sysctl",
        {{"limits", low}});
}

}  // namespace coxswain::kubelet
