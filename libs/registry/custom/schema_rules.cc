#include "libs/registry/custom/schema_rules.h"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "libs/common/base/text_map.h"
#include "libs/registry/custom/cel_rules.h"
#include "libs/registry/custom/pruning.h"
#include "libs/registry/custom/value_rules.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry::custom {
namespace {

constexpr char kKeepsUnknown[] = "x-kubernetes-preserve-unknown-fields";
constexpr char kEmbedded[] = "x-kubernetes-embedded-resource";
constexpr char kIntOrString[] = "x-kubernetes-int-or-string";
constexpr char kListType[] = "x-kubernetes-list-type";
constexpr char kMapKeys[] = "x-kubernetes-list-map-keys";
constexpr char kMapType[] = "x-kubernetes-map-type";

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

// Most empty values count as absent, as in Kubernetes, because Go clients cannot tell the two apart.
bool is_set(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  if (value == nullptr || value->is_null()) return false;
  if (is_among(key, {"default", "additionalProperties", "additionalItems", "items", "not", "$ref"}))
    return true;
  if (value->is_array()) return !value->as_array().empty();
  if (value->is_object()) return !value->as_object().empty();
  return !(*value == json::Value(false)) && !(*value == json::Value(""));
}

bool sets_only(const json::Value& schema, std::initializer_list<std::string_view> keys) {
  return !schema.is_object() ||
         std::all_of(schema.as_object().begin(), schema.as_object().end(), [&](const json::Member& member) {
           return is_among(member.first, keys) || !is_set(schema, member.first);
         });
}

const json::Object& properties_of(const json::Value& schema) {
  static const json::Object none;
  const json::Value* properties = json::object_at(schema, "properties");
  return properties == nullptr ? none : properties->as_object();
}

// anyOf: [{type: integer}, {type: string}], the one place where alternatives may name types.
bool is_int_or_string(const json::Value& schema) {
  const json::Array& any = json::list_at(schema, "anyOf");
  return any.size() == 2 && any[0].get_string("type") == "integer" && any[1].get_string("type") == "string" &&
         sets_only(any[0], {"type"}) && sets_only(any[1], {"type"});
}

template <typename Visit>
void for_each_alternative(const json::Value& schema, const DocumentPath& place, const Visit& visit) {
  for (const std::string_view key : {"anyOf", "allOf", "oneOf"}) {
    std::size_t index = 0;
    for (const json::Value& each : json::list_at(schema, key))
      visit(each, place.member(key).element(index++));
  }
  if (const json::Value* negated = json::object_at(schema, "not")) visit(*negated, place.member("not"));
}

enum class Level { kRoot, kItem, kField };

struct Scope {
  Level level = Level::kRoot;
  bool in_metadata = false;      // inside the metadata of the object or of an embedded object
  std::string_view no_defaults;  // why defaults are forbidden here; empty if they are allowed
};

class Rules {
 public:
  Rules(DefinitionCost& cost, api::StatusCauses& out) : cost_(cost), out_(out), errors_(out) {}

  // Checks a schema that defines a field, as opposed to an alternative.
  void check_field(const json::Value& schema, const Scope& scope, const DocumentPath& place) {
    check_keywords(schema, place);
    check_type(schema, scope.level, place);
    check_map_type(schema, place);
    check_list_type(schema, place);
    if (is_set(schema, "default") && !scope.no_defaults.empty())
      errors_.forbidden(place.member("default").text(), "must not be set " + std::string(scope.no_defaults));
    if (scope.in_metadata && schema.get_bool(kEmbedded))
      errors_.forbidden(place.member(kEmbedded).text(), "must not be used inside of resource meta");
    const bool is_object = scope.level == Level::kRoot || schema.get_bool(kEmbedded);
    if (is_object) check_object_members(schema, scope.level, place);
    check_alternatives(schema, is_int_or_string(schema), true, place);

    for (const json::Member& property : properties_of(schema)) {
      Scope inner{Level::kField, scope.in_metadata, scope.no_defaults};
      const bool is_meta = is_object && is_object_member(property.first);
      const std::string reason = is_meta ? "in top-level " + property.first : "";
      inner.in_metadata = inner.in_metadata || is_meta;
      if (is_meta && scope.level == Level::kRoot) inner.no_defaults = reason;
      check_field(property.second, inner, place.member("properties").entry(property.first));
    }
    if (const json::Value* items = json::object_at(schema, "items"))
      check_field(*items, {Level::kItem, scope.in_metadata, scope.no_defaults}, place.member("items"));
    if (const json::Value* others = json::object_at(schema, "additionalProperties")) {
      Scope inner{Level::kField, scope.in_metadata, scope.no_defaults};
      if (scope.in_metadata) inner.no_defaults = "inside additionalProperties applying to object metadata";
      check_field(*others, inner, place.member("additionalProperties"));
    }
  }

