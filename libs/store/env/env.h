// An interface to the file system, so that tests can simulate crashes, full disks and failing fsyncs
// (fault_env.h). It covers only what the log and the data directory need. RocksDB does its own I/O.
//
// Errors: kResourceExhausted = no space or quota (ENOSPC, EDQUOT), or no descriptor or memory to open
// something: nothing happened, and a later try may succeed; kNotFound; kUnavailable = locked by another
// process; kPermissionDenied; kIo = everything else. Messages name the path and the reason. Env is
// thread-safe; a File belongs to one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::store {

class File {
 public:
  virtual ~File() = default;
  // Writes all of `data`, or returns an error. After an error, any part of `data` may be in the file.
  virtual Result<void> write_at(std::uint64_t offset, std::string_view data) = 0;
  // Returns fewer than `size` bytes only at the end of the file.
  virtual Result<std::string> read_at(std::uint64_t offset, std::size_t size) = 0;
  // Makes all written data and the file's size durable. After an error, the data may or may not be durable:
  // the kernel drops dirty pages that it could not write, so a successful second call proves nothing.
  virtual Result<void> sync() = 0;
  // Whether `bytes`, which were read from the start of the file, are really on the disk. A page that the
  // kernel could not write can stay in the page cache and count as clean. Then it is never written, and later
  // syncs succeed (ext4, XFS). Also returns true if the file system cannot tell.
  virtual bool on_disk(std::string_view bytes) { return (void)bytes, true; }
  // Grows the file to `size` and reserves the disk space. The new bytes read as zeros. After an error, the
  // file is unchanged or longer.
  virtual Result<void> allocate(std::uint64_t size) = 0;
  // A hint that small synced writes will fill the allocated bytes from `offset` to `end`, which must be
  // zeros. The content of the file does not change.
  virtual void prepare_small_writes(std::uint64_t /*offset*/, std::uint64_t /*end*/) {}
  virtual Result<void> truncate(std::uint64_t size) = 0;
  virtual Result<std::uint64_t> size() = 0;
  // The disk space that the file uses. It is less than the size if the file system cannot reserve space.
  virtual Result<std::uint64_t> disk_bytes() { return size(); }
  // Returns false if the directory (see Env::open_dir()) was moved or deleted since it was opened.
  virtual bool in_place() const { return true; }
  // Returns false if `path` now names another file, or no file.
  virtual bool is_at(const std::string& /*path*/) const { return true; }
};

// A lock that is held until it is destroyed, or until the process exits or is killed.
class FileLock {
 public:
  virtual ~FileLock() = default;
  // Returns false if the lock file was moved or deleted, perhaps with its whole directory.
  virtual bool in_place() const { return true; }
};

struct DiskSpace {
  std::uint64_t size = 0;  // the size of the file system
  std::uint64_t free = 0;  // the bytes available to this process
  // Total and free inodes. If `files` is 0, the file system creates inodes on demand.
  std::uint64_t files = 0;
  std::uint64_t free_files = 0;
};

class Env {
 public:
  virtual ~Env() = default;
  virtual Result<std::unique_ptr<File>> open(const std::string& path, bool create) = 0;
  virtual Result<std::vector<std::string>> list(const std::string& dir) = 0;  // names, sorted
  virtual Result<void> make_dir(const std::string& dir) = 0;  // succeeds if the directory exists
  virtual Result<void> remove(const std::string& path) = 0;
  virtual Result<void> rename(const std::string& from, const std::string& to) = 0;
  virtual Result<void> sync_dir(const std::string& dir) = 0;  // makes created and removed names durable
  // Opens a directory, so that it can be synced later without a new descriptor. Only sync() may be called.
  virtual Result<std::unique_ptr<File>> open_dir(const std::string& dir) = 0;
  virtual Result<DiskSpace> space(const std::string& dir) = 0;
  virtual Result<std::unique_ptr<FileLock>> lock(const std::string& path) = 0;
};

Env& posix_env();

// How much memory this process may use: the machine's memory, or less if a cgroup or an rlimit restricts it.
std::uint64_t usable_memory();

}  // namespace coxswain::store
