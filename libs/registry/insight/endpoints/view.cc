// view: a window of the Table of a kind, which the server has filtered and sorted.
#include <algorithm>

#include "libs/api/rules/row_order.h"
#include "libs/common/base/strings.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/insight/endpoint.h"
#include "libs/registry/insight/row_cache.h"
#include "libs/registry/insight/word_search.h"

namespace coxswain::registry::insight {
namespace {

struct ViewOptions {
  std::vector<std::string> words;     // in lower case
  unsigned levels = ~0U;              // a bit for each wanted Level
  std::optional<std::size_t> column;  // the sorted one; without it and by_health, the order of the keys
  bool by_health = false, descending = false;
  std::size_t offset = 0, limit = 0;
};

api::ApiResult<ViewOptions> view_options(const Query& query, const Kind& kind) {
  ViewOptions options{.descending = query.flag("descending"),
                      .offset = static_cast<std::size_t>(query.number("offset")),
                      .limit = static_cast<std::size_t>(query.number("limit"))};
  options.words = split(to_lower(query.text("q")), ' ');
  std::erase(options.words, "");
  if (options.words.size() > 8) return api::bad_request("q may have at most 8 words");
  if (!query.text("health").empty()) {
    options.levels = 0;
    for (const std::string& name : split(query.text("health"), ',')) {
      const auto level = std::ranges::find(kLevelNames, name);
      if (level == kLevelNames.end())
        return api::bad_request("health must be none, healthy, progressing or failing");
      options.levels |= 1U << (level - kLevelNames.begin());
    }
  }
  const std::string sort = query.text("sort");
  const json::Value columns = table_column_definitions(*kind.resource);
  for (std::size_t i = 0; i < columns.as_array().size() && !options.column && !sort.empty(); ++i) {
    if (iequals(columns.as_array()[i].get_string("name"), sort)) options.column = i;
  }
  options.by_health = !options.column && iequals(sort, "health");
  if (!sort.empty() && !options.column && !options.by_health && !iequals(sort, "namespace"))
    return api::bad_request("sort must be the name of a column, health or namespace");
  return options;
}

struct MatchedRows {
  void add(const CachedRow& row, const ViewOptions& options) {
    ++total;
    for (const std::string& word : options.words) {
      if (find_ignoring_case(row.searched_text(), word) == std::string_view::npos) return;
    }
    levels.add(row.level);
    const auto level = static_cast<std::size_t>(row.level);
    if ((options.levels >> level & 1) == 0) return;
    rows.push_back(&row);
    if (options.column) cells.push_back(row.cell(*options.column));
    if (options.by_health) cells.push_back(std::string_view("3210").substr(level, 1));
  }

  std::vector<std::size_t> window(const ViewOptions& options) const {
    if (options.column || options.by_health)
      return api::sorted_window(cells, options.descending, options.offset, options.limit);
    std::vector<std::size_t> indexes;
    for (std::size_t i = options.offset; i < rows.size() && indexes.size() < options.limit; ++i)
      indexes.push_back(options.descending ? rows.size() - 1 - i : i);
    return indexes;
  }

  std::size_t total = 0;
  LevelCounts levels;  // before the filter by health
  std::vector<const CachedRow*> rows;
  std::vector<std::string_view> cells;  // of the sorted column
};

json::Value view_row(const Kind& kind, const store::Entry& entry, std::int64_t now_unix_ms) {
  const json::Value object = served_object(kind, entry);
  json::Value row = table_row(*kind.resource, *kind.strategy, object, "None", now_unix_ms);
  for (const char* field : {"namespace", "name", "uid", "resourceVersion"}) {
    if (const json::Value* value = object.find_path({"metadata", field})) row.set(field, *value);
  }
  row.set("health", describe_health(health_of(object)));
  return row;
}

api::ApiResult<json::Value> answer_view(const Request& request) {
  Reader& reader = request.reader;
  const Query& query = request.query;
  COX_ASSIGN_OR_RETURN(const Kind* kind, reader.kind_named(query.text("kind")));
  COX_ASSIGN_OR_RETURN(const ViewOptions options, view_options(query, *kind));
  MatchedRows matched;
  const RowSelectors selectors{query.text("labelSelector"), query.text("fieldSelector")};
  const auto add = [&](const CachedRow& row) { matched.add(row, options); };
  COX_ASSIGN_OR_RETURN(const RowOwners owners,
                       visit_rows(reader, *kind, query.text("namespace"), selectors, add));
  json::Array rows;
  std::size_t bytes = 0;
  for (const std::size_t index : matched.window(options)) {
    constexpr std::size_t kMostBytes = 4 << 20;
    if (bytes > kMostBytes) reader.note_cut();
    if (bytes > kMostBytes || reader.is_out_of_time()) break;
    if (const store::EntryPtr entry = entry_of_row(reader, *kind, matched.rows[index]->key()))
      bytes += json::write(rows.emplace_back(view_row(*kind, *entry, request.now_unix_ms))).size();
  }
  json::Value answer = describe_kind(*kind);
  answer.set("total", matched.total);
  answer.set("matched", matched.rows.size());
  answer.set("health", matched.levels.to_json());
  answer.set("columnDefinitions", table_column_definitions(*kind->resource));
  answer.set("rows", std::move(rows));
  return answer;
}

}  // namespace

Endpoint make_view() {
  return {
      .name = "view",
      .help =
          "Returns a window of the table of a kind, filtered, sorted and counted, with health for each row.",
      .parameters = {required_parameter("kind", "The kind, such as pods."),
                     text_parameter("namespace", "The namespace. Without it, all namespaces are shown."),
                     {.name = "q",
                      .help = "Words that must all occur in the row; case does not matter.",
                      .most = 256},
                     text_parameter("labelSelector", "A selector for labels, as in a list."),
                     text_parameter("fieldSelector", "A selector for fields, as in a list."),
                     text_parameter("health", "The wanted levels of health, separated by commas."),
                     text_parameter("sort", "The name of a column, health (the worst first) or namespace."),
                     flag_parameter("descending", "Reverses the order."),
                     number_parameter("offset", "How many rows to skip.", 0, 100'000'000),
                     number_parameter("limit", "How many rows to return.", 100, 1'000)},
      .answer = answer_view};
}

}  // namespace coxswain::registry::insight