  // A property named in a root-level allOf, anyOf, oneOf or not must also be a field of the schema. As in
  // Kubernetes, deeper ones are not checked.
  void check_complete(const json::Value& alternative, const SchemaNode* node, const DocumentPath& field,
                      const DocumentPath& place) {
    if (node == nullptr) return errors_.required(field.text(), "because it is defined in " + place.text());
    for_each_alternative(alternative, place, [&](const json::Value& each, const DocumentPath& at) {
      check_complete(each, node, field, at);
    });
    if (const json::Value* items = json::object_at(alternative, "items"))
      check_complete(*items, node->items.get(), field.member("items"), place.member("items"));
    for (const json::Member& property : properties_of(alternative)) {
      check_complete(property.second, node->property(property.first),
                     field.member("properties").entry(property.first),
                     place.member("properties").entry(property.first));
    }
  }

  void check_defaults(const SchemaNode& node, bool in_metadata, const DocumentPath& place,
                      bool is_root = false) {
    if (const json::Value* value = node.default_value()) {
      const DocumentPath at = place.member("default");
      json::Value copy = *value;
      const Pruned pruned = prune(node, copy, is_root || node.embedded);
      for (const char* key : {"apiVersion", "kind"}) {
        if (is_root && !node.embedded && value->find(key) == nullptr) errors_.required(at.member(key).text());
      }
      if (!in_metadata && pruned.outside_metadata)
        errors_.invalid(at.text(), *value, "must not have unknown fields");
      if (!pruned.unreadable.empty())
        errors_.invalid(at.text(), *value, "must result in valid metadata: " + pruned.unreadable);
      check_value(node, *value, nullptr, at, cost_.steps_for_defaults, out_);
    }
    if (!node.has_defaults || out_.full()) return;
    for (const Property& property : node.properties) {
      check_defaults(*property.node, in_metadata || (node.embedded && is_object_member(property.name)),
                     place.member("properties").entry(property.name));
    }
    if (node.items != nullptr) check_defaults(*node.items, in_metadata, place.member("items"));
  }

