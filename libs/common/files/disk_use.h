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

// Measures everything below `folder` as du does: it counts allocated blocks, and counts a hard-linked file
// once. Stops as soon as the total exceeds `enough`, or when `stop` is requested. Does not follow symlinks or
// cross mount points. A folder more than 1,000 levels deep counts as exceeding any `enough`, since no program
// can reach it by its path. Other processes may change the folder during the scan.
Result<DiskUse> disk_use(const std::string& folder, std::int64_t enough, const std::stop_token& stop = {});

}  // namespace coxswain
