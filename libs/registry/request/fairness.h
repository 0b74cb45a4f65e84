// A step of a request: chooses the thread that handles it, and queues it fairly among users.
//
// I/O threads answer cheap requests: stored bytes as they are, and small objects. A request that has to parse
// more waits for a worker. Workers serve users round-robin, so that one user cannot delay the others.
#pragma once

#include <functional>

#include "libs/registry/request/call.h"
#include "libs/registry/request/fair_queue.h"

namespace coxswain::registry {

// The most bytes that an I/O thread parses. For an ordinary object, this takes a fraction of a millisecond.
inline constexpr std::size_t kInlineBytes = 16 * 1024;

// The 429 response for a user whose requests do not fit into the queue.
api::Status too_many_waiting();

// Runs when the headers have arrived. Returns 429, before the body is read, if the request would need a
// worker and this user's share of the queue is full.
api::ApiResult<void> check_room(Call& call, const http::Request& head);

// Runs `handle` on this thread or a worker, once the body has arrived. Responds with 429 if the user has too
// many waiting requests.
void take_turn(const CallPtr& call, void (*handle)(const CallPtr&));

// Runs a step of a request on this worker. Its CPU time counts towards the cost of a list (priority.h).
void run_charged(const Call& call, const std::function<void()>& step);

// Runs a later step of a request that take_turn() has left on this thread, and charges its user for the time.
// Returns false instead if that user's requests now belong on workers.
bool try_on_io_thread(const Call& call, const std::function<void()>& step);

// Continues a request after a callback of the store: runs `task` on the connection's thread, or on a worker
// if the request was handled there. The task waits while the workers' queue is full, and is dropped if the
// client disconnects meanwhile.
void go_on_in_turn(const CallPtr& call, std::function<void()> task,
                   FairQueue::Order order = FairQueue::Order::kLast);

// Returns an upper bound of the bytes that must be parsed for the response. Returns the largest std::size_t
// if the bound is unknown, or if the response is a very long list.
std::size_t bytes_to_parse(const Call& call);

// Does not read the store, so it may run on any thread.
Lane lane_of(const Call& call);

}  // namespace coxswain::registry
