// The storage engine: an ordered map of bytes on disk, with only the operations that the store needs.
//
// Writes are atomic but durable only after flush(): the log (libs/store/log) is what makes them safe.
// flush() makes durable everything written before it was called, all families at one point in time.
// Thread-safe; errors: kIo, kResourceExhausted (no space), kCorruption.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::store {

enum class Family : std::uint8_t { kMeta, kVersions, kEvents };
inline constexpr int kFamilies = 3;

struct EngineWrite {
  Family family;
  std::string key;
  std::optional<std::string> value;  // none: delete
};
using EngineBatch = std::vector<EngineWrite>;

// A point-in-time view of all rows, used to copy the state. One thread.
class EngineImage {
 public:
  virtual ~EngineImage() = default;
  // Returns about `max_bytes` of rows, or none at the end. kUnavailable: the engine was replaced.
  virtual Result<EngineBatch> next(std::size_t max_bytes) = 0;
};

class Engine;

// A second engine, initially empty, that receives a copy of a state. Destroying the copy removes its rows,
// unless they were adopted. One thread; the copy must not outlive the engine that created it.
class EngineCopy {
 public:
  virtual ~EngineCopy() = default;
  virtual Result<void> write(const EngineBatch& batch) = 0;
  virtual Engine& rows() = 0;  // gives access for flushing and reading the copy
};

class Engine {
 public:
  // The visitor returns false to stop the scan.
  using Visitor = std::function<bool(std::string_view key, std::string_view value)>;

  virtual ~Engine() = default;
  virtual Result<void> write(const EngineBatch& batch) = 0;
  virtual Result<std::optional<std::string>> get(Family family, std::string_view key) const = 0;
  // Keys >= `from` in order. One scan may or may not see writes made while it runs.
  virtual Result<void> scan(Family family, std::string_view from, const Visitor& visit) const = 0;
  virtual Result<void> flush() = 0;
  // Reopens the engine at its last flush, after an error of write() or flush(). The caller must repeat the
  // later writes. If reopen() fails, all other calls fail until it succeeds.
  virtual Result<void> reopen() = 0;
  virtual std::int64_t disk_bytes() const = 0;
  // Frees the disk space of deleted rows by rewriting all remaining rows, which takes time and needs space
  // for them. It ends early when the engine is replaced. After stop_reclaiming(), it ends early and never
  // runs again.
  virtual Result<void> reclaim() { return {}; }
  virtual void stop_reclaiming() {}

  // Reads all files that are needed to open the engine, and verifies their checksums. It blocks no other
  // call.
  virtual Result<void> verify(const std::function<bool()>& cancelled) const {
    return (void)cancelled, Result<void>();
  }

  virtual Result<std::unique_ptr<EngineImage>> image() const = 0;
  // Only one copy can exist at a time. While it exists, this returns kUnavailable. Any thread.
  virtual Result<std::unique_ptr<EngineCopy>> start_copy() = 0;
  virtual bool has_copy() const { return false; }  // whether a copy exists; any thread
  // Replaces all rows durably by those of `copy`, which came from start_copy(). A crash leaves either the old
  // or the new rows. After an error, call reopen() to find out which.
  virtual Result<void> adopt(std::unique_ptr<EngineCopy> copy) = 0;
};

// The memory engine loses its rows when it is destroyed, unless it has a MemoryDisk. flush() copies the rows
// to that disk, and a new engine starts from them. Tests use this to simulate a crash.
struct MemoryDisk;
std::shared_ptr<MemoryDisk> make_memory_disk();
std::unique_ptr<Engine> open_memory_engine(std::shared_ptr<MemoryDisk> disk = nullptr);

// Ensures that an engine has at most one copy. The engine and its copy share this object.
class CopySlot {
 public:
  using Hold = std::shared_ptr<void>;  // occupies the slot until it is destroyed
  Result<Hold> take();                 // kUnavailable: the slot is occupied
  bool taken() const;

 private:
  mutable std::mutex mutex_;
  std::weak_ptr<void> held_;
};

// Errors: kCorruption (the message says so), kIo, kResourceExhausted.
Result<std::unique_ptr<Engine>> open_rocksdb_engine(const std::string& dir);

}  // namespace coxswain::store
