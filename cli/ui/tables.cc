#include "cli/ui/tables.h"

#include <algorithm>

#include "cli/colour.h"
#include "cli/log_sources.h"
#include "cli/object_format.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "libs/api/meta/human_duration.h"
#include "libs/api/rules/row_order.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::ui {
namespace {

constexpr std::size_t kMostColumns = 64, kMostCellBytes = 512;

std::string cell_text(const json::Value& cell) {
  if (cell.is_null()) return "<none>";
  const std::string text = cell.is_string() ? cell.as_string() : json::write_start(cell, kMostCellBytes);
  return printable_cell(utf8_start(text, kMostCellBytes));
}

std::vector<std::string> cell_texts(const json::Array& cells) {
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < cells.size() && i < kMostColumns; ++i) texts.push_back(cell_text(cells[i]));
  return texts;
}

std::vector<Column> columns_of(const json::Value& answer) {
  std::vector<Column> columns;
  for (const json::Value& column : json::list_at(answer, "columnDefinitions")) {
    if (columns.size() < kMostColumns)
      columns.push_back({cell_text(column.get_string("name")), column.get_int("priority") > 0});
  }
  return columns;
}

Subject subject_in(const json::Value& metadata, const std::string& type) {
  return {type, metadata.get_string("namespace"), metadata.get_string("name"), metadata.get_string("uid")};
}

// The first cell is a name, which may be any word.
Health health_of_cells(const std::vector<std::string>& cells) {
  Health health = Health::kNone;
  for (std::size_t i = 1; i < cells.size(); ++i) {
    if (cells[i] == "Completed") return Health::kHealthy;
    const Colour colour = colour_of_status(cells[i]);
    health = std::max(health, colour == Colour::kRed      ? Health::kFailing
                              : colour == Colour::kYellow ? Health::kProgressing
                              : colour == Colour::kGreen  ? Health::kHealthy
                                                          : Health::kNone);
  }
  return health;
}

std::size_t column_named(const Table& table, std::string_view name) {
  std::size_t at = 0;
  while (at < table.columns.size() && !iequals(table.columns[at].name, name)) ++at;
  return at < table.columns.size() ? at : std::string::npos;
}

bool has_words(const Row& row, const std::vector<std::string>& words, std::size_t age_column) {
  std::string text = row.subject.ns + " " + row.subject.name;
  for (std::size_t i = 0; i < row.cells.size(); ++i) text += i == age_column ? "" : " " + row.cells[i];
  text = to_lower(text);
  return std::ranges::all_of(words, [&](const std::string& word) { return text.contains(word); });
}

std::string state_of_container(const json::Value& status) {
  if (status.find_path({"state", "running"}) != nullptr) return "Running";
  const std::string reason = status.get_string_path({"state", "waiting", "reason"}) +
                             status.get_string_path({"state", "terminated", "reason"});
  return reason.empty() ? "Pending" : reason;
}

}  // namespace

std::string Subject::label() const {
  return printable_line(type.substr(0, type.find('.')) + " " + (ns.empty() ? "" : ns + "/") + name +
                        (container.empty() ? "" : ":" + container));
}

Table table_of_view(const json::Value& answer, const std::string& type, const Window& window) {
  const auto count = [](const json::Value* in, const char* name) {
    return static_cast<std::size_t>(std::clamp<std::int64_t>(in ? in->get_int(name) : 0, 0, 100'000'000));
  };
  Table table{.type = type,
              .namespaced = answer.get_bool("namespaced"),
              .columns = columns_of(answer),
              .window = window,
              .matched = count(&answer, "matched"),
              .failing = count(answer.find("health"), "failing"),
              .progressing = count(answer.find("health"), "progressing"),
              .is_partial = answer.get_bool("cut") || !json::list_at(answer, "partlySearched").empty()};
  for (const json::Value& row : json::list_at(answer, "rows")) {
    if (table.rows.size() == window.limit) break;
    const std::string level = row.get_string_path({"health", "level"});
    table.rows.push_back({subject_in(row, type), cell_texts(json::list_at(row, "cells")),
                          level == "failing"       ? Health::kFailing
                          : level == "progressing" ? Health::kProgressing
                          : level == "healthy"     ? Health::kHealthy
                                                   : Health::kNone});
  }
  return table;
}

