// The schema of a custom kind as OpenAPI documents show it. Pure.
#pragma once

#include "libs/api/openapi/openapi.h"

namespace coxswain::registry {

// What the OpenAPI documents need to know of the custom kinds among their resources.
const api::openapi::CustomSchemas& custom_schemas();

}  // namespace coxswain::registry
