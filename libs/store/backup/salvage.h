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
  std::string old_copy;   // why the member was refused as an old copy, if it was
};

// Fills `state` with the newest readable version of each key. `dir` is the folder of the engine.
Result<Salvaged> salvage_state(const std::string& dir, State* state);
// The same without the MANIFEST, from all tables in `dir`.
Result<Salvaged> salvage_tables(const std::string& dir, State* state);
// What salvage_tables() does when RocksDB cannot list the tables again, as after a large merge. Single tables
// do not show which rows were swept. That can bring a deleted object back, and the result is then not
// complete.
Result<Salvaged> salvage_each_table(const std::string& dir, State* state);

// Applies the log to a state that is not complete. One transaction with another outcome shifts all later
// revisions, so comparisons cannot be exact. A comparison holds here unless it names a version that is known
// to be replaced. So a lost version affects only the transactions that compare its key.
Result<void> replay_over_gaps(const std::vector<raft::Entry>& entries, State* state, Applied* applied);

}  // namespace coxswain::store
