// The engine has a row for the first applied entry of each term, and a copy of the state carries these rows.
// With them, a member compares its own last entry with the leader's log, although that log has been
// truncated.
//
// Each row states a fact about committed entries, which stays true. So rows may be missing: earlier releases
// write none, and terms share 1,021 rows, so a later one may replace an earlier one. A missing row can hide a
// difference, but never causes a false alarm. For the same reason, the rows need no level (release.h), and
// are not part of the hash of the state.
#pragma once

#include <string_view>

#include "libs/store/engine/engine.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

inline constexpr std::string_view kTermStartPrefix = "term-";  // the key prefix in Family::kMeta

// Adds a row to `batch` if `entry` begins a term. `before` is the term of the entry before it.
void record_term_start(raft::Term before, const raft::Entry& entry, EngineBatch* batch);

// Returns the readable term-start rows of `state`.
EngineBatch readable_term_starts(const Engine& state);

// Whether the rows of `state` prove that its log has no entry of `term` at `index`. Damaged rows are ignored.
Result<bool> lacks_entry(const Engine& state, raft::Index index, raft::Term term);

}  // namespace coxswain::store
