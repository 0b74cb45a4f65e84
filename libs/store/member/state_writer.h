// Writes what a member has applied to its engine, in batches, and tracks how much the engine has. When the
// engine fails, the member continues with its state in memory, and Member::rebuild_engine() replays the
// missing entries from the log. After a flush, the log no longer needs the entries that the flush has made
// durable.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "libs/store/engine/engine.h"
#include "libs/store/mvcc/history.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

class StateWriter {
 public:
  explicit StateWriter(std::shared_ptr<Engine> engine) : engine_(std::move(engine)) {}

  // The engine has the state up to the entry `index`. `copied`: the log may not match it yet.
  void start(raft::Index index, bool copied);

  EngineBatch& rows() { return rows_; }  // the rows of applied entries, not written yet
  // Writes rows() to the engine. Returns false if there was nothing to write, or if the engine is behind.
  Result<bool> write(const Applied& applied);

  raft::Index index() const { return index_; }  // the last entry that the engine has
  // Whether the engine lacks entries. It gets no new rows until the missing entries are replayed.
  bool behind() const { return behind_; }
  void set_behind() { behind_ = true; }

  // The engine has stored the entries up to this index durably.
  raft::Index durable_index() const { return durable_index_; }
  void set_durable(raft::Index index) { durable_index_ = index; }

  bool flushing() const { return flush_index_ != 0; }
  // A flush is due when the log has grown to `log_bytes`.
  void flush_at(std::uint64_t log_bytes) { flush_at_bytes_ = log_bytes; }
  bool flush_due(std::uint64_t log_bytes) const;
  void begin_flush() { flush_index_ = index_; }
  raft::Index end_flush() { return std::exchange(flush_index_, 0); }  // returns the last flushed entry

 private:
  const std::shared_ptr<Engine> engine_;
  EngineBatch rows_;
  raft::Index index_ = 0, durable_index_ = 0;
  bool copied_ = false;
  bool behind_ = false;
  raft::Index flush_index_ = 0;  // 0: there is no flush
  std::uint64_t flush_at_bytes_ = 0;
#ifdef COXSWAIN_MUTANTS
  EngineBatch late_;  // rows that a planted bug holds back
#endif
};

}  // namespace coxswain::store
