#include "libs/registry/insight/row_cache.h"

#include <malloc.h>

#include <cstring>
#include <map>
#include <mutex>

#include "libs/api/rules/json_path.h"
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
    const KeyParts key = split_key(entry.key);
    if (kind_.resource->namespaced) text.append(key.ns).push_back('/');
    text.append(key.name).append("\n").append(health.reason, 0, 64);
    row.text = text;
    row.level = health.level;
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

struct KindRows {
  std::mutex mutex;
  std::map<std::string, CachedRow, std::less<>> rows;  // by namespace and name; guarded by mutex
};

// The caches of each api-server of this process. One exists only while its sweeping thread runs.
std::mutex caches_mutex;
std::map<const Core*, std::map<std::string, std::shared_ptr<KindRows>>> caches;  // guarded by caches_mutex

// Returns false when the cache is gone.
bool sweep(const Core& core, bool is_stopping) {
  std::unique_lock lock(caches_mutex);
  auto kinds = caches.at(&core);
  lock.unlock();
  const std::int64_t idle_ms = core.clock.now_ms() - kRowIdleMs;
  for (const auto& [name, kind] : kinds) {
    const std::lock_guard rows_lock(kind->mutex);
    std::erase_if(kind->rows, [&](const auto& row) { return row.second.used_ms < idle_ms; });
  }
  kinds.clear();
  lock.lock();
  auto& cache = caches.at(&core);
  // Requests get their pointer under caches_mutex, so none can use a kind that has a single owner.
  std::erase_if(cache, [](const auto& kind) {
    if (kind.second.use_count() > 1) return false;
    const std::lock_guard rows_lock(kind.second->mutex);
    return kind.second->rows.empty();
  });
  if (!cache.empty() && !is_stopping) return true;
  caches.erase(&core);
  return false;
}

std::shared_ptr<KindRows> rows_of_kind(Core& core, const Kind& kind) {
  std::string name = name_of_kind(kind);
  if (const CustomKind* custom = custom_kind(*kind.resource))  // a new definition may have other columns
    name += "@" + std::to_string(custom->definition.entry->mod_revision);
  const std::lock_guard lock(caches_mutex);
  if (!caches.contains(&core)) {
    std::stop_source stop;
    core.log_threads.run(
        [&core, stop] {
          while (sweep(core, !sleep_for_ms(kSweepMs, stop.get_token()))) {
          }
          ::malloc_trim(0);
        },
        [stop]() mutable { stop.request_stop(); });
  }
  std::shared_ptr<KindRows>& rows = caches[&core][name];
  if (rows == nullptr) rows = std::make_shared<KindRows>();
  return rows;
}

}  // namespace

std::string_view CachedRow::cell(std::size_t column) const {
  if (column >= kMostColumns) return {};
  CellPlace place;
  std::memcpy(place, &text[column * sizeof place], sizeof place);
  return std::string_view(text).substr(place[0], place[1]);
}

api::ApiResult<void> visit_rows(Reader& reader, const Kind& kind, std::string_view ns,
                                const RowSelectors& selectors,
                                const std::function<void(const store::EntryPtr&, const CachedRow&)>& visit) {
  COX_ASSIGN_OR_RETURN(const Selection selection,
                       Selection::parse(*kind.resource, selectors.labels, selectors.fields));
  const std::uint64_t hash =
      hash_text(std::to_string(selectors.labels.size()) + " " + selectors.labels + selectors.fields);
  bool has_progress = false;
  const auto is_selected = [&, everything = selection.everything()](const store::Entry& entry,
                                                                    CachedRow& row) {
    if (everything) return true;
    std::uint32_t& verdict = row.verdicts[hash % row.verdicts.size()];
    const std::uint32_t mark = (static_cast<std::uint32_t>(hash >> 32) | 2) & ~1U;
    if ((verdict & ~1U) != mark) {
      if (reader.is_out_of_time()) return false;
      verdict = mark | selection.selects(*kind.resource, *kind.strategy, entry);
      has_progress = true;
    }
    return (verdict & 1) != 0;
  };
  Core& core = reader.unfiltered_call().core;  // only rows of the entries that the reader gives are used
  const std::size_t prefix = key_prefix(*kind.resource, "").size();
  const std::int64_t now_ms = core.clock.now_ms();
  std::shared_ptr<KindRows> cache;
  RowMaker maker(kind);
  constexpr std::size_t kLargeObjectBytes = 32 << 10;
  std::size_t made = 0;
  const auto visit_part = [&](const Entries& entries) {
    if (cache == nullptr) cache = rows_of_kind(core, kind);
    std::unique_lock lock(cache->mutex);
    auto at = cache->rows.lower_bound(entries[0]->key.substr(prefix));
    for (const store::EntryPtr& entry : entries) {
      const std::string_view key = entry->key.substr(prefix);
      if (at == cache->rows.end() || at->first != key) at = cache->rows.try_emplace(std::string(key)).first;
      CachedRow& row = (at++)->second;
      if (row.revision != entry->mod_revision) row = {.revision = entry->mod_revision};
      row.used_ms = now_ms;
      if (!is_selected(*entry, row)) continue;
      if (row.text.empty()) {
        if (made == kRowsOfRun || reader.is_out_of_time()) return false;
        ++made;
        has_progress = true;
        if (entry->value.size() >= kLargeObjectBytes) {  // the views of other namespaces must not wait for it
          CachedRow filled = row;
          lock.unlock();
          maker.fill(*entry, filled);
          lock.lock();
          visit(entry, cache->rows[std::string(key)] = std::move(filled));
          at = cache->rows.end();
          continue;
        }
        maker.fill(*entry, row);
      }
      visit(entry, row);
    }
    return true;
  };
  // The store's index of labels does not help here: after many changes, renewing it takes longer than this
  // scan.
  reader.scan(kind, ns, visit_part);
  if (made == kRowsOfRun || (has_progress && reader.is_out_of_time())) reader.run_again();
  return {};
}

}  // namespace coxswain::registry::insight
