// The list of members, as rows in the store: the role that the operator wants for each, and its address. The
// leader changes the Raft configuration to match the list, one change at a time. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/admin.h"
#include "libs/store/mvcc/state.h"
#include "libs/store/raft/configuration.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

// The key prefix of the rows. No other key has this prefix.
inline constexpr std::string_view kMembersPrefix = "coxswain/members/";
inline constexpr std::string_view kMembersVersionKey = "coxswain/members-version";  // MemberList::version

std::string encode_member(const MemberRecord& record);
Result<MemberRecord> decode_member(std::string_view bytes);  // fails with kCorruption

// The list of members at one revision. Changes of the list are serialized: each one compares `version` and
// changes it.
struct MemberList {
  std::vector<MemberRecord> records;  // sorted by id
  std::vector<Revision> revisions;    // the revision of each record
  Revision version = 0;

  const MemberRecord* find(std::uint64_t id) const;
};
MemberList read_members(const State::Snapshot& state);
// Returns the row of a removed member, for a restored state.
EntryPtr removed_member(MemberRecord record, Revision at);
Revision members_version(const State::Snapshot& state);  // MemberList::version, without reading the list

// Errors: the address is not HOST:PORT, or the name has other characters than letters, digits, '-', '_' and
// '.'.
Result<void> check_peer_address(std::string_view address);
Result<void> check_member_name(std::string_view name);

struct MemberChange {
  MemberRecord record;  // the record after the change
  Txn txn;              // empty: there is nothing to change
};
// The errors are those of StoreAdmin. Members of the Raft configuration `now` count even without a record.
Result<MemberChange> plan_add(const MemberList& list, const raft::Configuration& now, std::string name,
                              std::string peer_address);
Result<MemberChange> plan_promote(const MemberList& list, const raft::Configuration& now, std::uint64_t id);
Result<MemberChange> plan_remove(const MemberList& list, const raft::Configuration& now, std::uint64_t id);
// Removes a member, and adds another one with its name, its address and its vote. A second call, before the
// new member has introduced itself, changes nothing.
struct Replacement {
  MemberChange change;   // `change.record` describes the new member.
  MemberRecord removed;  // the old member's record after the change
};
Result<Replacement> plan_replace(const MemberList& list, const raft::Configuration& now, std::uint64_t id);
// The transaction that updates a member's own record. Empty: the record is current, or the member is removed.
Txn plan_introduce(const MemberList& list, const raft::Configuration& now, const MemberRecord& self);

// Returns the next safe change that the configuration needs. A safe change leaves a majority that can commit
// at once, and gives a vote only to a member that can use it. `keeps_up` says whether a member answers the
// leader, and has the entries that were committed a moment ago.
std::optional<raft::Change> next_change(const MemberList& list, const raft::Configuration& now,
                                        const std::function<bool(raft::MemberId)>& keeps_up);
// The configuration that the leader proposes for this change. The errors are those of raft::plan_change().
Result<raft::Configuration> plan_configuration(const raft::Configuration& now, const raft::Change& change);

// Returns the records that members wrote about themselves in these log entries, which are not applied yet but
// may be committed.
std::vector<MemberRecord> introductions(const std::vector<raft::Entry>& entries);

// Whether member `id` has left the configuration. A new member cannot tell while it has no configuration,
// which happens when a leader with an earlier release sends it the log from the start.
bool has_left(raft::MemberId id, const raft::Configuration& now);
// Whether the configuration gives the member the role that its record asks for.
bool is_settled(const MemberRecord& record, const raft::Configuration& now);

}  // namespace coxswain::store
