// Combines the readable parts of a damaged state and a damaged log (decision 0050). Pure.
//
// The log has transactions, but not their outcomes. An exact replay is useless after a gap: one missing write
// shifts all later revisions, so later comparisons fail. But the api-server compares only revisions that it
// has read. So here, a comparison holds unless it names a version that is known to be replaced, and a gap
// affects only the transactions that compare one of its keys.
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