Table table_of_list(const json::Value& table, const std::string& type) {
  Table out{.type = type, .columns = columns_of(table)};
  for (const json::Value& item : json::list_at(table, "rows")) {
    const json::Value* metadata = item.find_path({"object", "metadata"});
    if (metadata == nullptr) continue;
    Row row{subject_in(*metadata, type), cell_texts(json::list_at(item, "cells"))};
    row.health = health_of_cells(row.cells);
    if (!parse_rfc3339(metadata->get_string("creationTimestamp"), &row.created_ms)) row.created_ms = 0;
    out.rows.push_back(std::move(row));
  }
  return out;
}

Table table_of_containers(const json::Value& pod) {
  Table table{.type = "containers",
              .columns = {{"Name"}, {"Type"}, {"Ready"}, {"Status"}, {"Restarts"}, {"Image"}}};
  for (const auto& [list, type] :
       {std::pair("containers", "main"), {"initContainers", "init"}, {"ephemeralContainers", "ephemeral"}}) {
    for (const json::Value& container : json::list_at_path(pod, {"spec", list})) {
      Row row{subject_in(*(pod.find("metadata") ? pod.find("metadata") : &pod), "pods")};
      row.subject.container = container.get_string("name");
      const json::Value& status = container_status(pod, row.subject.container);
      row.cells =
          cell_texts({row.subject.container, type, status.get_bool("ready"), state_of_container(status),
                      status.get_int("restartCount"), container.get_string("image")});
      row.health = health_of_cells(row.cells);
      table.rows.push_back(std::move(row));
    }
  }
  return table;
}

Table table_of_find(const json::Value& answer) {
  Table table{.type = "find",
              .namespaced = true,
              .columns = {{"Name"}, {"Kind"}, {"Field"}, {"Value"}},
              .is_partial = answer.get_bool("cut") || !json::list_at(answer, "notSearched").empty()};
  for (const json::Value& result : json::list_at(answer, "results")) {
    const json::Array& matches = json::list_at(result, "matches");
    const json::Value best = matches.empty() ? json::Value() : matches[0];
    table.rows.push_back({subject_in(result, result.get_string("resource")),
                          cell_texts({result.get_string("name"), result.get_string("kind"),
                                      best.get_string("field"), best.get_string("value")})});
  }
  return table;
}

Table select_window(const Table& head, const std::vector<const Row*>& rows, const Window& window) {
  Table out{head.type, head.namespaced, head.columns, window};
  out.is_partial = head.is_partial;
  const std::vector<std::string> words = split(to_lower(window.words), ' ');
  const std::size_t age = column_named(head, "Age"), sorted = column_named(head, window.sort);
  std::vector<const Row*> matched;
  std::vector<std::string> keys;
  for (const Row* row : rows) {
    if (!window.words.empty() && !has_words(*row, words, age)) continue;
    out.failing += row->health == Health::kFailing;
    out.progressing += row->health == Health::kProgressing;
    if (window.only_unhealthy && row->health < Health::kProgressing) continue;
    matched.push_back(row);
    keys.push_back(sorted < row->cells.size() && sorted == age ? std::to_string(-row->created_ms)
                   : sorted < row->cells.size()                ? row->cells[sorted]
                   : window.sort == "health" ? std::to_string(-static_cast<int>(row->health))
                                             : std::to_string(matched.size()));
  }
  out.matched = matched.size();
  for (const std::size_t index :
       api::sorted_window({keys.begin(), keys.end()}, window.descending, window.offset, window.limit))
    out.rows.push_back(*matched[index]);
  return out;
}

void update_ages(Table& table, std::int64_t now_unix_ms) {
  const std::size_t age = column_named(table, "Age");
  for (Row& row : table.rows) {
    if (row.created_ms != 0 && age < row.cells.size())
      row.cells[age] = api::human_duration(now_unix_ms - row.created_ms);
  }
}

std::string yaml_of(json::Value object, bool is_secret, bool reveal) {
  if (json::Value* metadata = object.find("metadata")) metadata->erase("managedFields");
  // This annotation repeats the object, with the values of a Secret.
  if (json::Value* annotations = object.find_path({"metadata", "annotations"}))
    annotations->erase("kubectl.kubernetes.io/last-applied-configuration");
  if (is_secret && reveal) decode_secret(object);
  // Other tools also copy the values into annotations, in any form.
  for (json::Value* map : {object.find("data"), object.find_path({"metadata", "annotations"})}) {
    if (!is_secret || reveal || map == nullptr || !map->is_object()) continue;
    for (json::Member& member : map->as_object()) member.second = "<hidden>";
  }
  return format_object(object, "yaml").value_or("");
}

}  // namespace coxswain::cli::ui
