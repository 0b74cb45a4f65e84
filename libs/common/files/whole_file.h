// Files that are read and written as a whole.
#pragma once

#include <cstddef>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain {

Result<std::string> read_file(const std::string& path);
// Reads the first `most_bytes` of a file that other programs may use. Does not block, because a program that
// holds a file lease (fcntl(2)) could otherwise stall the reader for 45 s.
Result<std::string> read_file_at_once(const std::string& path, std::size_t most_bytes);

// Whether a file must survive a power loss, or may be missing or damaged after one because it is then
// regenerated. A sync costs milliseconds, and a cluster's first startup writes some twenty files.
enum class Durability { kSynced, kRemade };

// Replaces the content and the mode atomically: readers, and a process that starts after a crash, find the
// old file or the new one, never a part. Until then the bytes are in PATH.tmp, so concurrent writers are not
// allowed.
Result<void> write_file_atomic(const std::string& path, const std::string& bytes, int mode,
                               Durability durability = Durability::kSynced);

// Changes a setting of the kernel, in /proc or /sys, unless it has this value already.
Result<void> write_setting(const std::string& path, const std::string& value);

// Makes a file and its directory entry durable. Use it for files written by other programs, such as `cp`,
// whose data may stay in the page cache for up to 30 s.
Result<void> sync_file(const std::string& path);

}  // namespace coxswain
