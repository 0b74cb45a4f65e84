// GET /audit/v1/events returns the latest events of the audit logs of all api-servers, the oldest first. The
// parameters apiGroup, resource, namespace, name, user, until and limit narrow the search. With `reads`, it
// includes requests that change nothing, and with `refused`, it searches the refused requests.
// The field `completeSince` of the answer is a time before which rotation may have removed events.
//
// With several api-servers, the field `servers` of the answer lists them, each with an `error` if it could
// not be searched. With the parameter `local`, only the api-server that answers is searched.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

inline constexpr std::string_view kAuditSearchPath = "/audit/v1/events";

void handle_audit_search(const CallPtr& call);

}  // namespace coxswain::registry
