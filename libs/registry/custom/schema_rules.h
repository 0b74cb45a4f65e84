// Validates the schemas of a CustomResourceDefinition, with the messages of Kubernetes. Pure. Source: the
// Kubernetes documentation, "Specifying a structural schema".
#pragma once

#include "libs/api/meta/status.h"
#include "libs/common/json/json.h"
#include "libs/registry/custom/definition_cost.h"
#include "libs/registry/custom/schema.h"
#include "libs/registry/documents/document_path.h"

namespace coxswain::registry::custom {

// `schema` is the openAPIV3Schema at `place`, and `compiled` is the result of compile(). `has_status` says
// whether the version has the status subresource.
void check_root_schema(const json::Value& schema, const SchemaNode& compiled, bool has_status,
                       const DocumentPath& place, DefinitionCost& cost, api::StatusCauses& out);

}  // namespace coxswain::registry::custom
