#include "cli/printer.h"

#include <algorithm>

#include "cli/terminal.h"
#include "libs/api/meta/human_duration.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

using Row = std::vector<std::string>;

constexpr std::size_t kLeastWidth = 6;  // the minimum column width, including padding, as in kubectl
// A wider cell does not widen its column. Otherwise one large object would add its size to every row.
constexpr std::size_t kMostWidth = 1000;

std::string cell_text(const json::Value& cell) {
  if (cell.is_null()) return "<none>";
  return cell.is_string() ? cell.as_string() : json::write(cell);
}

std::string labels_text(const json::Value* labels) {
  if (labels == nullptr || !labels->is_object() || labels->as_object().empty()) return "<none>";
  std::vector<std::string> pairs;
  for (const auto& [key, value] : labels->as_object()) pairs.push_back(key + "=" + cell_text(value));
  std::sort(pairs.begin(), pairs.end());
  return join(pairs, ",");
}

std::string upper(std::string text) {
  for (char& c : text) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 32);
  }
  return text;
}

}  // namespace

std::string align(const std::vector<Row>& rows, std::vector<std::size_t>& widths) {
  std::vector<Row> lines;
  for (const Row& row : rows) {
    Row& line = lines.emplace_back();
    for (const std::string& cell : row) line.push_back(printable_cell(cell));
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < line.size(); ++i)
      if (const std::size_t width = display_width(line[i]); width <= kMostWidth)
        widths[i] = std::max(widths[i], width);
  }
  std::string out;
  for (const Row& line : lines) {
    for (std::size_t i = 0; i < line.size(); ++i) {
      out += line[i];
      if (i + 1 == line.size()) break;
      const std::size_t width = display_width(line[i]);
      out.append(std::max({widths[i] + 3, width + 3, kLeastWidth}) - width, ' ');
    }
    out += '\n';
  }
  return out;
}

std::string align(const std::vector<Row>& rows) {
  std::vector<std::size_t> widths;
  return align(rows, widths);
}

Row TablePrinter::header() const {
  Row header;
  if (options_.with_event) header.push_back("EVENT");
  if (options_.with_namespace) header.push_back("NAMESPACE");
  for (const Column& column : columns_) {
    if (column.shown) header.push_back(upper(column.name));
  }
  for (const std::string& label : options_.label_columns)
    header.push_back(upper(label.substr(label.rfind('/') + 1)));
  if (options_.show_labels) header.push_back("LABELS");
  return header;
}

Row TablePrinter::line(const json::Value& row) const {
  Row line;
  if (options_.with_namespace) line.push_back(row.get_string_path({"object", "metadata", "namespace"}));
  const json::Array& cells = json::list_at(row, "cells");
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (!columns_[i].shown) continue;
    const std::string text = i < cells.size() ? cell_text(cells[i]) : "";
    line.push_back(columns_[i].is_name ? options_.name_prefix + text : text);
  }
  const json::Value* labels = row.find_path({"object", "metadata", "labels"});
  for (const std::string& label : options_.label_columns)
    line.push_back(labels != nullptr ? labels->get_string(label) : "");
  if (options_.show_labels) line.push_back(labels_text(labels));
  return line;
}

std::string TablePrinter::format(const json::Value& table, const std::string& event) {
  const json::Array& columns = json::list_at(table, "columnDefinitions");
  if (!columns.empty()) {
    columns_.clear();
    for (const json::Value& column : columns)
      columns_.push_back({column.get_string("name"), options_.wide || column.get_int("priority") == 0,
                          column.get_string("format") == "name"});
  }
  const json::Value* rows = table.find("rows");
  if (columns_.empty() || rows == nullptr || !rows->is_array() || rows->as_array().empty()) return "";
  std::vector<Row> lines;
  if (options_.headers && !header_printed_) lines.push_back(header());
  header_printed_ = true;
  for (const json::Value& row : rows->as_array()) {
    lines.push_back(line(row));
    // The padding leaves room for a later MODIFIED.
    if (options_.with_event) lines.back().insert(lines.back().begin(), (event + "        ").substr(0, 8));
  }
  return align(lines, widths_);
}

json::Value as_table(json::Value answer, std::int64_t now_unix_ms) {
  if (answer.get_string("kind") == "Table" && answer.find("spec") == nullptr) {
    if (!answer["rows"].is_array()) answer.set("rows", json::Value::array());
    return answer;
  }
  json::Value table = json::Value::object({{"rows", json::Value::array()}});
  table["columnDefinitions"].push_back(json::Value::object({{"name", "Name"}, {"format", "name"}}));
  table["columnDefinitions"].push_back(json::Value::object({{"name", "Age"}}));
  const bool is_list = answer.get_string("kind").ends_with("List") && answer.find("items") != nullptr;
  for (const json::Value& object : is_list ? json::list_at(answer, "items") : json::Array{answer}) {
    std::int64_t created_ms = 0;
    const bool has_age =
        parse_rfc3339(object.get_string_path({"metadata", "creationTimestamp"}), &created_ms);
    const json::Value cells =
        json::Value::array({object.get_string_path({"metadata", "name"}),
                            has_age ? api::human_duration(now_unix_ms - created_ms) : "<unknown>"});
    table["rows"].push_back(json::Value::object({{"cells", cells}, {"object", object}}));
  }
  return table;
}

std::string format_table(const json::Value& table, const TableOptions& options) {
  return TablePrinter(options).format(table);
}

}  // namespace coxswain::cli
