// Reads what is left of a state with bad blocks, for `coxctl store snapshot rescue`.
#pragma once

#include <string>
#include <vector>

#include "libs/store/mvcc/history.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

struct Salvaged {
  Applied applied;
  bool complete = false;  // the hash proves that the bad blocks had only old versions
};

// Fills `state` with the newest readable version of each key. `dir` is the folder of the engine.
Result<Salvaged> salvage_state(const std::string& dir, State* state);

// Applies the log to a state that is not complete. A transaction that compares a lost version counts as
// successful. Otherwise all later revisions would shift, and the transactions that compare them would fail.
Result<void> replay_over_gaps(const std::vector<raft::Entry>& entries, State* state, Applied* applied);

}  // namespace coxswain::store
