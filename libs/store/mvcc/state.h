// The replicated state machine, which turns commands into key versions and watch events. It uses no clock,
// thread, disk or log.
//
// One writer calls plan() then commit(); readers take snapshots from any thread.
#pragma once

#include <memory>
#include <mutex>
#include <vector>

#include "libs/common/threads/brief_mutex.h"
#include "libs/store/mvcc/command.h"
#include "libs/store/mvcc/index.h"
#include "libs/store/mvcc/state_hash.h"
#include "libs/store/store.h"

namespace coxswain::store {

using EventPtr = std::shared_ptr<const Event>;

class State {
 public:
  struct Snapshot {
    Index index;
    Revision revision = 0;
    Revision compacted = 0;
  };

  // The effect of a command, computed but not committed yet.
  struct Plan {
    TxnResult result;
    std::vector<EventPtr> events;    // in the order of the ops; only a sequence has several revisions
    std::vector<StateHash> changes;  // how each event changes the hash of all entries
    Revision compact_to = 0;         // 0: not a compaction
  };

  // For startup only: load the entries in key order, then set the position of the state.
  void load(EntryPtr entry) { index_.put(std::move(entry)); }
  void load_revisions(Revision revision, Revision compacted);

  // Replaces the whole state by another one; writer only.
  void replace(State&& other);

  Plan plan(Command command) const;  // writer only
  // Writer only. Makes the plan visible to new snapshots. Revisions only grow. With an external etcd
  // (libs/store/etcd), some revisions are skipped, and some have no events.
  void commit(const Plan& plan);

  Snapshot snapshot() const;
  std::uint64_t data_bytes() const;  // bytes_in_memory() of all current entries
  EntryPtr find(std::string_view key, Revision* revision, Revision* compacted) const;

 private:
  mutable BriefMutex mutex_;  // held by readers, and by the writer only while it writes
  Index index_;
  Revision revision_ = 0;
  Revision compacted_ = 0;
};

// An overlay replaces some keys of a state in a read (null: the key is absent). It serves reads of revisions
// that are still in the ring of recent events.
using Overlay = std::vector<std::pair<std::string_view, EntryPtr>>;  // sorted by key
void read_range(const Index& index, const Overlay& overlay, const RangeRequest& request, RangeResult* result);

// The first key a range looks at.
std::string range_start(const RangeRequest& request);

}  // namespace coxswain::store
