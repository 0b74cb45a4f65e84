// /store/v1/...: the administration API of the built-in store. The routes and
// their bodies are in docs/store-api.md.
#pragma once

#include <string>
#include <string_view>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

bool is_store_admin_path(std::string_view path);
void handle_store_admin(const CallPtr& call);

// Returns the error for one invalid field of a request. `what` is the kind that the message names.
api::Status bad_store_field(const std::string& what, const std::string& field, const std::string& reason,
                            const std::string& message);

}  // namespace coxswain::registry
