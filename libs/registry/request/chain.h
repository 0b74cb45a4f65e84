// The request chain: what happens to every request, in this order. Each step is a file of its own.
//
//   headers: identity -> foreign pages -> request info -> fairness -> authorisation -> route -> options
//   body:    freshness -> authorisation of nodes -> definition -> WebSocket handshake -> fairness
//            -> unpacked body -> admission of requests that are not plain writes -> handler -> exit
//
// The server keeps nothing of a body before the request has passed the steps for its headers. Admission is a
// part of the write path, and the exit records every answer: see docs/decisions/0026.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Passes the steps for which the headers are enough. Fills `call` but for its exchange. The error is the
// answer.
api::ApiResult<void> pass_head(Call& call, const http::Request& head);

// The other steps, when the request is complete and call->exchange is set. Answers now or later, on any
// thread.
void pass_body(const CallPtr& call);

}  // namespace coxswain::registry
