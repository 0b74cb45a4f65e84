// Collects the errors that show damage to the state on the disk, from all threads, until the member has
// repaired it. Meanwhile snapshots read the state in memory, which may be the last good copy. Thread-safe.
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

// The alarm begins with these words while the damage is not repaired. coxctl recognises it by them.
inline constexpr const char* kDiskDamageAlarm = "the state on this member's disk cannot be read";

class DiskDamage : public std::enable_shared_from_this<DiskDamage> {
 public:
  // Returns an image with the same rows, whose read errors this object records.
  std::unique_ptr<EngineImage> watch(std::unique_ptr<EngineImage> image);
  bool watches_images() const { return images_ > 0; }  // whether such an image still exists

  // Returns false, and records nothing, if the error does not mean damage, such as a full disk.
  bool record(const Error& error);
  bool found() const { return found_.load(std::memory_order_acquire); }

  // Returns true for the first failure since the damage was found.
  bool repair_failed(const Error& error);
  // Records that the damaged files have been replaced.
  void repaired();

  // Describes the damage and the remedy. Empty if no read has failed since the process began.
  std::string alarm() const;

  // Call it after each change of the state, as long as the state cannot be read from the disk.
  void keep(const Applied& applied, Index entries);
  void drop_kept();
  // An image of the state that keep() was last given, without old versions. Null if none is kept.
  std::unique_ptr<EngineImage> image_from_memory() const;

 private:
  class WatchedImage;

  std::atomic<bool> found_{false};
  std::atomic<int> images_{0};
  mutable std::mutex mutex_;  // guards the rest
  std::string error_;
  std::string repair_error_;
  std::optional<Applied> applied_;
  Index entries_;
};

}  // namespace coxswain::store
