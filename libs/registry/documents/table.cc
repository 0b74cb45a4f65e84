#include "libs/registry/documents/table.h"

#include "libs/api/meta/human_duration.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/members.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/secret_copies.h"
#include "libs/registry/documents/selectable.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

// Takes one step of the path off its front: `.name`, `['name']`, `[*]`, `[3]`.
std::string_view next_step(std::string_view& path, bool& bracket) {
  bracket = false;
  if (path.front() == '.') path.remove_prefix(1);
  if (!path.empty() && path.front() == '[') {
    bracket = true;
    const std::size_t close = path.find(']');
    if (close == std::string_view::npos) {
      path = {};
      return {};
    }
    std::string_view step = path.substr(1, close - 1);
    path.remove_prefix(close + 1);
    if (step.size() >= 2 && (step.front() == '\'' || step.front() == '"'))
      step = step.substr(1, step.size() - 2);
    return step;
  }
  const std::size_t end = path.find_first_of(".[");
  const std::string_view step = path.substr(0, end);
  path.remove_prefix(end == std::string_view::npos ? path.size() : end);
  return step;
}

void collect(const json::Value& at, std::string_view path, std::vector<const json::Value*>& out) {
  if (path.empty()) {
    out.push_back(&at);
    return;
  }
  bool bracket = false;
  const std::string_view step = next_step(path, bracket);
  if (bracket && at.is_array()) {
    if (step == "*") {
      for (const json::Value& item : at.as_array()) collect(item, path, out);
    } else if (const auto index = parse_uint64(step); index && *index < at.as_array().size()) {
      collect(at.as_array()[*index], path, out);
    }
    return;
  }
  if (const json::Value* next = at.find(step)) collect(*next, path, out);
}

json::Array built_in_cells(const api::schema::Resource& resource, const Strategy& strategy,
                           const json::Value& object, std::int64_t now_unix_ms) {
  json::Array cells;
  cells.reserve(resource.columns.size());
  for (const api::schema::PrinterColumn& column : resource.columns) {
    json::Value cell;
    if (column.json_path.empty()) {
      if (strategy.table_cell != nullptr) cell = strategy.table_cell(object, column.name, now_unix_ms);
      if (cell.is_null() && column.name == "Age") {
        cell = human_age(object.find_path({"metadata", "creationTimestamp"}), now_unix_ms);
      }
    } else {
      cell = evaluate_json_path(object, column.json_path);
    }
    if (cell.is_null()) {
      if (column.type == "integer")
        cell = 0;
      else
        cell = column.json_path.empty() ? "<none>" : "";
    }
    cells.push_back(std::move(cell));
  }
  if (cells.empty()) cells.push_back(object.get_string_path({"metadata", "name"}));
  return cells;
}

json::Array cells_of(const api::schema::Resource& resource, const Strategy& strategy,
                     const json::Value& object, std::int64_t now_unix_ms) {
  const CustomKind* kind = custom_kind(resource);
  json::Array cells = kind != nullptr ? kind->table_cells(object, now_unix_ms)
                                      : built_in_cells(resource, strategy, object, now_unix_ms);
  // Cells are truncated, because kubectl pads all rows, even those of other namespaces, to the longest cell.
  constexpr std::size_t kLongestCell = 2048;
  for (json::Value& cell : cells) {
    if (cell.is_string() && cell.as_string().size() > kLongestCell)
      cell = std::string(utf8_start(cell.as_string(), kLongestCell)) + "...";
  }
  return cells;
}

}  // namespace

std::string human_age(const json::Value* timestamp, std::int64_t now_unix_ms) {
  std::int64_t then = 0;
  if (timestamp == nullptr || !timestamp->is_string() || !parse_rfc3339(timestamp->as_string(), &then)) {
    return "<unknown>";
  }
  return api::human_duration(now_unix_ms - then);
}

json::Value evaluate_json_path(const json::Value& object, std::string_view path) {
  std::vector<const json::Value*> found;
  collect(object, path, found);
  if (found.empty()) return nullptr;
  if (found.size() == 1) return *found.front();
  std::string text;
  for (const json::Value* value : found) {
    if (!text.empty()) text += ',';
    text += value->is_string() ? value->as_string() : json::write(*value);
  }
  return text;
}

