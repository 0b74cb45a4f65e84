// The write-ahead log: consecutively numbered, checksummed records, appended to preallocated segment files.
// Only this log makes a commit durable. raft_log.h defines the content of the records. docs/store.md has the
// format and the rules of recovery.
//
// Used by one thread. After kIo from append() or sync(), the log must not be used, because its content on
// disk is unknown: a repeated fsync may report success although the data was lost ("fsyncgate").
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/env/env.h"

namespace coxswain::store {

class Wal {
 public:
  struct Options {
    std::string dir;  // The directory must exist.
    std::size_t segment_bytes = 16u << 20;
    bool may_be_new = true;  // if false, a log without any segment is kCorruption
    // Segments that are allocated and opened in advance, for when there is no space or no descriptor.
    std::size_t spare_segments = 0;
    // A segment gets a closing record when the next one exists, so that the loss of the newest segment is
    // noticed. Tests set this to false to write the log as earlier releases did.
    bool close_segments = true;
    // open() changes no file, and the log can only be read.
    bool read_only = false;
  };
  // A record in two parts, written consecutively.
  struct Piece {
    std::string_view head;
    std::string_view body;
  };
  using Replay = std::function<Result<void>(std::uint64_t number, std::string_view payload)>;

  // Calls `replay` for every record, in order; all are durable by then. An incomplete group at the end (a
  // crash before its sync) is cut off. kCorruption: a record that was synced is damaged or missing. In that
  // case nothing is changed on disk.
  static Result<std::unique_ptr<Wal>> open(Env& env, Options options, const Replay& replay);

  // Reserves space for a group of records (the sum of their record_bytes()). If the open segment is too
  // short, it creates a new one, or uses a spare one if that fails. kResourceExhausted: there is no spare
  // segment either, and nothing has changed. After kIo the log must not be used.
  Result<void> reserve(std::size_t bytes);
  // Makes the next record the first of its segment. The errors are those of reserve().
  Result<void> end_segment() { return segment_is_empty() ? Result<void>() : roll(0); }
  // Appends and numbers a group of records, after reserve(). kResourceExhausted: the file system did not
  // honour the reservation, and the log is durably unchanged. After kIo the log must not be used.
  Result<void> append(const std::vector<Piece>& group);
  // Makes the appended group durable. Call it on the thread that appended. After kIo the log must not be
  // used.
  Result<void> sync();

  // Reads synced records from `number` on, until `more` returns false. Errors: kCorruption, kIo.
  Result<void> read(std::uint64_t number,
                    const std::function<bool(std::uint64_t number, std::string_view payload)>& more);

  // Removes the segments that hold nothing after `number`, but at most `most_segments`. The last one stays.
  Result<void> truncate_prefix(std::uint64_t number, std::size_t most_segments = SIZE_MAX);

  // Tries to create the spare segments that are missing. Call it periodically.
  void keep_spares();
  bool lacks_spares() const { return spares_.size() < options_.spare_segments; }

  // Returns false if the log or its open segment was moved, deleted or replaced, so that new records would be
  // lost.
  bool in_place() const { return dir_->in_place() && file_->is_at(segments_.back().path); }
  std::uint64_t first_number() const { return segments_.front().first; }
  std::uint64_t last_number() const { return last_; }
  // Whether open() found something after the last record: damage, or a write that a crash has interrupted.
  bool had_unreadable_end() const { return had_unreadable_end_; }
  bool has_old_segments() const { return segments_.size() > 1; }
  bool segment_is_empty() const;                                    // whether the open segment has no records
  std::uint64_t appended_bytes() const { return appended_bytes_; }  // counted since open()
  std::uint64_t disk_bytes() const { return (segments_.size() + spares_.size()) * options_.segment_bytes; }

 private:
  struct Segment {
    std::uint64_t first = 0;
    std::string path;
  };
  struct Spare {
    std::string path;
    std::unique_ptr<File> file;
  };

  Wal(Env& env, Options options) : env_(env), options_(std::move(options)) {}
  Result<void> recover(const Replay& replay);
  Result<void> recover_segment(std::size_t i, const Replay& replay);
  Result<void> find_segments();
  Result<std::vector<std::string>> skip_blank_segments();
  Result<std::string> skip_unfinished_segment();
  Result<void> close_segment(File& file, std::uint64_t end, std::uint64_t next);
  Result<void> write_again(const std::string& path, std::string_view bytes);
  Result<void> cut_tail(std::size_t at);
  Result<void> read_segment(std::size_t i, std::uint64_t* number,
                            const std::function<bool(std::uint64_t, std::string_view)>& more, bool* stopped);
  Result<void> roll(std::size_t need);
  Result<void> grow_segment(std::size_t size);
  Result<void> start_segment(const Segment& segment, std::size_t size);
  Result<void> use_spare(const Segment& segment, std::size_t size);
  Result<void> find_spares();
  Result<void> undo_append();
  Error damaged(const std::string& where, const std::string& what) const;

  Env& env_;
  const Options options_;
  std::vector<Segment> segments_;  // sorted by first record; the last segment is open
  std::unique_ptr<File> file_;
  std::unique_ptr<File> dir_;  // Stays open, so that syncing the directory needs no new descriptor.
  std::vector<Spare> spares_;
  std::uint64_t offset_ = 0;    // where the next record goes
  std::uint64_t capacity_ = 0;  // the size of the open segment
  std::uint64_t last_ = 0;      // the last record
  std::uint64_t durable_ = 0;   // the last record that is synced
  std::uint64_t appended_bytes_ = 0;
  bool had_unreadable_end_ = false;
  std::string group_;  // the write buffer; reused, because fresh memory for each group costs page faults
};

}  // namespace coxswain::store
