// Reads a copy of the state at the current revision, or at an earlier one that the ring of recent events
// still covers. Any thread.
#pragma once

#include "libs/store/mvcc/state.h"
#include "libs/store/watch/hub.h"

namespace coxswain::store {

// The approximate size limit for one read of a past revision. Unlike current values, old values are not
// shared, so each read needs its own memory.
inline constexpr std::size_t kMaxBytesOfPast = 16 * 1024 * 1024;

// kInvalidArgument, kOutOfRange or kCompacted when `asked` cannot be read.
Result<void> check_revision(Revision asked, Revision current, Revision compacted);

// Reads `key` at `revision` (0: now); null: absent. Returns false if the ring does not reach back that far.
Result<bool> get_recent(const State& state, const Hub& hub, std::string_view key, Revision revision,
                        EntryPtr* found);
// Reads a range, and returns false if the ring does not reach back far enough. When it returns false, only
// `result->revision` is set.
Result<bool> range_recent(const State& state, const Hub& hub, const RangeRequest& request,
                          RangeResult* result);

}  // namespace coxswain::store
