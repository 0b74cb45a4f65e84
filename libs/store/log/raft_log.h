// The Raft log on disk. It stores entries, votes and terms as records of the Wal.
//
// A record is one of (numbers are varints):
//   mark  := 1 term vote commit index entry-term   at the start of a segment: the hard state, and the last
//                                                  entry before it
//   hard  := 2 term vote commit                    a new hard state
//   entry := 3 index term kind data                replaces everything from `index` on
//   begin := 4 term vote commit index entry-term   the state was copied from another member: no record before
//                                                  this one counts any more
// An entry of a lower index than the last one truncates the log there: nothing is ever overwritten on disk.
//
// One thread. Errors are the Wal's: after kIo the log must not be used any more.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libs/store/log/wal.h"
#include "libs/store/raft/log.h"

namespace coxswain::store {

class RaftLog : public raft::LogReader {
 public:
  struct Options {
    Env* env = nullptr;  // null: in memory only
    std::string dir;     // The directory must exist.
    std::size_t segment_bytes = 16u << 20;
    std::size_t cache_bytes = 4u << 20;  // the size of the cache of recent entries
    std::size_t spare_segments = 0;      // see Wal::Options
    bool close_segments = true;          // see Wal::Options
    bool read_only = false;              // see Wal::Options
  };
  // The position of the durable state. The log may begin there.
  struct Origin {
    raft::Index index = 0;
    raft::Term term = 0;
    raft::HardState hard_state;  // the initial hard state if the log does not exist yet
    bool copied = false;         // The state came from another member, so a log that does not match is reset.
  };

  // kCorruption: the log is damaged, or does not reach the origin. Nothing is changed on disk then.
  static Result<std::unique_ptr<RaftLog>> open(Options options, const Origin& origin);

  const raft::HardState& hard_state() const { return hard_state_; }

  // How many bytes append() needs at most.
  static std::size_t bytes_for(std::size_t entries, std::size_t payload_bytes);
  // Reserves space for `bytes`. kResourceExhausted: there is no space, and nothing has changed.
  Result<void> reserve(std::size_t bytes);
  // A nonzero `commit` is stored in an extra record after the entries, so it may cover them. Only on file
  // systems that do not honour reservations can this return kResourceExhausted; then nothing was written.
  Result<void> append(const std::optional<raft::HardState>& hard_state,
                      const std::vector<raft::Entry>& entries, raft::Index commit = 0);
  Result<void> sync();
  // Restarts the log after an entry that the durable state contains. Reserve bytes_for(1, 0) first.
  Result<void> restart(raft::Index index, raft::Term term);

  void keep_spares() {
    if (wal_ != nullptr) wal_->keep_spares();
  }
  bool lacks_spares() const { return wal_ != nullptr && wal_->lacks_spares(); }
  // Why entries() returned too few entries: a lack of descriptors or memory, which may be temporary.
  const std::string& starved() const { return starved_; }

  // Begins a new segment, so that truncate_prefix() can delete all present records. The errors are those of
  // reserve().
  Result<void> retire_segments();
  bool has_retired_segments() const { return wal_ != nullptr && wal_->first_number() <= last_retired_; }
  // Deletes at most `most_segments` old segments. The durable state must contain all entries up to `index`.
  Result<void> truncate_prefix(raft::Index index, std::size_t most_segments = SIZE_MAX);
  // Allows the entries up to `index` to leave the cache. Entries that are not cached are read from disk.
  void forget(raft::Index index);
  // Removes such entries up to `index` even if the cache is not full. Does nothing for a log without a disk.
  void expire_cache(raft::Index index);

  bool in_place() const { return wal_ == nullptr || wal_->in_place(); }  // see Wal::in_place()
  bool had_unreadable_end() const { return wal_ != nullptr && wal_->had_unreadable_end(); }
  bool has_old_segments() const { return wal_ != nullptr && wal_->has_old_segments(); }
  std::uint64_t appended_bytes() const { return wal_ == nullptr ? 0 : wal_->appended_bytes(); }
  std::uint64_t disk_bytes() const { return wal_ == nullptr ? 0 : wal_->disk_bytes(); }

  raft::Index first_index() const override { return base_ + 1; }
  raft::Index last_index() const override { return last_; }
  std::optional<raft::Term> term(raft::Index index) const override;
  std::vector<raft::Entry> entries(raft::Index from, raft::Index to, std::size_t max_bytes) const override;
  std::vector<raft::Index> changes() const override { return changes_; }
  std::optional<raft::Snapshot> snapshot() const override { return std::nullopt; }

 private:
  struct Run {  // consecutive entries of one term, stored in consecutive records
    raft::Index first = 0;
    raft::Term term = 0;
    std::uint64_t number = 0;
  };

  explicit RaftLog(Options options) : options_(std::move(options)) {}
  Result<void> recover(const Origin& origin);
  Result<void> replay(std::uint64_t number, std::string_view payload);
  Result<void> replay_entry(std::uint64_t number, raft::Entry entry);
  void add(const raft::Entry& entry, std::uint64_t number);
  void cut(raft::Index from);
  void begin(raft::Index index, std::optional<raft::Term> term);
  std::string mark() const;
  const Run* run_of(raft::Index index) const;
  std::uint64_t number_of(raft::Index index) const;
  void trim_cache(raft::Index expired = 0);
  Error damaged(const std::string& what) const;

  const Options options_;
  std::unique_ptr<Wal> wal_;
  raft::HardState hard_state_;
  raft::Index base_ = 0;  // the entry before the first one
  std::optional<raft::Term> base_term_ = 0;
  raft::Index last_ = 0;
  bool has_mark_ = false;           // whether the log has its very first record
  std::uint64_t last_retired_ = 0;  // the last record before retire_segments()
  std::deque<Run> runs_;
  std::deque<raft::Entry> cache_;  // the newest entries, without a gap, up to last_
  std::size_t cache_bytes_ = 0;
  raft::Index needed_ = 0;  // entries after this one stay cached
  std::vector<raft::Index> changes_;
  mutable std::string starved_;
};

}  // namespace coxswain::store
