// Deletes a folder with everything in it, and never anything of a file system that is mounted there.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain {

// Succeeds if there is no such folder. Fails, before anything is deleted, while something is mounted below
// `path` (see unmount_below()), when the table of mounts cannot be read, and when `path` is a link or a mount
// point. It goes from descriptor to descriptor, and the kernel refuses each step into another mount or
// through a link: changes by other processes cannot lead it elsewhere. Memory and descriptors do not depend
// on how deep the folder is. After an error it may be called again.
Result<void> remove_tree(const std::string& path);

}  // namespace coxswain
