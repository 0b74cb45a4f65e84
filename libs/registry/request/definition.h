// A request step for custom and unknown kinds: ensures that the request's catalogue has the currently stored
// definition. So a client that has seen a definition on any api-server never gets a 404 or an old schema
// here.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Whether a CustomResourceDefinition could define the resource of this request.
bool could_be_custom(const RequestInfo& info);

// Responds with 404 to a request whose kind is not in the catalogue.
void handle_unknown_kind(const CallPtr& call);

// Whether the stored definition is the one in the catalogue of the request.
bool has_current_definition(const Call& call);

// Runs after when_fresh(). Calls `go_on` at once if the definition is current, and start_again() otherwise.
void with_current_definition(const CallPtr& call, void (*go_on)(const CallPtr&));

// Waits until the catalogue of this server has the stored definition, and then runs all steps of the request
// again. Responds with 503 if that takes too long. Call it from any thread, before any response was sent.
void start_again(const CallPtr& call);

}  // namespace coxswain::registry
