// Implements `kubectl --as USER --as-group GROUP`: the request runs as that user, if its sender may
// impersonate the user. The verb `impersonate` allows that for all requests. Constrained impersonation needs
// `impersonate:MODE` for the identity, and `impersonate-on:MODE:VERB` for the request (docs/access.md).
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Does nothing without Impersonate-* headers. Otherwise it moves the sender from call.user to
// call.impersonator, or fails with 400 or 403. The result holds only for the request in call.info.
api::ApiResult<void> impersonate(Call& call, const http::Request& head);

}  // namespace coxswain::registry
