#include "libs/registry/custom/schema.h"

#include <algorithm>
#include <utility>

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::registry::custom {
namespace {

constexpr std::string_view kTypeNames[] = {"",       "string", "boolean", "integer",
                                           "number", "array",  "object",  "integer,string"};

ValueType type_of(const json::Value& schema) {
  if (schema.get_bool("x-kubernetes-int-or-string")) return ValueType::kIntOrString;
  const auto* const found =
      std::find(std::begin(kTypeNames), std::end(kTypeNames), schema.get_string("type"));
  return found == std::end(kTypeNames) ? ValueType::kAny : static_cast<ValueType>(found - kTypeNames);
}

std::optional<double> number_at(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  if (value == nullptr || !value->is_number()) return std::nullopt;
  return value->as_double();
}

// Whether RareKeywords may depend on this keyword.
bool is_rare(std::string_view keyword) {
  constexpr std::string_view kOfNode[] = {"description",
                                          "type",
                                          "properties",
                                          "items",
                                          "additionalProperties",
                                          "nullable",
                                          "required",
                                          "x-kubernetes-validations",
                                          "x-kubernetes-list-type",
                                          "x-kubernetes-map-type",
                                          "x-kubernetes-int-or-string",
                                          "x-kubernetes-preserve-unknown-fields"};
  return std::ranges::find(kOfNode, keyword) == std::end(kOfNode);
}

// Reads the rare keywords that contain no schemas.
void read_plain_keywords(const json::Value& schema, RareKeywords* out) {
  if (const json::Value* value = schema.find("default"); value != nullptr && !value->is_null()) {
    out->default_value = *value;
    out->default_text = json::write(*value);
  }
  out->map_keys = json::strings_in(json::list_at(schema, "x-kubernetes-list-map-keys"));
  out->choices = json::list_at(schema, "enum");
  out->format = schema.get_string("format");
  if (std::string text = schema.get_string("pattern"); !text.empty())
    out->pattern = std::make_unique<const Pattern>(std::move(text));
  out->minimum = number_at(schema, "minimum");
  out->maximum = number_at(schema, "maximum");
  out->multiple_of = number_at(schema, "multipleOf");
  out->exclusive_minimum = schema.get_bool("exclusiveMinimum");
  out->exclusive_maximum = schema.get_bool("exclusiveMaximum");
  out->min_length = json::int_at(schema, "minLength");
  out->max_length = json::int_at(schema, "maxLength");
  out->min_items = json::int_at(schema, "minItems");
  out->max_items = json::int_at(schema, "maxItems");
  out->min_properties = json::int_at(schema, "minProperties");
  out->max_properties = json::int_at(schema, "maxProperties");
}

// The schema of embedded metadata may describe fields that metadata does not have. They get no defaults.
void drop_unknown_defaults(SchemaNode& metadata) {
  std::erase_if(metadata.defaulted, [&](std::uint32_t index) {
    return metadata_type().find(metadata.properties[index].name) == nullptr;
  });
}

// Appends a number or an address to the key by which equal parts are found.
template <typename T>
void add_to_key(std::string& key, T value) {
  key.append(reinterpret_cast<const char*>(&value), sizeof value);
}

void add_name_to_key(std::string& key, std::string_view name) {
  add_to_key(key, name.size());
  key += name;
}

// Equal children have the same address, so a key does not grow with the depth of its node.
std::string key_of(const SchemaNode& node, bool is_others) {
  std::string key = {static_cast<char>(node.type),
                     static_cast<char>(node.list_type),
                     node.nullable,
                     node.keeps_unknown,
                     node.embedded,
                     node.atomic_map,
                     node.forbids_others,
                     is_others};
  add_to_key(key, node.items.get());
  add_to_key(key, node.others.get());
  add_to_key(key, node.details.get());
  add_to_key(key, node.defaulted.size());  // differs after drop_unknown_defaults()
  add_to_key(key, node.required.size());
  for (const std::string& name : node.required) add_name_to_key(key, name);
  for (const Property& property : node.properties) {
    add_to_key(key, property.node.get());
    add_name_to_key(key, property.name);
  }
  return key;
}

// The limit keeps the table small for a hostile schema, in which all parts differ. A full table begins again,
// because otherwise such a beginning would prevent the sharing of very many short parts after it.
template <typename Part>
void remember(TextMap<Part>& known, std::string key, const Part& part) {
  constexpr std::size_t kMostParts = 4096;
  if (known.size() == kMostParts) known.clear();
  known.emplace(std::move(key), part);
}

Error bad_path(std::string why) { return make_error(ErrorCode::kInvalidArgument, std::move(why)); }

// Returns the character that a backslash followed by `letter` stands for.
char unescaped(char letter) {
  constexpr std::string_view kLetters = "abfnrtv", kControls = "\a\b\f\n\r\t\v";
  const std::size_t index = kLetters.find(letter);
  return index == std::string_view::npos ? letter : kControls[index];
}

// Takes `['name']` off the front of `path`.
Result<std::string> take_quoted(std::string_view& path) {
  if (!path.starts_with("['")) return bad_path("expected single quoted string");
  std::string name;
  std::size_t at = 2;
  for (; at < path.size() && path[at] != '\''; ++at) {
    const bool is_escape = path[at] == '\\' && at + 1 < path.size();
    name += is_escape ? unescaped(path[++at]) : path[at];
  }
  if (path.substr(at, 2) != "']") return bad_path("unexpected end of JSON path");
  path.remove_prefix(at + 2);
  return name;
}

}  // namespace

const Regex* Pattern::compiled() const {
  std::call_once(once_, [this] {
    if (Result<Regex> regex = Regex::compile(text_); regex.ok()) compiled_ = std::move(*regex);
  });
  return compiled_ ? &*compiled_ : nullptr;
}

bool Pattern::found_in(std::string_view text) const {
  return compiled() != nullptr && compiled()->search(text);
}

std::size_t Pattern::size() const { return compiled() == nullptr ? 1 : compiled()->size(); }

std::string_view to_string(ValueType type) { return kTypeNames[static_cast<std::size_t>(type)]; }

const SchemaNode* SchemaNode::property(std::string_view key) const {
  const auto at =
      std::lower_bound(properties.begin(), properties.end(), key,
                       [](const Property& each, std::string_view wanted) { return each.name < wanted; });
  return at != properties.end() && at->name == key ? at->node.get() : nullptr;
}

const SchemaNode* SchemaNode::member(std::string_view key) const {
  const SchemaNode* named = property(key);
  return named != nullptr ? named : others.get();
}

const json::Value* SchemaNode::default_value() const {
  return details == nullptr || details->default_value.is_null() ? nullptr : &details->default_value;
}

SchemaPtr SchemaCompiler::shared(SchemaNode node, bool is_others) {
  const auto make = [&] {
    bytes_ += sizeof(SchemaNode);
    return std::make_shared<const SchemaNode>(std::move(node));
  };
  if (node.has_rules) return make();
  std::string key = key_of(node, is_others);
  if (const auto found = nodes_.find(key); found != nodes_.end()) return found->second;
  SchemaPtr made = make();
  remember(nodes_, std::move(key), made);
  return made;
}

std::shared_ptr<const RareKeywords> SchemaCompiler::compile_details(const json::Value& schema) {
  RareKeywords details;
  std::string key;
  for (const auto& [keyword, value] : schema.as_object()) {
    if (!is_rare(keyword)) continue;
    add_name_to_key(key, keyword);
    std::vector<SchemaPtr>* alternatives = keyword == "allOf"   ? &details.all_of
                                           : keyword == "anyOf" ? &details.any_of
                                           : keyword == "oneOf" ? &details.one_of
                                                                : nullptr;
    if (alternatives != nullptr) {
      const json::Array& list = json::list_at(schema, keyword);
      add_to_key(key, list.size());
      alternatives->reserve(list.size());
      for (const json::Value& each : list)
        add_to_key(key, alternatives->emplace_back(shared(compile(each))).get());
    } else if (keyword == "not") {
      if (value.is_object()) details.negated = shared(compile(value));
      add_to_key(key, details.negated.get());
    } else {
      json::write_to(value, key);
      key += '\0';  // JSON text never contains it
    }
  }
  if (key.empty()) return nullptr;
  if (const auto found = details_.find(key); found != details_.end()) return found->second;
  bytes_ += sizeof(RareKeywords);
  read_plain_keywords(schema, &details);
  const auto made = std::make_shared<const RareKeywords>(std::move(details));
  remember(details_, std::move(key), made);
  return made;
}

void SchemaCompiler::compile_children(const json::Value& schema, SchemaNode& node) {
  if (const json::Value* properties = json::object_at(schema, "properties")) {
    node.properties.reserve(properties->as_object().size());
    for (const json::Member& member : properties->as_object()) {
      SchemaNode child = compile(member.second);
      if (node.embedded && member.first == "metadata") drop_unknown_defaults(child);
      node.properties.push_back({member.first, shared(std::move(child))});
    }
    std::ranges::sort(node.properties, {}, &Property::name);
  }
  if (const json::Value* items = json::object_at(schema, "items")) node.items = shared(compile(*items));
  const json::Value* others = schema.find("additionalProperties");
  if (others == nullptr) return;
  SchemaNode any = compile(*others);
  if (others->is_bool()) any.nullable = true;
  node.forbids_others = others->is_bool() && !others->as_bool();
  node.others = shared(std::move(any), true);
}

SchemaNode SchemaCompiler::compile(const json::Value& schema) {
  SchemaNode node;
  if (!schema.is_object() || is_full()) return node;
  node.type = type_of(schema);
  const std::string list_type = schema.get_string("x-kubernetes-list-type");
  if (list_type == "set") node.list_type = api::schema::ListType::kSet;
  if (list_type == "map" && !json::list_at(schema, "x-kubernetes-list-map-keys").empty())
    node.list_type = api::schema::ListType::kMap;
  node.nullable = schema.get_bool("nullable");
  node.keeps_unknown = schema.get_bool("x-kubernetes-preserve-unknown-fields");
  node.embedded = schema.get_bool("x-kubernetes-embedded-resource");
  node.atomic_map = schema.get_string("x-kubernetes-map-type") == "atomic";
  node.required = json::strings_in(json::list_at(schema, "required"));
  node.details = compile_details(schema);
  compile_children(schema, node);

  node.has_rules = !json::list_at(schema, "x-kubernetes-validations").empty();
  const auto inherit = [&node](const SchemaNode* child) {
    if (child == nullptr) return;
    node.has_defaults = node.has_defaults || child->has_defaults || child->default_value() != nullptr;
    node.has_rules = node.has_rules || child->has_rules;
  };
  for (std::uint32_t i = 0; i < node.properties.size(); ++i) {
    inherit(node.properties[i].node.get());
    if (node.properties[i].node->default_value() != nullptr) node.defaulted.push_back(i);
  }
  inherit(node.items.get());
  inherit(node.others.get());
  return node;
}

bool is_object_member(std::string_view key) {
  return key == "apiVersion" || key == "kind" || key == "metadata";
}

const api::schema::Type& metadata_type() {
  static const api::schema::Type* const type =
      api::schema::find_type("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta");
  return *type;
}

Result<FieldPath> find_field(const SchemaNode& root, std::string_view path, bool brackets) {
  FieldPath out;
  out.node = &root;
  while (!path.empty()) {
    std::string name;
    if (path.front() == '[') {
      if (!brackets) return bad_path("array notation is not allowed");
      COX_ASSIGN_OR_RETURN(name, take_quoted(path));
    } else if (path.front() == '.') {
      name = path.substr(1, path.find_first_of(".[]", 1) - 1);
      path.remove_prefix(name.size() + 1);
      if (name.empty()) return bad_path("unexpected end of JSON path");
    } else {
      return bad_path("expected [ or . but got: " + std::string(path.substr(0, path.find_first_of(".["))));
    }
    const bool is_key = out.node->properties.empty();
    out.node = is_key ? out.node->others.get() : out.node->property(name);
    if (out.node == nullptr) return bad_path("does not refer to a valid field");
    if (is_key)
      out.text.append("[").append(name).append("]");
    else
      out.text.append(out.text.empty() ? "" : ".").append(name);
    out.names.push_back(std::move(name));
  }
  return out;
}

}  // namespace coxswain::registry::custom
