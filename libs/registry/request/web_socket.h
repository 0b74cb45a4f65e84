// Watches and logs over WebSocket, as browsers ask for them: the same stream, in messages.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Does nothing if the client does not ask for a WebSocket, or if the request has no stream. Otherwise the
// handler's stream on call.exchange is sent over a WebSocket; errors stay ordinary responses. Returns 400 if
// the handshake is malformed, and 403 if it is refused.
api::ApiResult<void> open_web_socket(Call& call);

}  // namespace coxswain::registry
