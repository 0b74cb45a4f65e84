// The rules in CEL that the schema of a custom kind has (x-kubernetes-validations). Pure.
// Source: the Kubernetes documentation, "Validation rules".
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/common/json/json.h"
#include "libs/registry/custom/schema.h"
#include "libs/registry/documents/document_path.h"

namespace coxswain::registry::custom {

struct DefinitionCost;

class CelRules {
 public:
  // `root` is the compiled `schema`, and must not be moved. A rule that does not compile refuses every object
  // that it applies to.
  CelRules(const json::Value& schema, const SchemaNode& root, DefinitionCost& cost);

  // Appends a cause for each rule that `object` breaks. `old` is null for a new object. A broken rule is only
  // a warning if its value has not changed, unless the rule compares the old and the new value.
  void check(const json::Value& object, const json::Value* old, api::StatusCauses& out,
             std::vector<std::string>& warnings) const;

  struct Compiled;

 private:
  const SchemaNode& root_;
  std::shared_ptr<const Compiled> compiled_;  // null: there are no rules
};

// Validates the rules of a definition that is being written: they must compile, stay within the cost limits,
// and accept the defaults. `schema` is structural, and `place` is its path.
void check_cel_rules(const json::Value& schema, const SchemaNode& root, const DocumentPath& place,
                     DefinitionCost& cost, api::StatusCauses& out);

}  // namespace coxswain::registry::custom
