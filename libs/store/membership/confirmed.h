// Records in the replicated state how much of the log each member has confirmed. Committed entries are never
// removed from the end of a log, so a member whose log is shorter has an old copy of its disk. Unlike the
// count of member starts (starts.h), this record also detects a copy that was taken while the member was
// running. Members that were down receive the record with the log. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "libs/store/membership/members.h"
#include "libs/store/mvcc/index.h"

namespace coxswain::store {

// The value of this key has a line "DATA_ID INDEX" for each member. Any release can keep this key, and a
// restore drops it.
inline constexpr std::string_view kConfirmedKey = "coxswain/confirmed";

// Maps the id of a data directory to a committed entry that the directory has durably stored.
using Confirmed = std::map<std::uint64_t, raft::Index>;

Confirmed read_confirmed(const Index& state);
// Adds the records in entries that are not applied yet. A record names only committed entries, so it is true
// even if it is never committed itself.
void add_confirmed(const std::vector<raft::Entry>& entries, Confirmed& confirmed);

// Returns the write that adds what the leader has `seen` of each member and of itself, by member id. It has
// no operations if there is nothing new to record.
Txn plan_confirmed(const Confirmed& recorded, const MemberList& list,
                   const std::map<raft::MemberId, raft::Index>& seen);

}  // namespace coxswain::store
