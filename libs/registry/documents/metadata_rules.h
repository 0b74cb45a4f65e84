// The rules of metadata that every kind has. Pure.
#pragma once

#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Validates the name, labels, annotations, owner references and finalizers, and appends a cause for each
// error.
void check_metadata(const api::schema::Resource& resource, const Strategy& strategy,
                    const json::Value& object, Causes& out);

}  // namespace coxswain::registry
