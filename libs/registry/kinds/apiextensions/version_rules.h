// The rules for spec.versions of a CustomResourceDefinition.
#pragma once

#include "libs/api/meta/status.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

void check_versions(const json::Array& versions, api::StatusCauses& out);

}  // namespace coxswain::registry
