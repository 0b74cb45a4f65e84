// A file of audit events with rotation. Older events are in PATH.1, PATH.2 and so on. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::registry {

struct AuditFile {
  std::string path;  // "-": standard output; empty: there is no file
  std::uint64_t max_bytes = 32 << 20;
  int backups = 3;
  std::uint64_t least_free_bytes = 0;  // nothing is written while the disk has less free space

  std::string name(int age) const { return age == 0 ? path : path + "." + std::to_string(age); }
  std::uint64_t total_bytes() const { return max_bytes * static_cast<std::uint64_t>(backups + 1); }
  // Appends complete lines. The file is opened each time, so other programs may move it away.
  Result<void> append(std::string_view lines) const;
  // Deletes the rotated files whose last event was written before this time.
  void remove_backups_before(std::int64_t unix_s) const;
};

}  // namespace coxswain::registry
