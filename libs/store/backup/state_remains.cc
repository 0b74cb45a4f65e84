#include "libs/store/backup/state_remains.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/wire.h"
#include "libs/store/engine/table_rows.h"

namespace coxswain::store {
namespace {

// Versions never change, so the order of the tables does not matter.
void keep_newer(const EntryPtr& entry, Index* index) {
  const auto rank = [](const Entry& of) { return std::pair(of.mod_revision, of.version == 0); };
  const EntryPtr known = index->find(entry->key);
  if (known == nullptr || rank(*known) < rank(*entry)) index->put(entry);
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

void StateRemains::take_version(const EntryPtr& entry) {
  keep_newer(entry, &newest);
  revision = std::max(revision, entry->mod_revision);
}

EntryPtr StateRemains::lost_version(std::string_view key) const {
  const EntryPtr named = announced.find(key), found = newest.find(key);
  // Ignore swept events. An old table can still contain such an event, although the key was later deleted and
  // its tombstone was swept.
  if (named == nullptr || named->mod_revision <= std::max(applied.swept, last_swept_event)) return nullptr;
  return found == nullptr || found->mod_revision < named->mod_revision ? named : nullptr;
}

void StateRemains::take_table(std::string_view bytes) {
  EngineBatch metadata;
  find_table_rows(bytes, [&](std::string_view key, std::optional<std::string_view> value) {
    ++rows;
    const Family family = History::family_of(key);
    if (family == Family::kMeta && (metadata.empty() || metadata.back().key != key))
      metadata.push_back({family, std::string(key), std::optional<std::string>(value)});
    if (family == Family::kEvents) {
      const auto of_event = static_cast<Revision>(get_big64(key));
      last_event = std::max(last_event, of_event);
      if (!value.has_value()) last_swept_event = std::max(last_swept_event, of_event);
      revision = std::max(revision, last_event);
      for (const EntryPtr& named : History::read_event_row(key, value.value_or("")))
        keep_newer(named, named->version == 0 ? &newest : &announced);
    }
    if (family != Family::kVersions) return;
    // A swept row counts as a tombstone: either the key was deleted, or it has a later version.
    constexpr std::string_view kTombstone("\0\0", 2);
    const Result<EntryPtr> entry = History::read_version_row(key, value.value_or(kTombstone));
    if (entry.ok()) take_version(*entry);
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
