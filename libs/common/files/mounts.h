// Finds and removes the mounts below a folder. Paths are compared in canonical form: symlinks, "//", a
// trailing slash and spaces make no difference.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain {

// The mount points in the text of /proc/self/mountinfo, oldest first. kCorruption: a line is not understood.
Result<std::vector<std::string>> parse_mountinfo(std::string_view text);

// The mount points below `folder`, without the folder itself, oldest first. kNotFound: there is no such
// folder. After any other error it is unknown what is mounted there, so nothing may be deleted.
Result<std::vector<std::string>> mounts_below(const std::string& folder);

// Unmounts `point` and all that is mounted below it, without propagation: otherwise the kernel could also
// unmount the host's original of a shared bind mount. On failure, returns false and sets errno.
bool unmount(const std::string& point);

// Unmounts everything below `folder`, as unmount() does. Ok only when no mount is left.
Result<void> unmount_below(const std::string& folder);

// Whether `path` itself is a mount point. Does not follow a symlink.
bool is_mount_point(const std::string& path);

}  // namespace coxswain
