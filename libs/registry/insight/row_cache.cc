#include "libs/registry/insight/row_cache.h"

#include <malloc.h>

#include <cstring>
#include <map>
#include <mutex>

#include "libs/api/rules/json_path.h"
#include "libs/common/base/prefetch.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/projection.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::int64_t kRowIdleMs = 30'000, kSweepMs = 10'000;
constexpr std::size_t kRowsOfRun = 10'000;  // about 0.2 s for pods
constexpr std::size_t kMostCellBytes = 256, kMostRowBytes = 4'096, kMostColumns = 64;
// The store is asked for the changes of a table with at least this many rows. Smaller ones are read again.
constexpr std::size_t kRowsForChanges = 1'000;
using CellPlace = std::uint16_t[2];

// Returns the milliseconds that the cell shows as a duration, as if it were the year 10000. Returns nothing
// for other cells.
std::optional<std::int64_t> age_in(const Kind& kind, const api::schema::PrinterColumn& column,
                                   const json::Value& object) {
  constexpr std::int64_t kFarMs = 253'402'300'800'000;
  const auto time_at = [&](std::initializer_list<std::string_view> paths) -> std::optional<std::int64_t> {
    for (const std::string_view path : paths) {
      const auto found = api::find_json_path(path, object, 100'000);
      std::int64_t unix_ms = 0;
      if (found.ok() && !found->empty() && found->front()->is_string() &&
          parse_rfc3339(found->front()->as_string(), &unix_ms))
        return unix_ms;
    }
    return std::nullopt;
  };
  std::optional<std::int64_t> since, until;
  if (column.type == "date" && !column.json_path.empty()) {
    since = time_at({column.json_path});
  } else if (kind.resource->custom) {
    return std::nullopt;
  } else if (column.name == "Age") {
    since = time_at({".metadata.creationTimestamp"});
  } else if (column.name == "Last Seen") {
    since = time_at({".series.lastObservedTime", ".lastTimestamp", ".firstTimestamp", ".eventTime"});
  } else if (column.name == "First Seen") {
    since = time_at({".firstTimestamp", ".eventTime"});
  } else if (column.name == "Last Schedule") {
    since = time_at({".status.lastScheduleTime"});
  } else if (column.name == "Duration") {
    since = time_at({".status.startTime"});
    until = time_at({".status.completionTime"});
  }
  return since ? std::optional(until.value_or(kFarMs) - *since) : std::nullopt;
}

class RowMaker {
 public:
  explicit RowMaker(const Kind& kind) : kind_(kind) {
    for (const std::string_view path : kind.strategy->table_fields) fields_.add(path);
    for (const char* path : {"kind", "apiVersion", "status"}) fields_.add(path);  // for the health
  }

  // The text of `row` must be its key.
  void fill(const store::Entry& entry, CachedRow& row) {
    const json::Value object = parse(entry);
    const Health health = health_of(object);
    json::Value shown = table_row(*kind_.resource, *kind_.strategy, object, "None", 0);
    const json::Array& cells = shown["cells"].as_array();
    const auto& columns = kind_.resource->columns;
    const std::size_t count = std::min(cells.size(), kMostColumns);
    std::string& text = buffer_.assign(count * sizeof(CellPlace), '\0');
    const auto add = [&](std::size_t column, std::string_view cell) {
      cell = cell.substr(0, text.size() < kMostRowBytes ? kMostCellBytes : 0);
      const CellPlace place = {static_cast<std::uint16_t>(text.size()),
                               static_cast<std::uint16_t>(cell.size())};
      std::memcpy(&text[column * sizeof place], place, sizeof place);
      text.append(cell).push_back('\n');
    };
    std::uint64_t ages = 0;
    for (std::size_t i = 0; i < count && i < columns.size(); ++i) {
      if (const std::optional<std::int64_t> age = age_in(kind_, columns[i], object)) {
        add(i, std::to_string(*age));
        ages |= std::uint64_t{1} << i;
      }
    }
    row.searched_from = static_cast<std::uint32_t>(text.size());
    for (std::size_t i = 0; i < count; ++i) {
      if ((ages >> i & 1) != 0) continue;
      const std::string cell = cells[i].is_string() ? cells[i].as_string() : json::write(cells[i]);
      add(i, cell.ends_with(" ago)") ? cell.substr(0, cell.rfind(" (")) : cell);  // "3 (5m ago)"
    }
    row.key_from = static_cast<std::uint32_t>(text.size());
    row.text = text.append(row.text).append("\n").append(health.reason, 0, 64);
    row.level = health.level;
    row.is_made = true;
  }

 private:
  json::Value parse(const store::Entry& entry) {
    if (kind_.strategy->table_fields.empty()) return served_object(kind_, entry);
    buffer_.clear();
    fields_.copy(entry.value, buffer_);
    api::ApiResult<json::Value> object = decode_stored(buffer_);
    return object.ok() ? *std::move(object) : json::Value::object();
  }

  const Kind& kind_;
  json::Projection fields_;
  std::string buffer_;
};

using RowPtr = std::shared_ptr<const CachedRow>;

// The objects of one kind in one namespace, or in all. A request makes a new table from the previous one, so
// it reads and makes rows without a lock.
struct RowTable {
  std::vector<RowPtr> rows;  // in the order of their keys
  // The rows have all changes up to this revision; 0: some objects are missing. A request that finds no
  // change advances it.
  mutable std::atomic<store::Revision> revision = 0;
  std::size_t made = 0;  // how many rows are made
};
using TablePtr = std::shared_ptr<const RowTable>;

struct KeptTable {
  TablePtr table;
  std::int64_t used_ms = 0;
};

// The tables of each api-server of this process, by kind and namespace. An api-server has an entry only while
// its sweeping thread runs.
std::mutex tables_mutex;
std::map<const Core*, std::map<std::string, KeptTable>> tables;  // guarded by tables_mutex

// Returns false when the cache is gone.
bool sweep(const Core& core, bool is_stopping) {
  std::vector<TablePtr> dropped;  // they are freed after the lock is released
  const std::int64_t idle_ms = core.clock.now_ms() - kRowIdleMs;
  const std::lock_guard lock(tables_mutex);
  auto& kept = tables.at(&core);
  for (auto& [name, one] : kept) {
    if (is_stopping || one.used_ms < idle_ms) dropped.push_back(std::move(one.table));
  }
  std::erase_if(kept, [](const auto& one) { return one.second.table == nullptr; });
  if (!kept.empty()) return true;
  tables.erase(&core);
  return false;
}

TablePtr kept_table(const Core& core, const std::string& name) {
  const std::lock_guard lock(tables_mutex);
  const auto kept = tables.find(&core);
  if (kept == tables.end()) return nullptr;
  const auto found = kept->second.find(name);
  return found == kept->second.end() ? nullptr : found->second.table;
}

// If another request has replaced `previous` meanwhile, the table with more finished rows stays.
void keep_table(Core& core, const std::string& name, const TablePtr& previous, TablePtr table) {
  const std::lock_guard lock(tables_mutex);
  if (!tables.contains(&core)) {
    std::stop_source stop;
    core.log_threads.run(
        [&core, stop] {
          while (sweep(core, !sleep_for_ms(kSweepMs, stop.get_token()))) {
          }
          ::malloc_trim(0);
        },
        [stop]() mutable { stop.request_stop(); });
  }
  KeptTable& kept = tables[&core][name];
  kept.used_ms = core.clock.now_ms();
  if (kept.table == nullptr || kept.table == previous || kept.table->made <= table->made)
    kept.table.swap(table);
}

// Rows are scattered in memory, and their texts, too.
void prefetch_rows_after(const std::vector<RowPtr>& rows, std::size_t at) {
  constexpr std::size_t kRowBytes = 128, kTextBytes = 192;
  if (at + 2 * kItemsAhead >= rows.size()) return;
  prefetch(rows[at + 2 * kItemsAhead].get(), kRowBytes);
  prefetch(rows[at + kItemsAhead]->text.data(), kTextBytes);
}

auto first_row_from(const std::vector<RowPtr>& rows, std::string_view key) {
  return std::ranges::lower_bound(rows, key, {}, &CachedRow::key);
}

// One run of visit_rows().
class RowVisit {
 public:
  RowVisit(Reader& reader, const Kind& kind, const Selection& selection, const RowSelectors& selectors,
           const std::function<void(const CachedRow&)>& visit)
      : reader_(reader),
        kind_(kind),
        selection_(selection),
        hash_(hash_text(std::to_string(selectors.labels.size()) + " " + selectors.labels + selectors.fields)),
        visit_(visit) {}

  RowOwners run(std::string_view ns) {
    // Objects that the caller may read only by their names are few, and their rows are not kept.
    const auto visit_named = [this](const Entries& entries) {
      for (const store::EntryPtr& entry : entries) owners_.push_back(visit_entry(*entry, nullptr));
      return true;
    };
    reader_.scan_namespaces(kind_, ns, std::bind_front(&RowVisit::visit_namespace, this), visit_named);
    if (has_progress_ && (made_ == kRowsOfRun || reader_.is_out_of_time())) reader_.run_again();
    if (made_ == kRowsOfRun) reader_.note_cut();
    return std::move(owners_);
  }

 private:
  using Changes = std::map<std::string, store::EntryPtr, std::less<>>;  // by key; null for a deleted object

  // The caller may list all objects of `ns`.
  bool visit_namespace(std::string_view ns) {
    std::string all = name_of_kind(kind_);
    if (const CustomKind* custom = custom_kind(*kind_.resource))  // a new definition may have other columns
      all += "@" + std::to_string(custom->definition.entry->mod_revision);
    const std::string name = all + "/" + std::string(ns);
    const TablePtr previous = kept_table(core_, name);
    const std::size_t work_before = work_;
    TablePtr table = previous == nullptr ? nullptr : with_changes(previous, ns);
    if (table != nullptr)
      visit_table(*table);
    else
      table = read_again(previous != nullptr ? previous : kept_table(core_, all + "/"), ns);
    has_progress_ |= work_ != work_before;
    if (!table->rows.empty()) keep_table(core_, name, previous, table);
    owners_.push_back(std::move(table));
    return !reader_.is_out_of_time();
  }

  void visit_table(const RowTable& table) {
    for (std::size_t i = 0; i < table.rows.size() && (i % 256 != 0 || !reader_.is_out_of_time()); ++i) {
      prefetch_rows_after(table.rows, i);
      if (table.rows[i]->is_made) visit_(*table.rows[i]);
    }
  }

  // Returns null if it is better to read the objects again. Selectors need the objects, and the changes of
  // Secrets would bring their values.
  TablePtr with_changes(const TablePtr& previous, std::string_view ns) {
    const std::vector<RowPtr>& rows = previous->rows;
    if (!selection_.everything() || previous->revision == 0 || rows.size() < kRowsForChanges ||
        previous->made < rows.size() || name_of_kind(kind_) == "secrets")
      return nullptr;
    store::Revision revision = previous->revision;
    const std::optional<Changes> changes = read_changes(ns, rows.size() / 4, revision);
    if (!changes) return nullptr;
    if (changes->empty()) {
      previous->revision = revision;
      return previous;
    }
    const auto table = std::make_shared<RowTable>();
    table->revision = revision;
    table->rows.reserve(rows.size() + changes->size());
    auto next = rows.begin();
    const auto copy_until = [&](auto end) {
      for (; next != end; ++next) {
        if (end - next > 2 * std::ptrdiff_t{kItemsAhead}) prefetch_item(next[2 * kItemsAhead]);
        table->rows.push_back(*next);
      }
    };
    std::size_t unmade = 0;
    for (const auto& [key, entry] : *changes) {
      copy_until(first_row_from(rows, key));
      if (next != rows.end() && (*next)->key() == key) ++next;
      if (entry != nullptr) unmade += !table->rows.emplace_back(new_row(*entry, /*is_wanted=*/true))->is_made;
    }
    copy_until(rows.end());
    table->made = table->rows.size() - unmade;
    return table;
  }

  // Advances `revision` to the present. Returns nothing if there are more than `most` changes, or if they are
  // not at hand.
  std::optional<Changes> read_changes(std::string_view ns, std::size_t most,
                                      store::Revision& revision) const {
    constexpr std::int64_t kMostMs = 20;  // old changes come from the disk
    constexpr std::size_t kMostBytes = 32 << 20;
    const store::Revision now = core_.store.revision();
    const std::int64_t until_ms = core_.clock.now_ms() + kMostMs;
    const auto watcher = core_.store.watch(key_prefix(*kind_.resource, ns), revision);
    if (!watcher.ok()) return std::nullopt;
    Changes changes;
    for (std::size_t bytes = 0; revision < now;) {
      const Result<store::WatchBatch> batch = (*watcher)->poll(64);
      if (!batch.ok() || changes.size() > most || bytes > kMostBytes || core_.clock.now_ms() > until_ms)
        return std::nullopt;
      for (const auto& event : batch->events) {
        bytes += event->entry->value.size();
        changes[std::string(key_of(*event->entry))] =
            event->type == store::Event::Type::kPut ? event->entry : nullptr;
      }
      revision = std::max(revision, batch->progress);
    }
    return changes;
  }

  // Visits the rows, too. `known` may be null, and may have other namespaces.
  TablePtr read_again(const TablePtr& known, std::string_view ns) {
    static const std::vector<RowPtr> none;
    const std::vector<RowPtr>& rows = known == nullptr ? none : known->rows;
    const auto table = std::make_shared<RowTable>();
    const store::Revision revision = core_.store.revision();
    auto next = rows.begin();
    const auto visit_part = [&](const Entries& entries) {
      for (const store::EntryPtr& entry : entries) {
        const std::string_view key = key_of(*entry);
        if (next != rows.end() && (*next)->key() != key) next = first_row_from(rows, key);
        prefetch_rows_after(rows, static_cast<std::size_t>(next - rows.begin()));
        const bool is_known = next != rows.end() && (*next)->key() == key;
        table->made += table->rows.emplace_back(visit_entry(*entry, is_known ? *next++ : nullptr))->is_made;
      }
      return true;
    };
    // The store's index of labels does not help here: after many changes, renewing it takes longer than this
    // scan.
    if (reader_.unfiltered_scan(kind_, ns, visit_part, nullptr)) {
      table->revision = revision;
    } else if (known != nullptr && !table->rows.empty()) {  // the next run can still use the later rows
      const std::string prefix = ns.empty() ? "" : std::string(ns) + "/";
      for (next = std::ranges::upper_bound(rows, table->rows.back()->key(), {}, &CachedRow::key);
           next != rows.end() && (*next)->key().starts_with(prefix); ++next)
        table->made += table->rows.emplace_back(*next)->is_made;
    }
    return table;
  }

  // Returns the row to keep. `row` may be null, or belong to another version of the object.
  RowPtr visit_entry(const store::Entry& entry, RowPtr row) {
    if (row == nullptr || row->revision != entry.mod_revision) row = new_row(entry, selection_.everything());
    if (!is_selected(entry, *row)) return row;
    if (!row->is_made && may_make_row()) {
      const RowPtr unmade = std::exchange(row, new_row(entry, /*is_wanted=*/true));
      for (std::size_t i = 0; i < row->verdicts.size(); ++i) row->verdicts[i] = unmade->verdicts[i].load();
    }
    if (row->is_made) visit_(*row);
    return row;
  }

  bool is_selected(const store::Entry& entry, const CachedRow& row) {
    if (selection_.everything()) return true;
    std::atomic<std::uint32_t>& place = row.verdicts[hash_ % row.verdicts.size()];
    const std::uint32_t mark = (static_cast<std::uint32_t>(hash_ >> 32) | 2) & ~1U;
    std::uint32_t verdict = place.load(std::memory_order_relaxed);
    if ((verdict & ~1U) != mark) {
      if (reader_.is_out_of_time()) return false;
      verdict = mark | selection_.selects(*kind_.resource, *kind_.strategy, entry);
      place.store(verdict, std::memory_order_relaxed);
      ++work_;
    }
    return (verdict & 1) != 0;
  }

  bool may_make_row() { return made_ < kRowsOfRun && !reader_.is_out_of_time(); }

  RowPtr new_row(const store::Entry& entry, bool is_wanted) {
    const auto row = std::make_shared<CachedRow>();
    row->revision = entry.mod_revision;
    row->text = key_of(entry);
    row->key_size = static_cast<std::uint32_t>(row->text.size());
    if (is_wanted && may_make_row()) {
      maker_.fill(entry, *row);
      ++made_;
      ++work_;
    }
    return row;
  }

  std::string_view key_of(const store::Entry& entry) const { return entry.key.substr(prefix_size_); }

  Reader& reader_;
  const Kind& kind_;
  const Selection& selection_;
  const std::uint64_t hash_;
  const std::function<void(const CachedRow&)>& visit_;
  Core& core_ = reader_.unfiltered_call().core;
  const std::size_t prefix_size_ = key_prefix(*kind_.resource, "").size();
  RowMaker maker_{kind_};
  std::size_t made_ = 0, work_ = 0;  // the work is the number of new rows and verdicts
  bool has_progress_ = false;        // the cache has kept some of the work
  RowOwners owners_;
};

}  // namespace

std::string_view CachedRow::cell(std::size_t column) const {
  if (column >= kMostColumns) return {};
  CellPlace place;
  std::memcpy(place, &text[column * sizeof place], sizeof place);
  return std::string_view(text).substr(place[0], place[1]);
}

api::ApiResult<RowOwners> visit_rows(Reader& reader, const Kind& kind, std::string_view ns,
                                     const RowSelectors& selectors,
                                     const std::function<void(const CachedRow&)>& visit) {
  COX_ASSIGN_OR_RETURN(const Selection selection,
                       Selection::parse(*kind.resource, selectors.labels, selectors.fields));
  return RowVisit(reader, kind, selection, selectors, visit).run(ns);
}

store::EntryPtr entry_of_row(Reader& reader, const Kind& kind, std::string_view key) {
  const KeyParts parts = split_key(key);
  return reader.unfiltered_get(kind, parts.ns, parts.name);
}

}  // namespace coxswain::registry::insight