json::Value table_column_definitions(const api::schema::Resource& resource) {
  json::Array columns;
  for (const api::schema::PrinterColumn& column : resource.columns) {
    columns.push_back(json::Value::object({{"name", column.name},
                                           {"type", column.type},
                                           {"format", column.format},
                                           {"description", column.description},
                                           {"priority", column.priority}}));
  }
  if (columns.empty()) {
    columns.push_back(json::Value::object({{"name", "Name"},
                                           {"type", "string"},
                                           {"format", "name"},
                                           {"description", "Name of the object."},
                                           {"priority", 0}}));
  }
  return columns;
}

// Clients such as the garbage collector ask for the metadata of Secrets, so that they never hold the values.
// `text` is compact JSON, and `metadata` is the position of the metadata in it.
static void erase_secret_copies(std::string& text, std::size_t metadata) {
  const std::size_t annotations = json::find_member(text, metadata, "annotations");
  std::string kept;
  bool has_copy = false;
  json::visit_members(text, annotations, [&](std::size_t key, std::size_t value) {
    if (repeats_secret_values(json::string_at(text, key), json::string_at(text, value)))
      has_copy = true;
    else
      kept.append(kept.empty() ? "" : ",").append(text, key, json::behind_value(text, value) - key);
    return true;
  });
  if (!has_copy) return;
  text.replace(annotations + 1, json::behind_value(text, annotations) - annotations - 2, kept);
  text.shrink_to_fit();  // callers charge their client only for the size
}

static void erase_secret_copies(json::Value& annotations) {
  json::Value kept = json::Value::object();
  for (const auto& [name, value] : annotations.as_object()) {
    if (!repeats_secret_values(name, json::write(value))) kept.set(name, value);
  }
  annotations = std::move(kept);
}

json::Value partial_metadata(const json::Value& object, bool is_beta) {
  json::Value out =
      json::Value::object({{"kind", "PartialObjectMetadata"}, {"apiVersion", meta_api_version(is_beta)}});
  const json::Value* metadata = object.find("metadata");
  out.set("metadata", metadata == nullptr ? json::Value::object() : *metadata);
  if (object.get_string("kind") == "Secret" && object.get_string("apiVersion") == "v1" &&
      metadata != nullptr && json::object_at(*metadata, "annotations") != nullptr)
    erase_secret_copies(out["metadata"]["annotations"]);
  return out;
}

std::string partial_metadata_text(std::string_view stored) {
  constexpr std::string_view kHead =
      R"({"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1","metadata":)";
  const std::string_view metadata = metadata_text(stored);
  std::string out;
  out.reserve(kHead.size() + metadata.size() + 1);
  out.append(kHead).append(metadata).append("}");
  if (stored.starts_with(R"({"kind":"Secret","apiVersion":"v1",)")) erase_secret_copies(out, kHead.size());
  return out;
}

json::Value table_row(const api::schema::Resource& resource, const Strategy& strategy,
                      const json::Value& object, std::string_view include_object, std::int64_t now_unix_ms,
                      bool is_beta) {
  json::Value row = json::Value::object();
  row.set("cells", cells_of(resource, strategy, object, now_unix_ms));
  if (include_object == "Object") {
    row.set("object", object);
  } else if (include_object != "None") {
    row.set("object", partial_metadata(object, is_beta))["metadata"].erase("managedFields");
  }
  return row;
}

TableRowWriter::TableRowWriter(const api::schema::Resource& resource, const Strategy& strategy,
                               std::int64_t now_unix_ms)
    : resource_(resource), strategy_(strategy), now_unix_ms_(now_unix_ms) {
  for (const std::string_view path : strategy.table_fields) fields_.add(path);
}

api::ApiResult<std::string_view> TableRowWriter::row(std::string_view stored) {
  const std::string text = text_without(stored, managed_fields_text(stored));
  const bool reads_all = strategy_.table_fields.empty();
  buffer_.clear();
  if (!reads_all) fields_.copy(text, buffer_);
  const api::ApiResult<json::Value> object = decode_stored(reads_all ? text : buffer_);
  if (!object.ok()) return object.error();
  buffer_ = R"({"cells":)";
  json::write_to(cells_of(resource_, strategy_, *object, now_unix_ms_), buffer_);
  buffer_.append(R"(,"object":)").append(partial_metadata_text(text)) += '}';
  return std::string_view(buffer_);
}

json::Value table_head(const api::schema::Resource& resource, const std::string& revision, bool is_beta) {
  return json::Value::object({{"kind", "Table"},
                              {"apiVersion", meta_api_version(is_beta)},
                              {"metadata", json::Value::object({{"resourceVersion", revision}})},
                              {"columnDefinitions", table_column_definitions(resource)},
                              {"rows", json::Value::array()}});
}

}  // namespace coxswain::registry
