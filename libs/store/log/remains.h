// Finds the entries that follow a state in a log that may be damaged. A member refuses to start with such a
// log, even if its state has already applied the damaged entries. Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "libs/store/raft/types.h"

namespace coxswain::store {

class LogRemains {
 public:
  // The position of the last entry that the state has applied.
  LogRemains(raft::Index index, raft::Term term) : index_(index), term_(term) {}

  // Takes the bytes of a file of the log. Call it for all files, oldest first.
  void take_file(std::string_view bytes);

  // The entries that follow the state, up to the first one that is missing or in doubt.
  const std::vector<raft::Entry>& entries() const { return entries_; }
  raft::Index last() const { return index_ + entries_.size(); }
  // All entries that are not known to be replaced, including applied entries and entries after a gap.
  std::vector<raft::Entry> readable() const { return follows_ ? readable_ : std::vector<raft::Entry>(); }
  // The highest entry index in any readable record. If it is above last(), entries are lost. If it is below
  // the state's index, the log is truncated or is an old copy.
  raft::Index last_named() const { return last_named_; }
  // Whether something follows the last readable record: damage, an interrupted write, or a missing file.
  bool end_is_lost() const { return unreadable_end_ || closed_; }

 private:
  void take_payload(std::string_view payload);
  void take_entry(raft::Entry entry);

  const raft::Index index_;
  const raft::Term term_;
  std::vector<raft::Entry> entries_, readable_;
  std::uint64_t record_ = 0;  // the number of the last readable record
  raft::Index last_named_ = 0;
  bool unreadable_end_ = false;
  bool closed_ = false;     // the last record says that there is a later file
  bool after_gap_ = false;  // records are missing since the last entry that was taken
  bool follows_ = true;     // false: the log has another entry at the position of the state
};

}  // namespace coxswain::store
