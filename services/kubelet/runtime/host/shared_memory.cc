#include "services/kubelet/runtime/host/shared_memory.h"

#include <sys/mount.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <vector>

#include "libs/common/files/mounts.h"

namespace coxswain::kubelet {

// Uses the runtime's own mount, because a program of the pod could redirect a path inside the sandbox.
Result<void> limit_shared_files(const std::string& end) {
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> mounts, mounts_below("/"));
  const auto found = std::find_if(mounts.begin(), mounts.end(),
                                  [&](const std::string& mount) { return mount.ends_with(end); });
  if (found == mounts.end()) return {};
  struct statvfs now {};
  if (::statvfs(found->c_str(), &now) == 0 && now.f_files <= kMostSharedFiles) return {};
  const std::string limit = "nr_inodes=" + std::to_string(kMostSharedFiles);
  if (::mount(nullptr, found->c_str(), nullptr, MS_REMOUNT | MS_NOSUID | MS_NODEV | MS_NOEXEC,
              limit.c_str()) != 0)
    return make_error(ErrorCode::kIo,
                      "cannot limit the number of files in " + *found + ": " + std::strerror(errno));
  return {};
}

}  // namespace coxswain::kubelet
