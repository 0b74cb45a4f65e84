// A step of a request: runs webhooks and admission policies for requests to subresources that are not plain
// writes of an object. These are connections, such as pods/exec, and the creation of a Binding, an Eviction,
// a TokenRequest or a review. Mutations are applied to the request, so its handler need not know of them.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Whether this step applies to the request. If so, the write path does not show the request to webhooks
// again.
bool is_admitted_as_request(const Call& call);

// Runs `go_on` at once or schedules it for later. If admission refuses the request, responds with the error
// instead.
void admit_request(const CallPtr& call, Call::Handler go_on);

}  // namespace coxswain::registry
