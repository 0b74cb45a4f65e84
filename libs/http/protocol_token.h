// Browsers cannot set headers for a WebSocket. So, as in Kubernetes, they name their bearer token among its
// protocols: base64url.bearer.authorization.k8s.io.TOKEN.
#pragma once

#include "libs/http/server.h"

namespace coxswain::http {

// Removes the token from the protocols of a WebSocket handshake, so that it is neither echoed nor passed on.
// It becomes the header Authorization, unless the request has one.
void move_protocol_token(Request& head);

}  // namespace coxswain::http
