// A step of a request for a custom kind, or for a kind that is not known: makes sure that its catalogue has
// the definition as it is stored. So a client that has seen a definition, at any api-server, gets no 404 and
// no old schema from this one.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Whether a CustomResourceDefinition could make this request one for a kind that is served.
bool could_be_custom(const RequestInfo& info);

// The handler of such a request when its catalogue has no such kind: 404.
void handle_unknown_kind(const CallPtr& call);

// Whether the stored definition is the one in the catalogue of the request.
bool has_current_definition(const Call& call);

// After when_fresh(): calls `go_on` at once, or else start_again().
void with_current_definition(const CallPtr& call, void (*go_on)(const CallPtr&));

// Waits until the catalogue of this server has the stored definition, and then passes all steps of the
// request again. 503 when that takes too long. From any thread; nothing may have been answered.
void start_again(const CallPtr& call);

}  // namespace coxswain::registry
