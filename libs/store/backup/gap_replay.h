// Rebuilds as much data as possible for `coxctl store snapshot rescue`: it replays the readable entries of a
// damaged Raft log on the readable parts of a damaged state (decision 0050). It does no I/O.
//
// A transaction succeeds only if its keys still have the revisions that it expects. The log does not record
// whether it succeeded, so a replay must evaluate these comparisons again. After a gap in the log, exact
// comparisons would fail, because one missing write shifts all later revisions. But the api-server expects
// only revisions that it has read, so each expected version did exist. This replay therefore accepts a
// comparison unless that version is known to have been replaced. A gap then affects only the transactions
// that compare a key which was written in the gap.
#pragma once

#include <vector>

#include "libs/store/backup/state_remains.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

// Fills the empty `state`, and returns its position. `entries` are in order, and may have gaps. Entries that
// the state had already applied only restore versions that it has lost. `backup` also restores lost versions,
// but never affects whether a transaction succeeds.
Result<Applied> replay_over_gaps(StateRemains stored, const std::vector<raft::Entry>& entries, State* state,
                                 const std::vector<EntryPtr>& backup = {});

}  // namespace coxswain::store
