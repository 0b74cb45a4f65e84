#include "libs/registry/request/priority.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/flow/flow_control.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {

struct FlowTicket {
  ~FlowTicket() { leave(); }
  void leave() {
    if (has_entered.exchange(false)) contain("end of a request", [this] { control->leave(request); });
  }

  std::shared_ptr<const FlowControl::Route> route;
  std::shared_ptr<FlowControl> control;
  FlowControl::Request request;
  std::atomic<bool> has_entered{false};
};

namespace {

std::int64_t seats_of(const Call& call) {
  if (call.resource == nullptr || (call.info.verb != "list" && call.info.verb != "deletecollection"))
    return 1;
  return seats_for_collection(call.info, call.request(),
                              call.core.store.count(key_prefix(*call.resource, call.info.ns)));
}

std::string flow_of(const Call& call, const FlowSchema& schema) {
  using enum FlowSchema::Distinguisher;
  if (schema.distinguisher == kNone) return schema.name;
  return schema.name + "/" + (schema.distinguisher == kByUser ? call.payer : call.info.ns);
}

void refuse_seats(const CallPtr& call) {
  const FlowSchema& schema = call->ticket->route->schema;
  respond_status(
      call, api::too_many_requests("Too many requests, please try again later. The priority level \"" +
                                       schema.level + "\" of the FlowSchema \"" + schema.name + "\" is full.",
                                   1));
}

}  // namespace

// Kubernetes counts one seat for 100 listed objects. Here, lists send stored bytes, and cost much less.
std::int64_t seats_for_collection(const RequestInfo& info, const http::Request& request,
                                  std::int64_t objects) {
  constexpr std::int64_t kObjectsOfSeat = 1'000, kMostSeats = 10;
  if (objects < kObjectsOfSeat || !selected_name(info, request).empty()) return 1;
  const std::int64_t limit = parse_int64(request.query_value("limit")).value_or(0);
  if (limit > 0 && !request.has_query("labelSelector") && !request.has_query("fieldSelector"))
    objects = std::min(objects, limit);
  return std::min(1 + objects / kObjectsOfSeat, kMostSeats);
}

void when_seated(const CallPtr& call, Call::Handler go_on) {
  if (call->from_inside || is_long_running(call->info)) return go_on(call);
  static const UserInfo anonymous{"system:anonymous", {"system:unauthenticated"}};
  const bool has_resource = !call->info.resource.empty();
  const std::string verb = has_resource ? "" : to_lower(call->request().method);
  auto route = call->core.flow_control->find_route(
      call->user.name.empty() ? anonymous : call->user,
      has_resource ? access_to(call->info, "") : Access{.verb = verb, .path = call->request().path});
  if (route == nullptr) return go_on(call);
  FlowTicket& ticket = *(call->ticket = std::make_shared<FlowTicket>());
  ticket.route = std::move(route);
  // Administrators are exempt, so that they can always fix a broken configuration.
  if (ticket.route->is_exempt || is_administrator(call->user)) return go_on(call);

  const FlowSchema& schema = ticket.route->schema;
  ticket.control = call->core.flow_control;
  ticket.request.seats = seats_of(*call);
  ticket.request.has_own_seat = schema.distinguisher == FlowSchema::Distinguisher::kByUser;
  ticket.request.on_start = [weak = std::weak_ptr(call), go_on] {
    const CallPtr alive = weak.lock();
    if (alive == nullptr) return;
    alive->exchange->post(0, [alive, go_on] {
      if (!alive->exchange->closed()) go_on(alive);
    });
  };
  ticket.has_entered = true;
  const Seats::Outcome outcome = ticket.control->enter(ticket.request, schema.level, flow_of(*call, schema));
  if (outcome == Seats::Outcome::kRuns) return go_on(call);
  if (outcome == Seats::Outcome::kRefused) return refuse_seats(call);
  // Only the delayed tasks own a waiting Call. So it leaves the queue when the connection notices that its
  // client is gone.
  call->exchange->on_closed([] {});
  const std::int64_t left_ms = time_left_ms(*call).value_or(60'000);
  call->exchange->post(std::max<std::int64_t>(1, left_ms / 4), [call] {
    if (call->ticket->control->leave_if_waiting(call->ticket->request)) return refuse_seats(call);
    // Keeps the Call alive a little longer, because another thread may be about to call on_start.
    call->exchange->post(5'000, [call] {});
  });
}

void leave_seats(const Call& call) {
  if (call.ticket != nullptr) call.ticket->leave();
}

void add_priority_headers(const Call& call, http::Headers& headers) {
  if (call.ticket == nullptr) return;
  headers.emplace_back("X-Kubernetes-Pf-Flowschema-Uid", call.ticket->route->schema.uid);
  headers.emplace_back("X-Kubernetes-Pf-Prioritylevel-Uid", call.ticket->route->level_uid);
}

}  // namespace coxswain::registry
