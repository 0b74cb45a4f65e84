// A step of a request: waits for seats in the priority level of its FlowSchema (flow/flow_control.h).
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Returns the cost of listing or deleting a collection that has this many objects.
std::int64_t seats_for_collection(const RequestInfo& info, const http::Request& request,
                                  std::int64_t objects);

// Calls `go_on`, at once or on the connection's thread, or answers 429.
void when_seated(const CallPtr& call, Call::Handler go_on);
// The seats are also freed when the Call is destroyed.
void leave_seats(const Call& call);
void add_priority_headers(const Call& call, http::Headers& headers);

}  // namespace coxswain::registry
