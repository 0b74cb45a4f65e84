// Transfers ownership of files that root has created to the daemon's user.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain {

// Recursively changes the owner of a file or folder to the owner of `like`, even if that is root. Does
// nothing when there is no such file, or when this process is not root. It does not look for mounts in the
// folder.
Result<void> give_to_owner_of(const std::string& path, const std::string& like);

}  // namespace coxswain
