// The schema of a custom kind as OpenAPI documents show it. Pure.
#pragma once

#include "libs/api/openapi/openapi.h"

namespace coxswain::registry {

// The functions through which OpenAPI documents read the schemas of custom kinds.
const api::openapi::CustomSchemas& custom_schemas();

}  // namespace coxswain::registry
