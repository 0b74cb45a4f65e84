#include "libs/store/backup/salvage.h"

#include <set>
#include <utility>

#include "libs/store/engine/rocksdb.h"
#include "libs/store/member/member.h"

namespace coxswain::store {

Result<Salvaged> salvage_state(const std::string& dir, State* state) {
  COX_ASSIGN_OR_RETURN(const std::shared_ptr<Engine> engine, open_damaged_rocksdb_engine(dir));
  const History history(engine);
  COX_ASSIGN_OR_RETURN(const std::string refusal, history.refusal());
  if (!refusal.empty() && refusal != kOldCopyRefusal) return make_error(ErrorCode::kCorruption, refusal);
  COX_ASSIGN_OR_RETURN(Applied applied, history.applied());
  Index newest;  // with tombstones
  COX_RETURN_IF_ERROR(engine->salvage(Family::kVersions, [&](std::string_view key, std::string_view value) {
    const EntryPtr entry = History::read_version_row(key, value).value_or(nullptr);
    if (entry == nullptr || entry->mod_revision > applied.revision) return true;
    const EntryPtr known = newest.find(entry->key);
    if (known == nullptr || known->mod_revision < entry->mod_revision) newest.put(entry);
    return true;
  }));
  StateHash content;
  newest.scan("", [&](const EntryPtr& entry) {
    if (entry->version == 0) return true;
    content += hash_entry(*entry);
    state->load(entry);
    return true;
  });
  state->load_revisions(applied.revision, applied.compacted);
  const bool complete = std::exchange(applied.content, content) == content;
  return Salvaged{std::move(applied), complete};
}

Result<void> replay_over_gaps(const std::vector<raft::Entry>& entries, State* state, Applied* applied) {
  const Revision stored = applied->revision;
  std::set<std::string, std::less<>> written;  // by the log, so the state has their newest versions
  for (const raft::Entry& entry : entries) {
    Txn txn;
    if (entry.kind == raft::EntryKind::kData && entry.data != nullptr) {
      COX_ASSIGN_OR_RETURN(Command command, decode_command(*entry.data));
      txn = std::move(command.txn);
    }
    std::vector<std::pair<EntryPtr, EntryPtr>> stand_ins;  // each with the entry that it hides
    for (const Compare& compare : txn.compares) {
      const EntryPtr found = state->snapshot().index.find(compare.key);
      const Revision has = found == nullptr ? 0 : found->mod_revision, wanted = compare.mod_revision;
      if (wanted <= has || wanted > stored || written.contains(compare.key)) continue;
      stand_ins.emplace_back(make_entry(compare.key, "", wanted, wanted, 1), found);
      state->load(stand_ins.back().first);
    }
    const Revision before = applied->revision;
    COX_RETURN_IF_ERROR(Member::replay({entry}, state, applied));
    if (applied->revision != before)
      for (const Op& op : txn.ops) written.insert(op.key);
    for (const auto& [stand_in, hidden] : stand_ins) {
      if (written.contains(stand_in->key)) continue;
      state->unload(*stand_in);
      if (hidden != nullptr) state->load(hidden);
    }
  }
  return {};
}

}  // namespace coxswain::store
