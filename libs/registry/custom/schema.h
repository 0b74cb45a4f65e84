// The schema of one version of a custom kind, in the form that is walked for each object. Descriptions are
// not in it: they are most of a definition, and only OpenAPI documents need them. Constant, and so
// thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/api/schema/schema.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"
#include "libs/common/regex/regex.h"

namespace coxswain::registry::custom {

// A regular expression that matches in linear time. It is compiled when it is first used, because most of
// the patterns in published definitions never are.
class Pattern {
 public:
  explicit Pattern(std::string text) : text_(std::move(text)) {}

  const std::string& text() const { return text_; }
  bool found_in(std::string_view text) const;
  // An upper bound of the steps that found_in() takes for each byte.
  std::size_t size() const;

 private:
  const Regex* compiled() const;  // null: the text is not a valid pattern, and nothing matches

  const std::string text_;
  mutable std::once_flag once_;
  mutable std::optional<Regex> compiled_;
};

enum class ValueType : std::uint8_t {
  kAny,
  kString,
  kBoolean,
  kInteger,
  kNumber,
  kArray,
  kObject,
  kIntOrString
};
std::string_view to_string(ValueType type);  // returns the name used in schemas

struct SchemaNode;
using SchemaPtr = std::shared_ptr<const SchemaNode>;

// Rarely used keywords of a schema node.
struct RareKeywords {
  json::Value default_value;          // null: there is none
  std::string default_text;           // `default_value` as JSON text
  std::vector<std::string> map_keys;  // x-kubernetes-list-map-keys
  json::Array choices;                // `enum`
  std::string format;
  std::unique_ptr<const Pattern> pattern;
  std::optional<double> minimum, maximum, multiple_of;
  bool exclusive_minimum = false, exclusive_maximum = false;
  std::optional<std::int64_t> min_length, max_length, min_items, max_items, min_properties, max_properties;
  std::vector<SchemaPtr> all_of, any_of, one_of;
  SchemaPtr negated;  // `not`
};

struct Property {
  std::string name;
  SchemaPtr node;
};

// Equal nodes are shared, so key_of() in schema.cc must cover every member. Nodes with CEL rules are not
// shared, because rules are found by address. `others` never shares a node with a property.
struct SchemaNode {
  ValueType type = ValueType::kAny;
  api::schema::ListType list_type = api::schema::ListType::kAtomic;
  bool nullable = false;
  bool keeps_unknown = false;   // x-kubernetes-preserve-unknown-fields
  bool embedded = false;        // x-kubernetes-embedded-resource: it has apiVersion, kind and metadata
  bool atomic_map = false;      // x-kubernetes-map-type
  bool forbids_others = false;  // additionalProperties: false
  bool has_defaults = false;    // whether any descendant has a default
  bool has_rules = false;       // x-kubernetes-validations, at this node or below it

  std::vector<Property> properties;      // sorted by name
  std::vector<std::uint32_t> defaulted;  // the indexes of the properties with a default
  std::vector<std::string> required;
  SchemaPtr items;
  SchemaPtr others;  // additionalProperties
  std::shared_ptr<const RareKeywords> details;

  const SchemaNode* property(std::string_view key) const;  // null: there is none
  const SchemaNode* member(std::string_view key) const;    // the property, or else `others`
  const json::Value* default_value() const;                // null: there is none
};

// Compiles the schemas of one definition, and lets them share their equal parts. Published definitions repeat
// types such as label selectors so often that only an eighth of their nodes differ. The results may outlive
// the compiler.
class SchemaCompiler {
 public:
  // `most_bytes` limits the memory of distinct nodes, without their strings.
  explicit SchemaCompiler(std::size_t most_bytes = SIZE_MAX) : most_bytes_(most_bytes) {}
  // Whether the limit is exceeded. The results of compile() are then incomplete.
  bool is_full() const { return bytes_ > most_bytes_; }

  // `schema` is a JSONSchemaProps. Keywords that are not allowed are ignored here; schema_rules.h rejects
  // them.
  SchemaNode compile(const json::Value& schema);

 private:
  void compile_children(const json::Value& schema, SchemaNode& node);
  std::shared_ptr<const RareKeywords> compile_details(const json::Value& schema);
  SchemaPtr shared(SchemaNode node, bool is_others = false);

  const std::size_t most_bytes_;
  std::size_t bytes_ = 0;
  // The keys contain the addresses of parts, which the values keep alive.
  TextMap<SchemaPtr> nodes_;
  TextMap<std::shared_ptr<const RareKeywords>> details_;
};

inline SchemaNode compile(const json::Value& schema) { return SchemaCompiler().compile(schema); }

// apiVersion, kind and metadata: the members that every object has, whatever its schema says.
bool is_object_member(std::string_view key);
const api::schema::Type& metadata_type();

// The names in a path such as `.spec.size`, and the node at its end. `brackets`: `['a.b']` is allowed, too.
struct FieldPath {
  std::vector<std::string> names;
  std::string text;  // as errors name the field: "spec.size", "spec.limits[cpu]"
  const SchemaNode* node = nullptr;
};
Result<FieldPath> find_field(const SchemaNode& root, std::string_view path, bool brackets);

}  // namespace coxswain::registry::custom
