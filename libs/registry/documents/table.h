// Builds the Table responses (meta.k8s.io/v1) that kubectl prints. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"
#include "libs/common/json/projection.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Formats the time since an RFC 3339 timestamp with api::human_duration. Returns "<unknown>" if the timestamp
// is absent or malformed.
std::string human_age(const json::Value* timestamp, std::int64_t now_unix_ms);

// Evaluates a path such as `.spec.replicas`, `.spec.containers[*].name` or `.metadata.labels['app']`. Several
// values are joined by commas. Returns null if there is no value.
json::Value evaluate_json_path(const json::Value& object, std::string_view path);

// A Table without rows.
json::Value table_head(const api::schema::Resource& resource, const std::string& revision,
                       bool is_beta = false);
json::Value table_column_definitions(const api::schema::Resource& resource);
// One row. `include_object`: "Metadata" (default), "Object" or "None".
json::Value table_row(const api::schema::Resource& resource, const Strategy& strategy,
                      const json::Value& object, std::string_view include_object, std::int64_t now_unix_ms,
                      bool is_beta = false);
constexpr const char* meta_api_version(bool is_beta) {
  return is_beta ? "meta.k8s.io/v1beta1" : "meta.k8s.io/v1";
}
json::Value partial_metadata(const json::Value& object, bool is_beta = false);
// Like partial_metadata(), but from stored text to text, without parsing.
std::string partial_metadata_text(std::string_view stored);

// Like table_row() with "Metadata", but from stored text to text. It parses only Strategy::table_fields. The
// objects must be served as they are stored.
class TableRowWriter {
 public:
  TableRowWriter(const api::schema::Resource& resource, const Strategy& strategy, std::int64_t now_unix_ms);
  api::ApiResult<std::string_view> row(std::string_view stored);  // the text is valid until the next call

 private:
  const api::schema::Resource& resource_;
  const Strategy& strategy_;
  const std::int64_t now_unix_ms_;
  json::Projection fields_;
  std::string buffer_;
};

}  // namespace coxswain::registry
