// Measures the disk space and memory that a store has left (room.h), sizes the disk reserve, and frees the
// disk space of deleted data. Used by the replica's thread. The slow part runs in a separate thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <thread>

#include "libs/store/engine/engine.h"
#include "libs/store/env/ballast.h"
#include "libs/store/replica/room.h"

namespace coxswain::store {

class RoomKeeper {
 public:
  struct Options {
    Env* env = nullptr;                   // null: the store has no files
    std::string dir;                      // a directory on the store's file system
    std::shared_ptr<BallastEnv> ballast;  // the store writes through it; null: there is no reserve
    std::shared_ptr<Engine> engine;
    RoomLimits limits;
  };
  explicit RoomKeeper(Options options);
  ~RoomKeeper();
  RoomKeeper(const RoomKeeper&) = delete;
  RoomKeeper& operator=(const RoomKeeper&) = delete;

  const RoomFound& look(std::uint64_t data_bytes, std::uint64_t log_bytes);  // measures the free space
  const RoomFound& found() const { return found_; }
  const RoomLimits& limits() const { return limits_; }
  std::uint64_t most_old_bytes() const { return most_old_bytes_; }

  // Frees the disk space of the history that was swept up to `swept`, once for each value of `swept`.
  void reclaim(Revision swept);
  // Starts a merge even if nothing was swept since the last one. No merge may be running.
  void start_merge();
  bool is_merging() const { return reclaiming_; }

 private:
  bool measure(RoomFigures* figures) const;

  const Options options_;
  RoomLimits limits_;
  RoomFound found_;
  std::uint64_t most_old_bytes_ = 0;
  Revision reclaimed_ = 0;
  std::atomic<bool> reclaiming_{false};
  std::jthread reclaimer_;
};

}  // namespace coxswain::store
