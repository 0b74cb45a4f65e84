// Writes the state and the empty log with which a restored member begins. It needs no files of its own and no
// clock, so the simulation restores snapshots with the same code as restore.h. One thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "libs/store/admin.h"
#include "libs/store/engine/engine.h"
#include "libs/store/log/raft_log.h"
#include "libs/store/mvcc/state_hash.h"

namespace coxswain::store {

// The new group that is restored from a snapshot.
struct RestoredGroup {
  std::vector<raft::MemberId> voters;
  std::vector<MemberRecord> removed;  // see RestoreOptions
  Revision bump_revision = 0;         // see RestoreOptions
  std::string random;                 // different for each restore
  std::int64_t unix_ms = 0;           // the time of the restore on this machine
};

class RestoredState {
 public:
  // `engine` is empty. `snapshot` is the revision of the snapshot.
  RestoredState(std::shared_ptr<Engine> engine, Revision snapshot);

  // Takes an entry of the snapshot. The store's own keys are dropped, because they describe the old group.
  Result<void> take(const Entry& entry);
  // Adds the rows of the new group, flushes and releases the engine, and creates the log. Call it once.
  Result<void> finish(const RestoredGroup& group, const RaftLog::Options& log);

  Revision revision() const { return revision_; }
  std::uint64_t dropped() const { return dropped_; }

 private:
  Result<void> add(const Entry& entry);
  Result<void> write();

  std::shared_ptr<Engine> engine_;
  const Revision revision_;
  StateHash content_;
  EngineBatch batch_;
  std::size_t batch_bytes_ = 0;
  std::uint64_t dropped_ = 0;
};

}  // namespace coxswain::store
