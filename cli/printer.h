// Prints tables: columns are aligned as kubectl does it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli {

// Each column is three spaces wider than its widest cell, and at least six characters wide; the last one is
// not padded, and very wide cells do not count. Control characters in cells are made visible. `widths` keeps
// the width of the columns for the next call.
std::string align(const std::vector<std::vector<std::string>>& rows, std::vector<std::size_t>& widths);
std::string align(const std::vector<std::vector<std::string>>& rows);

struct TableOptions {
  bool wide = false;  // adds the columns of -o wide
  bool headers = true;
  bool with_namespace = false;             // a NAMESPACE column in front
  std::vector<std::string> label_columns;  // a column for each of these labels
  bool show_labels = false;                // a LABELS column at the end
  bool with_event = false;                 // an EVENT column in front
  std::string name_prefix;                 // "pod/" when several kinds are shown
};

// Formats meta.k8s.io/v1 Tables: one for a list, or one for every event of a watch. The columns are kept from
// one event to the next, because only the first event names them.
class TablePrinter {
 public:
  explicit TablePrinter(TableOptions options) : options_(std::move(options)) {}
  std::string format(const json::Value& table, const std::string& event = {});  // "" when it has no rows
  bool header_comes_next() const { return options_.headers && !header_printed_; }

 private:
  struct Column {
    std::string name;
    bool shown = true;
    bool is_name = false;
  };
  std::vector<std::string> header() const;
  std::vector<std::string> line(const json::Value& row) const;

  const TableOptions options_;
  std::vector<Column> columns_;
  std::vector<std::size_t> widths_;
  bool header_printed_ = false;
};

// Returns a Table whose `rows` are a list. A server that has no table for a kind sends an object or a list
// instead: these get the columns NAME and AGE.
json::Value as_table(json::Value answer, std::int64_t now_unix_ms);

std::string format_table(const json::Value& table, const TableOptions& options);

}  // namespace coxswain::cli
