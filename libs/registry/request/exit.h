// Every response of the API is sent through these functions, including watches and other streams. Code that
// concerns all responses belongs here, such as their metrics. tools/tidy reports code that bypasses these
// functions.
#pragma once

#include <string>

#include "libs/http/upgrade.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Sends a complete response.
void respond_raw(const CallPtr& call, http::Response response);
// Records the refusal of a request whose body was not read, and returns the response to send.
http::Response refusal_of(const Call& call, http::Response response);
// The HTTP server has answered with an error by itself, for example because a body was too large or too slow.
void note_transport_error(Core& core, int status);

// A streamed answer. Its content is written to call->exchange. A stream that fails is dropped instead of
// ended, so that its client notices.
void begin_stream(const CallPtr& call, std::string content_type);
void begin_stream(const CallPtr& call, int code, http::Headers headers);
// Like begin_stream(), for a protocol upgrade (see http::upgrade()). Returns false if no response was sent.
bool begin_upgrade(const CallPtr& call, http::Headers headers, http::Upgradable::OnBytes on_bytes);
void end_stream(const CallPtr& call);

}  // namespace coxswain::registry
