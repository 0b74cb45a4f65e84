#include "libs/store/backup/salvage.h"

#include <algorithm>
#include <utility>

#include "libs/store/engine/table_rows.h"

namespace coxswain::store {
namespace {

// Version rows never change, so the order of the tables does not matter. A swept row counts as a tombstone:
// either the key was deleted, or it has a later version.
void take_version(const EntryPtr& entry, StateRemains* remains) {
  const auto rank = [](const Entry& version) {
    return std::pair(version.mod_revision, version.version == 0);
  };
  const EntryPtr known = remains->newest.find(entry->key);
  if (known == nullptr || rank(*known) < rank(*entry)) remains->newest.put(entry);
  remains->revision = std::max(remains->revision, entry->mod_revision);
}

// Each batch writes all rows of Applied, so one table has all of them.
void take_metadata(const EngineBatch& rows, StateRemains* remains) {
  const std::shared_ptr<Engine> engine = open_memory_engine();
  (void)engine->write(rows);
  const History history(engine);
  if (std::string refusal = history.refusal().value_or(""); !refusal.empty())
    remains->refusal = std::move(refusal);
  Applied applied = history.applied().value_or(Applied());
  remains->revision = std::max(remains->revision, applied.revision);
  if (applied.index > remains->applied.index) remains->applied = std::move(applied);
}

}  // namespace

void StateRemains::take_table(std::string_view bytes) {
  EngineBatch metadata;
  find_table_rows(bytes, [&](std::string_view key, std::optional<std::string_view> value) {
    ++rows;
    const Family family = History::family_of(key);
    if (family == Family::kMeta && (metadata.empty() || metadata.back().key != key))
      metadata.push_back({family, std::string(key), std::optional<std::string>(value)});
    if (family != Family::kVersions) return;
    constexpr std::string_view kTombstone("\0\0", 2);
    const Result<EntryPtr> entry = History::read_version_row(key, value.value_or(kTombstone));
    if (entry.ok()) take_version(*entry, this);
  });
  take_metadata(metadata, this);
}

bool StateRemains::complete() const {
  StateHash content;
  newest.scan("", [&](const EntryPtr& entry) {
    if (entry->version != 0) content += hash_entry(*entry);
    return true;
  });
  return revision == applied.revision && applied.content == content;
}

}  // namespace coxswain::store
