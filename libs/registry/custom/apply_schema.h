// Adapts the schema of a custom kind for server-side apply. Pure.
#pragma once

#include "libs/api/apply/kind_schema.h"
#include "libs/registry/custom/schema.h"

namespace coxswain::registry::custom {

// The result refers to `root`.
api::apply::KindSchema apply_schema(const SchemaNode& root);

}  // namespace coxswain::registry::custom
