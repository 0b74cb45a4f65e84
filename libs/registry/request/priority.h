// A step of a request: waits for seats in the priority level of its FlowSchema (flow/flow_control.h).
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Estimates how many of a collection's `objects` a list or a deletion reads.
std::int64_t objects_to_read(const RequestInfo& info, const http::Request& request, std::int64_t objects);
std::int64_t seats_for(std::int64_t objects);

// Calls `go_on`, at once or on the connection's thread, or answers 429.
void when_seated(const CallPtr& call, Call::Handler go_on);
// The seats are also freed when the Call is destroyed.
void leave_seats(const Call& call);
// These report what a list costs, and do nothing for other requests (flow/list_pacer.h).
void charge_list(const Call& call, std::int64_t processor_us);
void charge_sent_bytes(const Call& call, std::size_t bytes);
void keep_list_open_until_sent(const Call& call, http::Response& response);
// For the initial events of a watch. The first charges a step, and returns the milliseconds until the next
// one.
std::int64_t charge_initial_events(const Call& call, std::int64_t processor_us, std::size_t bytes);
void end_initial_events(const Call& call);
bool is_list_of_flood(const Call& call);
// If the user has many open lists, lets other threads use the processor first. Call it without holding a
// lock.
void give_way_if_one_of_many(const Call& call);
struct WritePause {
  std::int64_t ms = 0;
  UserPlaces::Place place;  // replaces the seats of the request, so keep it until the write ends
};
// Charges the sender of a write for storing large objects (flow/write_pacer.h). Returns how long the write
// must wait, or 429.
api::ApiResult<WritePause> charge_stored_bytes(const Call& call, std::size_t bytes);
void add_priority_headers(const Call& call, http::Headers& headers);

}  // namespace coxswain::registry
