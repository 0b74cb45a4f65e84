// The tables of `coxctl ui`, and how they are read from the answers of a server. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli::ui {

// What a row or a page is about. The texts are as the server has sent them.
struct Subject {
  std::string type;  // "pods", "deployments.apps"
  std::string ns, name, uid, container;

  std::string label() const;  // "deployments shop/web"
  bool operator==(const Subject&) const = default;
};

enum class Health : std::uint8_t { kNone, kHealthy, kProgressing, kFailing };

struct Column {
  std::string name;
  bool is_extra = false;  // a column of -o wide
  bool operator==(const Column&) const = default;
};

struct Row {
  Subject subject;
  std::vector<std::string> cells;  // printable
  Health health = Health::kNone;
  std::int64_t created_ms = 0;  // if it is not 0, coxctl computes the cell Age
  bool operator==(const Row&) const = default;
};

// The rows of a table that the screen needs.
struct Window {
  std::string words, sort;
  bool descending = false, only_unhealthy = false;
  std::size_t offset = 0, limit = 0;
  bool operator==(const Window&) const = default;
};

struct Table {
  std::string type;
  bool namespaced = false;
  std::vector<Column> columns;
  Window window;
  std::vector<Row> rows;  // those in the window
  std::size_t matched = 0, failing = 0, progressing = 0;
  bool is_partial = false;  // a permission or a limit hides some rows
  bool operator==(const Table&) const = default;
};

// An answer of /insight/v1/view.
Table table_of_view(const json::Value& answer, const std::string& type, const Window& window);

// These return all rows. The first one takes a meta.k8s.io/v1 Table, and judges health by its cells.
Table table_of_list(const json::Value& table, const std::string& type);
Table table_of_containers(const json::Value& pod);
Table table_of_find(const json::Value& answer);

// Filters, counts and sorts as /insight/v1/view does. `head` has the type and the columns.
Table select_window(const Table& head, const std::vector<const Row*>& rows, const Window& window);
void update_ages(Table& table, std::int64_t now_unix_ms);

// The YAML of an object. A Secret's values and annotations are hidden. With `reveal`, the values are decoded.
std::string yaml_of(json::Value object, bool is_secret, bool reveal);

}  // namespace coxswain::cli::ui
