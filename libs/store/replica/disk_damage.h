// Notices that the state on the disk cannot be read, and then makes snapshots from the state in memory, which
// may be the last good copy. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "libs/store/engine/engine.h"
#include "libs/store/mvcc/history.h"
#include "libs/store/mvcc/state.h"

namespace coxswain::store {

// The alarm begins with these words. coxctl recognises it by them.
inline constexpr const char* kDiskDamageAlarm = "the state on this member's disk cannot be read";

class DiskDamage : public std::enable_shared_from_this<DiskDamage> {
 public:
  // Returns an image with the same rows, whose read errors this object records.
  std::unique_ptr<EngineImage> watch(std::unique_ptr<EngineImage> image);

  // Returns false, and records nothing, if the error does not mean damage, such as a full disk.
  bool record(const Error& error);

  bool found() const { return found_.load(std::memory_order_acquire); }
  // Whether a read has failed since the last call.
  bool take_new_error() { return new_error_.exchange(false); }
  // What has happened, and what to do; empty if no read has failed. It stays until the process ends.
  std::string alarm() const;

  // Call it after each change of the state, while the disk cannot give that state.
  void keep(const Applied& applied, Index entries);
  void drop_kept();
  // An image of the state that keep() was last given, without old versions. Null if none is kept.
  std::unique_ptr<EngineImage> image_from_memory() const;

 private:
  class WatchedImage;

  std::atomic<bool> found_{false};
  std::atomic<bool> new_error_{false};
  mutable std::mutex mutex_;  // guards the rest
  std::string error_;
  std::optional<Applied> applied_;
  Index entries_;
};

}  // namespace coxswain::store
