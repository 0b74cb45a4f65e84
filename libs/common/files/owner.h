// Gives files that root has created to the user of the daemon.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain {

// Gives a file, or a folder with everything in it, to the owner of `like`, root included. Does nothing when
// there is no such file, or when this process is not root. It does not look for mounts in the folder.
Result<void> give_to_owner_of(const std::string& path, const std::string& like);

}  // namespace coxswain
