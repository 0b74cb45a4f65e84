// Decides when a member does its maintenance (maintenance.cc), and how much history it keeps. Pure: time is
// passed in.
#pragma once

#include <cstdint>
#include <optional>

#include "libs/store/member/old_versions.h"
#include "libs/store/raft/types.h"
#include "libs/store/store.h"

namespace coxswain::store {

class Upkeep {
 public:
  // `retention_ms`: how long old versions are kept while there is enough space. 0: without a limit.
  explicit Upkeep(std::int64_t retention_ms) : retention_ms_(retention_ms) {}
  void start(Revision revision, std::int64_t now_ms);

  // While some member is short of disk space, history is kept for a few seconds only.
  void set_short(bool is_short) { short_ = is_short; }
  // How many bytes of old versions fit on this member's disk. 0: there is no limit.
  void set_most_old_bytes(std::uint64_t bytes) { most_old_bytes_ = bytes; }
  // A write has replaced a version of this size.
  void add_old_version(std::uint64_t bytes);
  // The log could not grow. The member looks for space again after a pause.
  void log_is_full(std::int64_t now_ms);

  // Each of these returns true at most once in its interval. The caller does the work then.
  bool space_check_due(std::int64_t now_ms);
  bool spare_segments_due(std::int64_t now_ms);
  bool level_check_due(std::uint64_t ticks, int election_ticks);

  // These return the revision up to which history is to be compacted now, or 0.
  Revision compaction_by_age(Revision revision, Revision compacted, std::int64_t now_ms);
  Revision compaction_by_size(Revision revision, Revision compacted, bool leads, std::int64_t now_ms);

  // Without an age limit, the renewals of Leases would fill all caches of an idle cluster (decision 0064).
  struct Expiry {
    Revision revision = 0;  // events up to this revision leave memory
    raft::Index index = 0;  // log entries up to this index leave memory
    bool flush = false;     // the engine's write buffers are worth a flush
  };
  // Returns a value once a minute, or once per retention time if that is shorter. The value has the revision
  // and the log index that were applied when the previous value was returned.
  // It also returns one a second after a burst of writes has replaced megabytes of large objects. They fill
  // the caches, and a watch that needs them reads only a few rows from the disk (decision 0108).
  std::optional<Expiry> cache_expiry(Revision revision, raft::Index index, std::uint64_t log_bytes,
                                     std::int64_t now_ms);
  // A flush begins when `log_bytes` have been appended to the log in total.
  void flush_begins(std::uint64_t log_bytes) { flushed_log_bytes_ = log_bytes; }

 private:
  std::int64_t short_retention_ms() const;

  const std::int64_t retention_ms_;
  bool short_ = false;
  std::uint64_t most_old_bytes_ = 0;
  OldVersions old_versions_;
  std::int64_t next_space_check_ms_ = 0;
  std::int64_t next_spare_segments_ms_ = 0;
  std::uint64_t next_level_check_tick_ = 0;
  std::int64_t next_expiry_ms_ = 0;
  Expiry next_expiry_;
  std::uint64_t large_old_bytes_ = 0;  // of the large versions that were replaced since the last burst
  bool burst_goes_on_ = false;         // one was replaced since the last call of cache_expiry()
  std::optional<Expiry> after_burst_;
  std::int64_t burst_ends_ms_ = 0;
  std::uint64_t flushed_log_bytes_ = 0;
  std::int64_t sample_at_ms_ = 0;
  Revision sample_revision_ = 0;  // The store had this revision at `sample_at_ms_`.
};

}  // namespace coxswain::store