 private:
  // These checks apply to all schemas, including alternatives.
  void check_keywords(const json::Value& schema, const DocumentPath& place) {
    for (const char* key :
         {"id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref"}) {
      if (is_set(schema, key))
        errors_.forbidden(place.member(key).text(), std::string(key) + " is not supported");
    }
    if (is_set(schema, "$schema"))
      errors_.invalid(place.text(), "", "OpenAPIV3Schema 'schema' is not supported");
    if (schema.get_bool("uniqueItems")) {
      errors_.forbidden(place.member("uniqueItems").text(),
                        "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
    }
    if (!json::list_at(schema, "items").empty())
      errors_.forbidden(place.member("items").text(), "items must be a schema object and not an array");
    if (const json::Value* keeps = schema.find(kKeepsUnknown);
        keeps != nullptr && *keeps == json::Value(false))
      errors_.invalid(place.member(kKeepsUnknown).text(), false, "must be true or undefined");
    const std::string pattern = schema.get_string("pattern");
    if (!pattern.empty()) check_pattern(pattern, place.member("pattern"));
  }

  // A short pattern can take milliseconds to compile, and a megabyte to keep. Each occurrence is compiled
  // separately when it is used, so each occurrence counts. Once compiled, even the smallest pattern may take
  // 16 KiB.
  void check_pattern(const std::string& pattern, const DocumentPath& place) {
    constexpr std::size_t kMostPatterns = 1'000, kMostSize = 2'000'000, kSizeOfPlace = 400;
    // An invalid pattern is charged a large size, because it may have failed for being too large.
    constexpr std::size_t kSizeOfWrongOne = 50'000;
    if (cost_.size_of_patterns > kMostSize) return;  // an error has been reported
    auto known = cost_.good_patterns.find(pattern);
    if (known == cost_.good_patterns.end()) {
      if (++cost_.different_patterns > kMostPatterns)
        return errors_.forbidden(place.text(), "a definition may have at most 1000 different patterns");
      const Result<Regex> regex = Regex::compile(pattern);
      if (!regex.ok()) {
        cost_.size_of_patterns += kSizeOfWrongOne;
        return errors_.invalid(place.text(), pattern,
                               "must be a valid regular expression, but isn't: " + regex.error().message);
      }
      known = cost_.good_patterns.emplace(pattern, regex->size()).first;
    }
    cost_.size_of_patterns += cost_.copies * (kSizeOfPlace + known->second);
    if (cost_.size_of_patterns > kMostSize) {
      errors_.forbidden(
          place.text(),
          "the patterns of all versions of this definition need too much memory: use fewer of them");
    }
  }

  // `key` of `schema` must be `wanted`.
  void expect(const json::Value& schema, std::string_view key, std::string_view wanted,
              const DocumentPath& place, const char* message) {
    const std::string found = schema.get_string(key);
    if (found.empty())
      errors_.required(place.member(key).text(), message);
    else if (found != wanted)
      errors_.invalid(place.member(key).text(), found, message);
  }

  void check_type(const json::Value& schema, Level level, const DocumentPath& place) {
    const std::string type = schema.get_string("type");
    const DocumentPath at = place.member("type");
    if (!is_among(type, {"", "array", "boolean", "integer", "number", "object", "string"}))
      errors_.not_supported(at.text(), type, {"array", "boolean", "integer", "number", "object", "string"});
    if (type == "null")
      errors_.forbidden(at.text(), "type cannot be set to null, use nullable as an alternative");
    if (type == "array" && !is_set(schema, "items"))
      errors_.required(place.member("items").text(), "must be specified");
    if (schema.get_bool(kEmbedded)) {
      expect(schema, "type", "object", place, "must be object if x-kubernetes-embedded-resource is true");
      if (!schema.get_bool(kKeepsUnknown) && properties_of(schema).empty()) {
        errors_.required(place.member("properties").text(),
                         "must not be empty if x-kubernetes-embedded-resource is true without "
                         "x-kubernetes-preserve-unknown-fields");
      }
    } else if (type.empty() && !schema.get_bool(kIntOrString) && !schema.get_bool(kKeepsUnknown) &&
               !is_set(schema, "$ref")) {
      errors_.required(at.text(), level == Level::kRoot   ? "must not be empty at the root"
                                  : level == Level::kItem ? "must not be empty for specified array items"
                                                          : "must not be empty for specified object fields");
    }
    if (level == Level::kRoot && !type.empty() && type != "object")
      errors_.invalid(at.text(), type, "must be object at the root");
    for (const char* key : {kKeepsUnknown, kEmbedded}) {
      if (schema.get_bool(kIntOrString) && schema.get_bool(key))
        errors_.invalid(place.member(key).text(), true,
                        "must be false if x-kubernetes-int-or-string is true");
    }
    const json::Value* others = schema.find("additionalProperties");
    if (others == nullptr) return;
    const DocumentPath of_others = place.member("additionalProperties");
    if (level == Level::kRoot) errors_.forbidden(of_others.text(), "must not be used at the root");
    if (schema.get_bool(kEmbedded))
      errors_.forbidden(of_others.text(), "must not be used if x-kubernetes-embedded-resource is set");
    if (!properties_of(schema).empty() && !(*others == json::Value(true)))
      errors_.forbidden(of_others.text(), "additionalProperties and properties are mutual exclusive");
  }

  void check_object_members(const json::Value& schema, Level level, const DocumentPath& place) {
    const DocumentPath properties = place.member("properties");
    for (const std::string_view key : {"apiVersion", "kind", "metadata"}) {
      const json::Value* member = properties_of(schema).find(key);
      const std::string wanted = key == "metadata" ? "object" : "string";
      if (member != nullptr && member->get_string("type") != wanted)
        errors_.invalid(properties.entry(key).member("type").text(), member->get_string("type"),
                        "must be " + wanted);
    }
    const json::Value* metadata = properties_of(schema).find("metadata");
    if (level != Level::kRoot || metadata == nullptr) return;
    const json::Object& fields = properties_of(*metadata);
    const bool only_names = std::all_of(fields.begin(), fields.end(), [](const json::Member& field) {
      return is_among(field.first, {"name", "generateName"});
    });
    if (only_names && sets_only(*metadata, {"type", "default", "properties", "example", "externalDocs"}))
      return;
    errors_.forbidden(
        properties.entry("metadata").text(),
        "must not specify anything other than name and generateName, but metadata is implicitly "
        "specified");
  }

  void check_map_type(const json::Value& schema, const DocumentPath& place) {
    if (schema.find(kMapType) == nullptr) return;
    expect(schema, "type", "object", place, "must be object if x-kubernetes-map-type is specified");
    if (const std::string type = schema.get_string(kMapType); !is_among(type, {"atomic", "granular"}))
      errors_.not_supported(place.member(kMapType).text(), type, {"atomic", "granular"});
  }

  void check_list_type(const json::Value& schema, const DocumentPath& place) {
    if (is_set(schema, kMapKeys))
      expect(schema, kListType, "map", place, "must be map if x-kubernetes-list-map-keys is non-empty");
    if (schema.find(kListType) == nullptr) return;
    expect(schema, "type", "array", place, "must be array if x-kubernetes-list-type is specified");
    const std::string type = schema.get_string(kListType);
    if (!is_among(type, {"atomic", "set", "map"}))
      return errors_.not_supported(place.member(kListType).text(), type, {"atomic", "set", "map"});
    if (type == "map" && !is_set(schema, kMapKeys))
      errors_.required(place.member(kMapKeys).text(), "must not be empty if x-kubernetes-list-type is map");
    const json::Value* items = json::object_at(schema, "items");
    if (type == "atomic" || items == nullptr) return;
    const DocumentPath at = place.member("items");
    if (items->get_bool("nullable"))
      errors_.forbidden(at.member("nullable").text(),
                        "cannot be nullable when x-kubernetes-list-type is " + type);
    if (type == "map") return check_map_keys(schema, *items, place);
    const std::string of_items = items->get_string("type");
    const char* key = of_items == "array" ? kListType : kMapType;
    const bool atomic = items->get_string(key, of_items == "object" ? "granular" : "atomic") == "atomic";
    if (atomic) return;
    const json::Value* given = items->find(key);
    errors_.invalid(at.member(key).text(), given == nullptr ? json::Value() : *given,
                    "must be atomic as item of a list with x-kubernetes-list-type=set");
  }

  void check_map_keys(const json::Value& schema, const json::Value& items, const DocumentPath& place) {
    const DocumentPath of_items = place.member("items");
    if (items.get_string("type") != "object") {
      return errors_.invalid(of_items.member("type").text(), items.get_string("type"),
                             "must be object if parent array's x-kubernetes-list-type is map");
    }
    TextViewSet required, seen;
    for (const json::Value& name : json::list_at(items, "required")) {
      if (name.is_string()) required.insert(name.as_string());
    }
    const DocumentPath properties = of_items.member("properties");
    // Keys must be short, because managedFields repeat the keys and their defaults for each item, even for
    // `{}`.
    constexpr std::size_t kMostKeyBytes = 256;
    std::size_t key_bytes = 0;
    for (const json::Value& key : json::list_at(schema, kMapKeys)) {
      if (!key.is_string()) continue;
      const json::Value* property = properties_of(items).find(key.as_string());
      const bool is_new = seen.insert(key.as_string()).second;
      if (property == nullptr || !is_new) {
        errors_.invalid(
            place.member(kMapKeys).text(), *schema.find(kMapKeys),
            is_new ? "entries must all be names of item properties" : "must not contain duplicate entries");
        continue;
      }
      key_bytes += json::write(key).size();
      if (const json::Value* fallback = property->find("default")) key_bytes += json::write(*fallback).size();
      const DocumentPath at = properties.entry(key.as_string());
      if (is_among(property->get_string("type"), {"array", "object"})) {
        errors_.invalid(at.member("type").text(), "object",
                        "must be a scalar type if parent array's x-kubernetes-list-type is map");
      }
      if (!required.contains(key.as_string()) && !is_set(*property, "default")) {
        errors_.required(at.member("default").text(),
                         "this property is in x-kubernetes-list-map-keys, so it must have a default or be a "
                         "required property");
      }
      if (property->get_bool("nullable")) {
        errors_.forbidden(at.member("nullable").text(),
                          "this property is in x-kubernetes-list-map-keys, so it cannot be nullable");
      }
    }
    if (key_bytes > kMostKeyBytes) {
      errors_.forbidden(place.member(kMapKeys).text(),
                        "the names of the keys and their defaults may have at most 256 bytes together");
    }
  }

  // With `is_field`, the first element of allOf may declare the value as an integer or a string.
  void check_alternatives(const json::Value& schema, bool skip_any_of, bool is_field,
                          const DocumentPath& place) {
    for_each_alternative(schema, place, [&](const json::Value& each, const DocumentPath& at) {
      const std::string_view list = at.step == DocumentPath::Step::kIndex ? at.parent->name : "";
      if (list == "anyOf" && skip_any_of) return;
      check_alternative(each, is_field && list == "allOf" && at.index == 0 && is_int_or_string(each), at);
    });
  }

  // A schema below anyOf, allOf, oneOf or not. It only restricts values.
  void check_alternative(const json::Value& schema, bool skip_any_of, const DocumentPath& place) {
    check_keywords(schema, place);
    const auto forbid = [&](std::initializer_list<const char*> keys, const char* message) {
      for (const char* key : keys) {
        if (is_set(schema, key)) errors_.forbidden(place.member(key).text(), message);
      }
    };
    forbid({"type", "title", "description", kMapKeys, "x-kubernetes-validations"},
           "must be empty to be structural");
    forbid({"additionalProperties", "default", kListType, kMapType}, "must be undefined to be structural");
    forbid({"nullable", kKeepsUnknown, kEmbedded, kIntOrString}, "must be false to be structural");
    check_alternatives(schema, skip_any_of, false, place);
    if (const json::Value* items = json::object_at(schema, "items"))
      check_alternative(*items, false, place.member("items"));
    const DocumentPath properties = place.member("properties");
    for (const json::Member& property : properties_of(schema)) {
      check_alternative(property.second, false, properties.entry(property.first));
      if (property.first == "metadata")
        errors_.forbidden(properties.entry("metadata").text(), "must not be specified in a nested context");
    }
  }

  DefinitionCost& cost_;
  api::StatusCauses& out_;
  FieldErrors errors_;
};

}  // namespace

void check_root_schema(const json::Value& schema, const SchemaNode& compiled, bool has_status,
                       const DocumentPath& place, DefinitionCost& cost, api::StatusCauses& out) {
  FieldErrors errors(out);
  // The status is validated separately, so no root keyword may relate it to the rest of the object.
  if (has_status && !sets_only(schema, {"description",  "type",
                                        "format",       "title",
                                        "maximum",      "exclusiveMaximum",
                                        "minimum",      "exclusiveMinimum",
                                        "maxLength",    "minLength",
                                        "pattern",      "maxItems",
                                        "minItems",     "uniqueItems",
                                        "multipleOf",   "required",
                                        "items",        "properties",
                                        "externalDocs", "example",
                                        kKeepsUnknown,  "x-kubernetes-validations"})) {
    errors.invalid(
        place.text(), schema,
        "only [Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum "
        "MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items "
        "Properties ExternalDocs Example XPreserveUnknownFields XValidations] fields are allowed at "
        "the root of the schema if the status subresource is enabled");
  }
  if (compiled.nullable)
    errors.forbidden(place.member("nullable").text(), "nullable cannot be true at the root");
  Rules rules(cost, out);
  rules.check_field(schema, {}, place);
  for_each_alternative(schema, place, [&](const json::Value& each, const DocumentPath& at) {
    rules.check_complete(each, &compiled, place, at);
  });
  if (out.empty()) rules.check_defaults(compiled, false, place, true);
  if (out.empty()) check_cel_rules(schema, compiled, place, cost, out);
}

}  // namespace coxswain::registry::custom
