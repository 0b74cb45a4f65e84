// The api-server's background loops write through its own API, so that all rules apply to them, too.
#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "libs/registry/registry.h"

namespace coxswain::registry {

// Sends one request as the api-server's own user, like Registry::call(). Returns early, with 503, when `stop`
// is requested.
using OwnCall = std::function<Registry::Answer(const std::string& method, const std::string& target,
                                               const std::string& body, std::stop_token stop)>;

}  // namespace coxswain::registry
