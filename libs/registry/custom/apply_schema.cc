#include "libs/registry/custom/apply_schema.h"

namespace coxswain::registry::custom {
namespace {

using api::apply::CustomSchemas;
using api::apply::Takes;

const SchemaNode& node_at(const void* node) { return *static_cast<const SchemaNode*>(node); }

Takes takes_of(ValueType type) {
  switch (type) {
    case ValueType::kString:
      return Takes::kString;
    case ValueType::kBoolean:
      return Takes::kBool;
    case ValueType::kInteger:
    case ValueType::kNumber:
      return Takes::kNumber;
    case ValueType::kArray:
      return Takes::kList;
    case ValueType::kObject:
      return Takes::kObject;
    default:
      return Takes::kAnything;
  }
}

CustomSchemas::Facts facts_of(const void* at) {
  const SchemaNode& node = node_at(at);
  CustomSchemas::Facts facts{takes_of(node.type), node.list_type, node.atomic_map, node.keeps_unknown};
  if (node.details != nullptr) {
    facts.keys = node.details->map_keys;
    facts.default_json = node.details->default_text;
  }
  return facts;
}

CustomSchemas::Member member_of(const void* at, std::string_view name, bool is_root) {
  const SchemaNode& node = node_at(at);
  const bool is_object = is_root || node.embedded;
  if (is_object && is_object_member(name))
    return {.type = name == "metadata" ? &metadata_type() : nullptr, .declared = true};
  if (const SchemaNode* property = node.property(name)) return {.node = property, .declared = true};
  return {.node = node.others.get(),
          .unknown = node.others == nullptr && (is_object || !node.properties.empty())};
}

const void* element_of(const void* at) { return node_at(at).items.get(); }

constexpr CustomSchemas kReader{facts_of, member_of, element_of};

}  // namespace

api::apply::KindSchema apply_schema(const SchemaNode& root) { return {kReader, &root}; }

}  // namespace coxswain::registry::custom
