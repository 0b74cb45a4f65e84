// GET /audit/v1/events returns the latest events of this api-server's audit log, the oldest first. The
// parameters apiGroup, resource, namespace, name, user, until and limit narrow the search. With `reads`, it
// includes requests that change nothing, and with `refused`, it searches the refused requests.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

inline constexpr std::string_view kAuditSearchPath = "/audit/v1/events";

void handle_audit_search(const CallPtr& call);

}  // namespace coxswain::registry
