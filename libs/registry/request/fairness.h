// A step of a request: decides on which thread it is handled, and when it is its user's turn.
//
// I/O threads answer cheap requests: stored bytes as they are, and small objects. A request that has to parse
// more waits for a worker, where users take turns, so that one of them cannot hold up the others.
#pragma once

#include <functional>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// The 429 response for a user whose requests do not fit into the queue.
api::Status too_many_waiting();

// When the headers are here: 429 when the body would have to wait for a worker, and so many of this user's
// requests wait already that there is no room for it. The body is not read then.
api::ApiResult<void> check_room(Call& call, const http::Request& head);

// When the body is here: runs `handle`, on this thread or a worker. 429 when too many of this user's requests
// wait.
void take_turn(const CallPtr& call, void (*handle)(const CallPtr&));

// For a part of a request that comes later, when the store has called back: runs `task` on the connection's
// thread, or on a worker if the request was handled there. While the workers' queue is full, it waits. Not
// done if the client goes away meanwhile.
void go_on_in_turn(const CallPtr& call, std::function<void()> task);

// An upper bound of the bytes that must be parsed to answer; the largest std::size_t: it is unknown, or the
// answer is a list of very many objects.
std::size_t bytes_to_parse(const Call& call);

Lane lane_of(const Call& call);

}  // namespace coxswain::registry
