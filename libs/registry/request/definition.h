// A step of a request for a custom kind, or for a kind that is not known: makes sure that its catalogue has
// the definition as it is stored. So a client that has seen a definition, at any api-server, gets no 404 and
// no old schema from this one.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Whether a CustomResourceDefinition could define the resource of this request.
bool could_be_custom(const RequestInfo& info);

// The handler of such a request when its catalogue has no such kind: 404.
void handle_unknown_kind(const CallPtr& call);

// Whether the stored definition is the one in the catalogue of the request.
bool has_current_definition(const Call& call);

// Runs after when_fresh(). Calls `go_on` at once if the definition is current, and start_again() otherwise.
void with_current_definition(const CallPtr& call, void (*go_on)(const CallPtr&));

// Waits until the catalogue of this server has the stored definition, and then runs all steps of the request
// again. Responds with 503 if that takes too long. Call it from any thread, before any response was sent.
void start_again(const CallPtr& call);

}  // namespace coxswain::registry
