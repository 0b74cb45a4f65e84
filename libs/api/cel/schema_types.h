// The types that CEL gives to the objects of a schema.
#pragma once

#include <map>
#include <utility>

#include "libs/api/cel/type.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::api::cel {

// Caches the type of each schema node by its address, so converting every node costs no more than converting
// the root. The schemas must not change while this object lives. The returned types may outlive both.
class SchemaTypes {
 public:
  // Returns the type of a node in the openAPIV3Schema of a CustomResourceDefinition. The root of a resource
  // also has apiVersion, kind, metadata.name and metadata.generateName, as x-kubernetes-embedded-resource
  // has. Returns null if the schema names no type: expressions cannot see such values.
  TypePtr of(const json::Value& schema, bool is_resource_root = false);
  // Returns the CEL type of a built-in type. Recursive references have the type dyn.
  TypePtr of(const schema::Type& type);

 private:
  TypePtr make(const json::Value& schema, bool is_resource_root);
  TypePtr make_list(const json::Value& schema);
  TypePtr make_object(const json::Value& schema, bool is_resource_root);
  TypePtr of(const schema::Field& field);

  std::map<std::pair<const void*, bool>, TypePtr> known_;
};

}  // namespace coxswain::api::cel
