// The level of a group (libs/store/release.h), and the levels that its members support. Both are rows in the
// store, written by ordinary transactions, which every release understands. Pure.
//
//   coxswain/level      the group's level. Without this row it is kFirstLevel
//   coxswain/levels/ID  the highest level that this member's release knows. Without this row: the group's
//
// A member that is downgraded to a release that predates levels does not correct its row. So if a member
// reports a lower level in the handshake, that level overrides the row.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/store/mvcc/state.h"
#include "libs/store/raft/configuration.h"
#include "libs/store/release.h"

namespace coxswain::store {

inline constexpr std::string_view kLevelKey = "coxswain/level";

struct LevelRow {
  Level level = kFirstLevel;
  Revision revision = 0;  // 0: there is no such row
  bool operator==(const LevelRow&) const = default;
};

struct Levels {
  LevelRow group;
  std::map<raft::MemberId, LevelRow> members;  // voters, learners, and members that are being added
  Revision members_version = 0;                // changes before a member is added
};

// The levels that other members reported in their last handshakes with this member.
using MetLevels = std::map<raft::MemberId, Level>;

// `first`: the level of a state that has no row for it.
Level group_level(const Index& index, Level first);
Levels read_levels(const State::Snapshot& state, const raft::Configuration& now, Level first,
                   const MetLevels& met);

// The highest level that all members support. For `self` it uses `own` instead of the row.
Level common_level(const Levels& levels, raft::MemberId self, Level own);

// Returns the transaction that member `self`, whose release has level `own`, should write, if any. A leader
// raises the group's level when all members support it. Otherwise a member corrects its own row.
Txn plan_levels(const Levels& levels, raft::MemberId self, Level own, bool leads);

// Returns the level row for a restored state, with this release's level. That level is needed because the
// first command raises the revisions (Member::raise_of_revisions()), and values may be encrypted.
EntryPtr restored_level(Revision at);

// The error for a state or log whose level is too new for this member.
Error newer_level_error(Level level, Level own);

}  // namespace coxswain::store
