#include "libs/api/cel/schema_types.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "libs/common/base/text_map.h"

namespace coxswain::api::cel {
namespace {

// The size of a value without a schema limit: the maximum request size, minus two quotes or brackets.
constexpr std::uint64_t kMaxValueBytes = 3 * 1024 * 1024 - 2;

TypePtr scalar(Kind kind, std::uint64_t max_size, std::uint64_t min_json_bytes) {
  return std::make_shared<const Type>(
      Type{.kind = kind, .max_size = max_size, .min_json_bytes = min_json_bytes});
}

const TypePtr& any_text() {
  static const TypePtr type = scalar(Kind::kString, kMaxValueBytes, 2);
  return type;
}

// Returns the schema's limit `name` multiplied by `factor`, or `otherwise` if the schema has no such limit.
std::uint64_t limit_of(const json::Value& schema, std::string_view name, std::uint64_t factor,
                       std::uint64_t otherwise) {
  const json::Value* limit = schema.find(name);
  if (limit == nullptr || !limit->is_number()) return otherwise;
  return static_cast<std::uint64_t>(std::clamp(limit->as_double(), 0.0, 1e18)) * factor;
}

const json::Array& items_of(const json::Value& schema, std::string_view name) {
  static const json::Array none;
  const json::Value* list = schema.find(name);
  return list != nullptr && list->is_array() ? list->as_array() : none;
}

TypePtr text_type(const json::Value& schema) {
  const std::string format = schema.get_string("format");
  if (format == "byte") return scalar(Kind::kBytes, limit_of(schema, "maxLength", 1, kMaxValueBytes), 2);
  if (format == "duration") return scalar(Kind::kDuration, 32, 3);
  if (format == "date") return scalar(Kind::kTimestamp, 12, 12);
  if (format == "date-time") return scalar(Kind::kTimestamp, 32, 21);
  const json::Array& choices = items_of(schema, "enum");
  std::uint64_t longest = choices.empty() ? kMaxValueBytes : 0;
  for (const json::Value& choice : choices) {
    if (choice.is_string()) longest = std::max<std::uint64_t>(longest, choice.as_string().size());
  }
  longest = limit_of(schema, "maxLength", 4, longest);  // a character has up to four bytes
  return longest == kMaxValueBytes ? any_text() : scalar(Kind::kString, longest, 2);
}

void add_resource_fields(std::vector<Field>& fields) {
  const auto is_text = [](const Field* field) {
    return field != nullptr && field->type->kind == Kind::kString;
  };
  const auto named = [&](std::string_view name) -> const Field* {
    const auto found =
        std::find_if(fields.begin(), fields.end(), [&](const Field& f) { return f.name == name; });
    return found == fields.end() ? nullptr : &*found;
  };
  const Field* metadata = named("metadata");
  if (is_text(named("kind")) && is_text(named("apiVersion")) && metadata != nullptr &&
      is_text(metadata->type->find("name")) && is_text(metadata->type->find("generateName"))) {
    return;
  }
  std::erase_if(fields, [](const Field& f) {
    return f.name == "kind" || f.name == "apiVersion" || f.name == "metadata";
  });
  fields.push_back({"kind", any_text()});
  fields.push_back({"apiVersion", any_text()});
  fields.push_back({"metadata", object_type("object", {{"name", any_text()}, {"generateName", any_text()}})});
}

}  // namespace

TypePtr SchemaTypes::of(const json::Value& schema, bool is_resource_root) {
  is_resource_root = is_resource_root || schema.get_bool("x-kubernetes-embedded-resource");
  const auto [place, is_new] = known_.try_emplace({&schema, is_resource_root});
  if (is_new) place->second = make(schema, is_resource_root);
  return place->second;
}

TypePtr SchemaTypes::make(const json::Value& schema, bool is_resource_root) {
  static const TypePtr boolean = scalar(Kind::kBool, 0, 4);
  static const TypePtr integer = scalar(Kind::kInt, 0, 1);
  static const TypePtr number = scalar(Kind::kDouble, 0, 1);
  if (schema.get_bool("x-kubernetes-int-or-string")) {
    return scalar(Kind::kDyn, limit_of(schema, "maxLength", 4, kMaxValueBytes), 1);
  }
  const std::string type = schema.get_string("type");
  if (type == "boolean") return boolean;
  if (type == "integer") return integer;
  if (type == "number") return number;
  if (type == "string") return text_type(schema);
  if (type == "array") return make_list(schema);
  if (type != "object") return nullptr;
  const json::Value* values = schema.find("additionalProperties");
  if (values == nullptr || !values->is_object()) return make_object(schema, is_resource_root);
  // Kubernetes' cost estimate treats map keys as empty, because a schema cannot limit their length. The
  // validation rules of published CRDs rely on that.
  static const TypePtr key = scalar(Kind::kString, 0, 2);
  Type map{.kind = Kind::kMap, .key = key, .element = of(*values), .min_json_bytes = 2};
  if (!map.element) return nullptr;
  map.max_size = limit_of(schema, "maxProperties", 1, kMaxValueBytes / (map.element->min_json_bytes + 6));
  return std::make_shared<const Type>(std::move(map));
}

TypePtr SchemaTypes::make_list(const json::Value& schema) {
  const json::Value* items = schema.find("items");
  Type list{.kind = Kind::kList, .element = items != nullptr ? of(*items) : nullptr, .min_json_bytes = 2};
  if (!list.element) return nullptr;
  list.max_size = limit_of(schema, "maxItems", 1, kMaxValueBytes / (list.element->min_json_bytes + 1));
  const std::string order = schema.get_string("x-kubernetes-list-type");
  list.order = order == "set" ? Type::Order::kSet : order == "map" ? Type::Order::kMap : Type::Order::kAtomic;
  for (const json::Value& key : items_of(schema, "x-kubernetes-list-map-keys")) {
    if (key.is_string()) list.list_keys.push_back(key.as_string());
  }
  return std::make_shared<const Type>(std::move(list));
}

TypePtr SchemaTypes::make_object(const json::Value& schema, bool is_resource_root) {
  Type object{.kind = Kind::kObject, .name = "object", .max_size = 0, .min_json_bytes = 2};
  TextViewSet required;
  for (const json::Value& name : items_of(schema, "required")) {
    if (name.is_string()) required.insert(name.as_string());
  }
  if (const json::Value* properties = schema.find("properties"); properties && properties->is_object()) {
    for (const auto& [name, property] : properties->as_object()) {
      TypePtr type = of(property);
      if (!type) continue;
      if (required.contains(name) && property.find("default") == nullptr) {
        object.min_json_bytes += name.size() + type->min_json_bytes + 4;
      }
      object.fields.push_back({name, std::move(type)});
    }
  }
  if (is_resource_root) add_resource_fields(object.fields);
  std::sort(object.fields.begin(), object.fields.end(),
            [](const Field& a, const Field& b) { return a.name < b.name; });
  return std::make_shared<const Type>(std::move(object));
}

TypePtr SchemaTypes::of(const schema::Type& type) {
  const auto [place, is_new] = known_.try_emplace({&type, false}, simple_type(Kind::kDyn));
  if (!is_new) return place->second;
  std::vector<Field> fields;
  for (const schema::Field& field : type.fields) {
    TypePtr made = of(field);
    const bool is_map =
        field.container == schema::Container::kMap || field.container == schema::Container::kMapOfList;
    if (field.container == schema::Container::kList || field.container == schema::Container::kMapOfList) {
      made = list_type(made);
    }
    fields.push_back({std::string(field.name), is_map ? map_type(any_text(), made) : made});
  }
  return place->second = object_type(std::string(type.name), std::move(fields));
}

TypePtr SchemaTypes::of(const schema::Field& field) {
  switch (field.kind) {
    case schema::Kind::kString:
    case schema::Kind::kDuration:
      return any_text();
    case schema::Kind::kBool:
      return simple_type(Kind::kBool);
    case schema::Kind::kInt32:
    case schema::Kind::kInt64:
      return simple_type(Kind::kInt);
    case schema::Kind::kDouble:
      return simple_type(Kind::kDouble);
    case schema::Kind::kBytes:
      return simple_type(Kind::kBytes);
    case schema::Kind::kTime:
    case schema::Kind::kMicroTime:
      return simple_type(Kind::kTimestamp);
    case schema::Kind::kStruct:
      return of(*field.type);
    default:
      return simple_type(Kind::kDyn);
  }
}

}  // namespace coxswain::api::cel
