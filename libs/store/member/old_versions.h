// Limits the bytes of old versions that the store keeps. Old versions are kept for some minutes
// (StoreLimits::retention_ms), and a client that changes large objects all the time could fill a small disk
// with them until then. So the oldest versions are compacted early when the limit is exceeded. Pure: time is
// passed in.
#pragma once

#include <cstdint>
#include <deque>

#include "libs/store/store.h"

namespace coxswain::store {

class OldVersions {
 public:
  // Starts counting. The size of the old versions from before this call is not known.
  void start(Revision revision, std::int64_t now_ms);
  // Records that a write has superseded a version of `bytes` bytes.
  void add(std::uint64_t bytes) { bytes_ += bytes; }
  // To be called after each group of writes. Returns the revision up to which history is to be compacted, so
  // that about half of `most_bytes` is left; 0: no compaction is needed. Versions newer than `kept_ms` stay
  // in any case, for clients that watch or read page by page.
  Revision excess(Revision revision, Revision compacted, std::uint64_t most_bytes, std::int64_t kept_ms,
                  std::int64_t now_ms);

 private:
  struct Mark {
    Revision revision = 0;
    std::uint64_t bytes = 0;  // bytes_ at that revision
    std::int64_t at_ms = 0;
  };
  std::uint64_t bytes_ = 0;     // the size of all versions that were superseded since start()
  std::deque<Mark> marks_;      // never empty after start(); the first mark is near the start of the history
  std::int64_t ask_at_ms_ = 0;  // the earliest time to request another compaction
};

}  // namespace coxswain::store
