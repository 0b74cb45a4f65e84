// The request chain: what happens to every request, in this order. Each step is a file of its own.
//
//   headers: identity -> foreign pages -> request info -> fairness -> authorisation -> route -> options
//   body:    priority level -> authorisation webhook -> a second authorisation if the request is late; then,
//            only for requests for resources:
//            -> freshness -> authorisation of nodes -> definition -> WebSocket handshake -> fairness
//            -> another authorisation if a worker was late -> unpacked body
//            -> admission of requests that are not plain writes -> handler -> exit
//
// The server keeps nothing of a body before the request has passed the steps for its headers. Admission is a
// part of the write path, and the exit records every answer: see docs/decisions/0026.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Runs the steps that need only the headers, and sets the fields of `call` except `exchange`. An error is the
// response to send.
api::ApiResult<void> pass_head(Call& call, const http::Request& head);

// Runs the remaining steps once the body has arrived and call->exchange is set. Responds now or later, on any
// thread.
void pass_body(const CallPtr& call);

// Runs all steps once more, with the new Call `again`. `call` must not be answered afterwards.
void pass_again(const Call& call, const CallPtr& again);

}  // namespace coxswain::registry
