// The schema by which the objects of a kind are merged: a type of the schema table, or the schema of a
// CustomResourceDefinition. A custom schema is not copied, but read through CustomSchemas.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "libs/api/schema/schema.h"

namespace coxswain::api::apply {

// The JSON type that a position in a document accepts, besides null.
enum class Takes : std::uint8_t { kAnything, kScalar, kString, kNumber, kBool, kList, kObject };

// Reads the nodes of a schema that is not in the table. A null node is a part without a schema.
struct CustomSchemas {
  struct Facts {
    Takes takes = Takes::kAnything;
    schema::ListType list_type = schema::ListType::kAtomic;
    bool atomic_map = false;
    bool keeps_unknown = false;  // this node and those below it may have members that they do not declare
    std::span<const std::string> keys;
    std::string_view default_json;
  };
  struct Member {
    const void* node = nullptr;
    const schema::Type* type = nullptr;  // set instead of `node` for metadata
    bool declared = false;               // a property, not an entry of a map
    bool unknown = false;                // the member is not among the node's declared properties
  };

  Facts (*facts)(const void* node);
  Member (*member)(const void* node, std::string_view name, bool is_root);
  const void* (*element)(const void* node);
};

struct KindSchema {
  KindSchema(const schema::Type& built_in) : type(&built_in) {}
  KindSchema(const CustomSchemas& reader, const void* root) : custom(&reader), node(root) {}

  const schema::Type* type = nullptr;
  const CustomSchemas* custom = nullptr;
  const void* node = nullptr;
};

}  // namespace coxswain::api::apply
