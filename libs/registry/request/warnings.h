// Warning headers. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/http/server.h"

namespace coxswain::registry {

// Adds each warning once. If they have more than 4,096 characters together, each is cut to 256, and those
// that still do not fit are left out, because proxies and clients refuse large headers. These are the limits
// of Kubernetes. In addition, there are at most 50 headers.
void add_warnings(const std::vector<std::string>& warnings, http::Headers& headers);

}  // namespace coxswain::registry
