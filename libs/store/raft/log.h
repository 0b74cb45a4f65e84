// The core's view of the log: what the member has stored, read through LogReader, followed by the entries
// that are not durable yet. Positions: 1 <= first..applied <= committed <= last; durable <= last.
#pragma once

#include <deque>
#include <limits>
#include <optional>
#include <vector>

#include "libs/store/raft/types.h"

namespace coxswain::store::raft {

// The log that the member has stored, as of the last Ready that was advanced. The core only reads it.
class LogReader {
 public:
  virtual ~LogReader() = default;
  virtual Index first_index() const = 0;  // the oldest stored entry; last_index() + 1 if the log is empty
  virtual Index last_index() const = 0;
  // Valid for first_index() - 1 .. last_index(). nullopt: the entry was deleted.
  virtual std::optional<Term> term(Index index) const = 0;
  // Returns the entries in [from, to) that fit into max_bytes, but at least one. Empty: they cannot be read.
  virtual std::vector<Entry> entries(Index from, Index to, std::size_t max_bytes) const = 0;
  virtual std::vector<Index> changes() const = 0;  // the indexes of the configuration entries, in order
  // The newest state that can be sent to a follower. nullopt: none is available now, ask again later.
  virtual std::optional<Snapshot> snapshot() const = 0;
};

inline constexpr std::size_t kNoLimit = std::numeric_limits<std::size_t>::max();

class Log {
 public:
  Log(const LogReader& stored, Index applied, Index committed);

  Index first() const;
  Index last() const;
  Index committed() const { return committed_; }
  Index applied() const { return applied_; }
  Index durable() const { return durable_; }
  // Whether the first unapplied configuration entry is committed.
  bool change_unapplied() const { return !changes_.empty() && changes_.front() <= committed_; }
  Index committed_change() const;   // the last committed, unapplied configuration entry; 0: none
  bool has_applied_change() const;  // whether one of the stored entries is an applied configuration
  Term last_term() const;
  std::optional<Term> term(Index index) const;
  bool matches(Index index, Term term) const { return this->term(index) == term; }
  // Whether the committed entry at `index` certainly has a term other than `term`.
  bool contradicts(Index index, Term term) const;
  // Whether a candidate whose log ends with this entry is up to date enough to lead (§3.6.1).
  bool up_to_date(Index index, Term term) const;
  std::vector<Entry> entries(Index from, Index to, std::size_t max_bytes) const;

  // Appends entries that this member has created as the leader.
  void append(std::vector<Entry> entries);
  // Merges a leader's entries, which follow the matching entry `after`. It takes only those that are missing
  // or differ. Returns the last index of `entries`, or `after` if there are none.
  Index merge(Index after, const std::vector<Entry>& entries);
  // Returns the last index <= `index` whose term is <= `term`. A probe continues there.
  Index last_not_after(Index index, Term term) const;

  std::optional<Snapshot> newest_snapshot() const;

  void commit_to(Index index);
  void restore(const Snapshot& snapshot);

  // The entries that the member must make durable, and those that it may apply afterwards.
  const std::vector<Entry>& unstable() const { return unstable_; }
  const std::optional<Snapshot>& unstable_snapshot() const { return snapshot_; }
  std::vector<Entry> next_committed(std::size_t max_bytes) const;
  bool has_next_committed() const { return applied_ < committed_; }
  // Entries up to `index`, which has `term`, are durable. Entries that were replaced meanwhile are not.
  void persisted(Index index, Term term);
  void snapshot_persisted(Index index);
  void applied_to(Index index);

 private:
  void note_change(Index index);

  const LogReader& stored_;
  std::optional<Snapshot> snapshot_;  // received, not stored yet; unstable_ follows it
  std::vector<Entry> unstable_;
  Index applied_;
  Index committed_;
  Index durable_;
  std::deque<Index> changes_;  // configuration entries after applied_
};

}  // namespace coxswain::store::raft
