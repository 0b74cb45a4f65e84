// Everything that is not a resource: health, version, metrics, discovery, OpenAPI.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

void handle_nonresource(const CallPtr& call);
// Whether the path can be requested without credentials.
bool is_public_path(std::string_view path);

}  // namespace coxswain::registry
