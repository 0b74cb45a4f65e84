// Deletes a folder recursively, but never touches a file system that is mounted below it.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain {

// Succeeds if there is no such folder. Fails, before anything is deleted, while something is mounted below
// `path` (see unmount_below()), when the table of mounts cannot be read, and when `path` is a link or a mount
// point. Each folder is opened relative to its parent's descriptor, and the kernel refuses to cross mounts or
// follow symlinks. So concurrent changes cannot redirect the deletion. Memory and descriptor usage do not
// depend on the depth. After an error it may be called again.
Result<void> remove_tree(const std::string& path);

}  // namespace coxswain
