// Measures the disk usage of a folder.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain {

struct DiskUse {
  std::int64_t bytes = 0;
  std::int64_t files = 0;  // includes folders, symlinks and each hard link
};

// Bytes of everything below `folder`, as du counts them: blocks that are in use, and a file with several
// names once. It stops as soon as there are more than `enough`, or when `stop` is requested. Links are not
// followed and what is mounted below is not counted. A folder that lies deeper than 1,000 levels counts as
// more than any `enough`, since no program can reach it by its path. Other processes may change the folder
// meanwhile.
Result<DiskUse> disk_use(const std::string& folder, std::int64_t enough, const std::stop_token& stop = {});

}  // namespace coxswain
