#include "libs/store/membership/levels.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/store/membership/members.h"
#include "libs/store/mvcc/command.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

std::string key_of(raft::MemberId id) { return "coxswain/levels/" + std::to_string(id); }

LevelRow read_row(const Index& index, std::string_view key, Level otherwise) {
  const EntryPtr entry = index.find(key);
  if (entry == nullptr) return {otherwise, 0};
  const auto level = parse_uint64(entry->value);
  return {level.has_value() ? static_cast<Level>(*level) : otherwise, entry->mod_revision};
}

Op put_level(std::string key, Level level) {
  return {Op::Type::kPut, std::move(key), std::to_string(level), kNoSplice};
}

}  // namespace

Level group_level(const Index& index, Level first) { return read_row(index, kLevelKey, first).level; }

Levels read_levels(const State::Snapshot& state, const raft::Configuration& now, Level first,
                   const MetLevels& met) {
  Levels levels;
  levels.group = read_row(state.index, kLevelKey, first);
  levels.members_version = members_version(state);
  std::vector<raft::MemberId> members = now.members();
  for (const MemberRecord& record : read_members(state).records)
    if (record.role != MemberRole::kRemoved) members.push_back(record.id);
  for (const raft::MemberId id : members)
    levels.members[id] = read_row(state.index, key_of(id), levels.group.level);
  for (const auto& [id, level] : met)
    if (const auto row = levels.members.find(id); row != levels.members.end())
      row->second.level = std::min(row->second.level, level);
  return levels;
}

Level common_level(const Levels& levels, raft::MemberId self, Level own) {
  Level common = own;
  if (raft::planted(raft::Mutant::kLevelRaisedEarly)) return common;
  for (const auto& [id, row] : levels.members)
    if (id != self) common = std::min(common, row.level);
  return common;
}

Txn plan_levels(const Levels& levels, raft::MemberId self, Level own, bool leads) {
  Txn txn;
  const Level common = common_level(levels, self, own);
  if (leads && common > levels.group.level) {
    // The level rises only if these rows are unchanged when the transaction is applied.
    txn.compares.push_back({std::string(kLevelKey), levels.group.revision});
    txn.compares.push_back({std::string(kMembersVersionKey), levels.members_version});
    for (const auto& [id, row] : levels.members)
      if (id != self) txn.compares.push_back({key_of(id), row.revision});
    txn.ops.push_back(put_level(std::string(kLevelKey), common));
    return txn;
  }
  const auto row = levels.members.find(self);
  if (row != levels.members.end() && row->second.level != own)
    txn.ops.push_back(put_level(key_of(self), own));
  return txn;
}

EntryPtr restored_level(Revision at) {
  return make_entry(kLevelKey, std::to_string(this_release().level), at, at, 1);
}

Error newer_level_error(Level level, Level own) {
  return make_error(
      ErrorCode::kInvalidArgument,
      "this release is too old: it knows level " + std::to_string(own) +
          " of the store, and this group has level " + std::to_string(level) +
          ". Install the release of the other members here, or a newer one, and start it with the same data");
}

}  // namespace coxswain::store
