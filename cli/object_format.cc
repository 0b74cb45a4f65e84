#include "cli/object_format.h"

#include <algorithm>

#include "cli/json_text.h"
#include "cli/jsonpath.h"
#include "libs/api/meta/quantity.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

// As Go prints values: map[a:b c:[1 2]].
std::string column_value(const json::Value& value) {
  std::vector<std::string> parts;
  if (value.is_array()) {
    for (const json::Value& item : value.as_array()) parts.push_back(column_value(item));
    return "[" + join(parts, " ") + "]";
  }
  if (!value.is_object())
    return value.is_null() ? "<nil>" : value.is_string() ? value.as_string() : json::write(value);
  for (const json::Member& member : value.as_object()) parts.push_back(member.first);
  std::sort(parts.begin(), parts.end());
  for (std::string& part : parts) part += ":" + column_value(*value.find(part));
  return "map[" + join(parts, " ") + "]";
}

std::string column_text(const std::vector<const json::Value*>& found) {
  std::vector<std::string> texts;
  for (const json::Value* value : found) texts.push_back(column_value(*value));
  return texts.empty() ? "<none>" : join(texts, ",");
}

// Items without the field come first (kind 0), then numbers and quantities (1), then text (2).
struct SortKey {
  int kind = 0;
  api::Quantity number;
  std::string text;
  std::size_t index = 0;

  bool operator<(const SortKey& other) const {
    if (kind != other.kind) return kind < other.kind;
    return kind == 1 ? number < other.number : text < other.text;
  }
};

SortKey sort_key(const json::Value& field) {
  SortKey key{2, {}, field.is_string() ? field.as_string() : json::write(field), 0};
  if (!field.is_string() && !field.is_number()) return key;
  if (auto number = api::Quantity::parse(key.text); number.ok()) {
    key.kind = 1;
    key.number = *number;
  }
  return key;
}

}  // namespace

Result<std::string> format_object(const json::Value& object, std::string_view format) {
  if (format == "yaml") return yaml::write(object, true);
  if (format == "kyaml") return yaml::write_kyaml(object);
  if (format == "json") return pretty_json(object) + "\n";
  if (format.starts_with("jsonpath=")) return eval_jsonpath(format.substr(9), object);
  return make_error(ErrorCode::kInvalidArgument, "there is no output format '" + std::string(format) + "'");
}

json::Value list_of(std::vector<json::Value> objects) {
  json::Value list = json::Value::object({{"apiVersion", "v1"}, {"kind", "List"}});
  list["metadata"].set("resourceVersion", "");
  list.set("items", json::Value(json::Array(std::move(objects))));
  return list;
}

Result<std::string> custom_columns_in_file(std::string_view text) {
  std::vector<std::vector<std::string>> lines;
  for (std::string& line : split(text, '\n')) {
    std::replace(line.begin(), line.end(), '\t', ' ');
    std::erase(lines.emplace_back(split(trim(line), ' ')), "");
  }
  if (lines.size() < 2 || lines[0].size() != lines[1].size())
    return make_error(ErrorCode::kInvalidArgument,
                      "a file of columns needs a line of headers, and a line with a path for each of them");
  for (std::size_t i = 0; i < lines[0].size(); ++i) lines[0][i] += ":" + lines[1][i];
  return join(lines[0], ",");
}

Result<std::vector<std::vector<std::string>>> custom_column_rows(std::string_view columns,
                                                                 const std::vector<json::Value>& objects,
                                                                 bool headers) {
  std::vector<std::string> header, paths;
  for (const std::string& column : split(columns, ',')) {
    const std::size_t colon = column.find(':');
    if (colon == std::string::npos || colon + 1 == column.size()) {
      return make_error(ErrorCode::kInvalidArgument, "'" + column +
                                                         "' is not a column: write HEADER:PATH, for example "
                                                         "custom-columns=NAME:.metadata.name");
    }
    header.push_back(column.substr(0, colon));
    paths.push_back(column.substr(colon + 1));
  }
  std::vector<std::vector<std::string>> rows;
  if (headers) rows.push_back(std::move(header));
  for (const json::Value& object : objects) {
    std::vector<std::string>& row = rows.emplace_back();
    for (const std::string& path : paths) {
      COX_ASSIGN_OR_RETURN(const auto found, find_jsonpath(path, object));
      row.push_back(column_text(found));
    }
  }
  return rows;
}

Result<void> sort_by(std::vector<json::Value>& items, std::string_view path, std::string_view in) {
  std::vector<SortKey> keys;
  bool found_once = items.empty();
  for (std::size_t i = 0; i < items.size(); ++i) {
    const json::Value* object = in.empty() ? &items[i] : items[i].find(in);
    std::vector<const json::Value*> found;
    if (object != nullptr) {
      COX_ASSIGN_OR_RETURN(found, find_jsonpath(path, *object));
    }
    found_once |= !found.empty();
    keys.push_back(found.empty() ? SortKey() : sort_key(*found.front()));
    keys.back().index = i;
  }
  if (!found_once) {
    return make_error(ErrorCode::kInvalidArgument,
                      "no object has the field '" + std::string(path) + "' that --sort-by names");
  }
  std::stable_sort(keys.begin(), keys.end());
  std::vector<json::Value> sorted;
  sorted.reserve(items.size());
  for (const SortKey& key : keys) sorted.push_back(std::move(items[key.index]));
  items = std::move(sorted);
  return {};
}

}  // namespace coxswain::cli
