#include "libs/store/backup/salvage.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <utility>

#include "libs/store/engine/rocksdb.h"
#include "libs/store/engine/tables.h"
#include "libs/store/member/member.h"

namespace coxswain::store {
namespace {

using VisitVersions = std::function<Result<void>(const Engine::Visitor&)>;

// Only the metadata of `history` is read.
Result<Salvaged> collect_versions(const History& history, const VisitVersions& visit_versions, State* state) {
  COX_ASSIGN_OR_RETURN(const std::string refusal, history.refusal());
  if (!refusal.empty() && refusal != kOldCopyRefusal) return make_error(ErrorCode::kCorruption, refusal);
  COX_ASSIGN_OR_RETURN(Applied applied, history.applied());
  Index newest;  // with tombstones
  COX_RETURN_IF_ERROR(visit_versions([&](std::string_view key, std::string_view value) {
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
  return Salvaged{std::move(applied), complete, refusal};
}

}  // namespace

Result<Salvaged> salvage_each_table(const std::string& dir, State* state) {
  std::error_code failed;
  std::vector<std::string> tables;
  for (std::filesystem::directory_iterator at(dir, failed), end; !failed && at != end; at.increment(failed))
    if (at->path().extension() == ".sst") tables.push_back(at->path());
  if (tables.empty()) return make_error(ErrorCode::kNotFound, dir + " has no tables");
  std::multimap<std::uint64_t, EngineBatch> by_index;
  for (const std::string& table : tables) {
    EngineBatch rows;
    salvage_table(table, Family::kMeta, [&](std::string_view key, std::string_view value) {
      rows.push_back({Family::kMeta, std::string(key), std::string(value)});
      return true;
    });
    const std::shared_ptr<Engine> own = open_memory_engine();
    COX_RETURN_IF_ERROR(own->write(rows));
    by_index.emplace(History(own).applied().value_or(Applied()).index, std::move(rows));
  }
  const std::shared_ptr<Engine> metadata = open_memory_engine();
  for (const auto& [index, rows] : by_index) COX_RETURN_IF_ERROR(metadata->write(rows));
  const auto visit_versions = [&](const Engine::Visitor& visit) -> Result<void> {
    for (const std::string& table : tables) salvage_table(table, Family::kVersions, visit);
    return {};
  };
  return collect_versions(History(metadata), visit_versions, state);
}

Result<Salvaged> salvage_state(const std::string& dir, State* state) {
  COX_ASSIGN_OR_RETURN(const std::shared_ptr<Engine> engine, open_damaged_rocksdb_engine(dir));
  const auto visit_versions = [&](const Engine::Visitor& visit) {
    return engine->salvage(Family::kVersions, visit);
  };
  return collect_versions(History(engine), visit_versions, state);
}

Result<Salvaged> salvage_tables(const std::string& dir, State* state) {
  std::error_code ignored;
  std::string links = std::filesystem::temp_directory_path(ignored) / "coxswain-rescue-XXXXXX";
  if (::mkdtemp(links.data()) == nullptr) return salvage_each_table(dir, state);
  const Result<void> listed = list_tables_again(dir, links);
  Result<Salvaged> salvaged = listed.ok() ? salvage_state(links, state) : listed.error();
  std::filesystem::remove_all(links, ignored);
  return salvaged.ok() ? salvaged : salvage_each_table(dir, state);
}

Result<void> replay_over_gaps(const std::vector<raft::Entry>& entries, State* state, Applied* applied) {
  const Revision stored = applied->revision;
  // For each key that the log has written, all versions up to this revision are replaced.
  std::map<std::string, Revision> replaced;
  const auto holds = [&](const Compare& compare) {
    const EntryPtr found = state->snapshot().index.find(compare.key);
    if (compare.mod_revision == 0) return found == nullptr;
    if (const auto old = replaced.find(compare.key); old != replaced.end())
      return found != nullptr && compare.mod_revision > old->second;
    return found == nullptr || compare.mod_revision >= found->mod_revision;
  };
  for (raft::Entry entry : entries) {
    Command command;
    if (entry.kind == raft::EntryKind::kData && entry.data != nullptr) {
      COX_ASSIGN_OR_RETURN(command, decode_command(*entry.data));
    }
    const std::vector<Compare> compares = std::exchange(command.txn.compares, {});
    if (!compares.empty()) {
      if (!std::ranges::all_of(compares, holds)) command.txn.ops.clear();
      const std::string decided = encode_txn(command.txn);
      entry.data = std::make_shared<const std::string>(
          command.origin ? encode_with_origin(*command.origin, decided) : decided);
    }
    const Revision before = applied->revision;
    COX_RETURN_IF_ERROR(Member::replay({entry}, state, applied));
    if (applied->revision == before) continue;
    for (const Op& op : command.txn.ops) {
      const auto compare = std::ranges::find(compares, op.key, &Compare::key);
      replaced[op.key] =
          std::max({replaced[op.key], stored, compare == compares.end() ? 0 : compare->mod_revision});
    }
  }
  return {};
}

}  // namespace coxswain::store
