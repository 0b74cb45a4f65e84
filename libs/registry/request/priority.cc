#include "libs/registry/request/priority.h"

#include <algorithm>
#include <thread>

#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/http/chunks.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/flow/flow_control.h"
#include "libs/registry/flow/write_pacer.h"
#include "libs/registry/insight/serve.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/payer.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {

// The Call and the last chunk of its answer own this.
struct OpenList : FlowControl::List {
  ~OpenList() {
    contain("end of a list", [this] { control->leave(*this); });
  }
  std::shared_ptr<FlowControl> control;
};

struct FlowTicket {
  ~FlowTicket() {
    leave();
    if (list != nullptr) control->settle(*list, cost_us);
  }
  void leave() {
    if (has_entered.exchange(false)) contain("end of a request", [this] { control->leave(request); });
  }

  std::shared_ptr<const FlowControl::Route> route;
  std::shared_ptr<FlowControl> control;
  FlowControl::Request request;
  std::atomic<bool> has_entered{false};
  std::shared_ptr<OpenList>
      list;  // null unless the request is a list, or a watch that begins with a large one
  std::atomic<std::int64_t> cost_us{0};  // the cost of that list
};

namespace {

constexpr std::int64_t kLargeList = 100;      // objects
constexpr std::size_t kSentBytesPerUs = 500;  // the usual cost of TLS and the kernel
constexpr std::int64_t kRequestUs = 50;       // the usual cost of a request, beside its objects
constexpr std::int64_t kStepUs = 25;          // the same for one write of a stream

bool sends_initial_events(const Call& call) {
  if (call.info.verb != "watch" || !call.info.name.empty()) return false;
  const http::Request& request = call.request();
  if (request.has_query("sendInitialEvents")) return query_bool(request, "sendInitialEvents");
  return parse_int64(request.query_value("resourceVersion")).value_or(0) == 0;
}

std::int64_t objects_of(const Call& call) {
  if (call.handler == handle_insight) return call.core.store.count("/registry/");
  if (call.resource == nullptr) return 1;
  if (sends_initial_events(call)) {
    // A watch ignores `limit`.
    const bool is_one = !selected_name(call.info, call.request()).empty() &&
                        (!call.resource->namespaced || !call.info.ns.empty());
    return is_one ? 1 : call.core.store.count(key_prefix(*call.resource, call.info.ns));
  }
  if (call.info.verb != "list" && call.info.verb != "deletecollection") return 1;
  const std::int64_t objects = call.core.store.count(key_prefix(*call.resource, call.info.ns));
  // Across namespaces, even a selector for one name reads all objects.
  if (call.resource->namespaced && call.info.ns.empty() && call.request().has_query("fieldSelector"))
    return objects;
  return objects_to_read(call.info, call.request(), objects);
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

std::int64_t longest_wait_ms(const Call& call) {
  return std::max<std::int64_t>(1, time_left_ms(call).value_or(60'000) / 4);
}

void take_seats(const CallPtr& call, Call::Handler go_on) {
  FlowTicket& ticket = *call->ticket;
  const FlowSchema& schema = ticket.route->schema;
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
  call->exchange->post(longest_wait_ms(*call), [call] {
    if (call->ticket->control->leave_if_waiting(call->ticket->request)) return refuse_seats(call);
    // Keeps the Call alive a little longer, because another thread may be about to call on_start.
    call->exchange->post(5'000, [call] {});
  });
}

void refuse_list(const CallPtr& call) {
  respond_status(call,
                 api::too_many_requests(
                     "Too many requests, please try again later. You have too many unfinished lists.", 1));
}

void start_list_when_due(const CallPtr& call, Call::Handler go_on) {
  constexpr std::int64_t kLookAgainMs = 50;  // the flood may end meanwhile
  if (call->exchange->closed()) return;
  const std::optional<std::int64_t> wait_us = call->ticket->control->try_start(*call->ticket->list);
  if (!wait_us) return;
  if (*wait_us == 0) return take_seats(call, go_on);
  call->exchange->post(std::min(1 + *wait_us / 1000, kLookAgainMs),
                       [call, go_on] { start_list_when_due(call, go_on); });
}

// A list waits here before it takes seats, so the user's other requests do not wait behind it. Small lists
// have their own queue for the same reason.
void pace_list(const CallPtr& call, bool is_large, Call::Handler go_on) {
  FlowTicket& ticket = *call->ticket;
  ticket.cost_us = kRequestUs;
  ticket.list = std::make_shared<OpenList>();
  ticket.list->control = ticket.control;
  ticket.list->on_first = [weak = std::weak_ptr(call), go_on] {
    if (const CallPtr alive = weak.lock())
      alive->exchange->post(0, [alive, go_on] { start_list_when_due(alive, go_on); });
  };
  const Seats::Outcome outcome = ticket.control->enter(
      *ticket.list, is_large ? call->payer : '\n' + call->payer, call->request().has_backlog);
  if (outcome == Seats::Outcome::kRuns) return take_seats(call, go_on);
  if (outcome == Seats::Outcome::kRefused) return refuse_list(call);
  call->exchange->on_closed([] {});  // see take_seats()
  call->exchange->post(longest_wait_ms(*call), [call] {
    if (call->ticket->control->leave_if_waiting(*call->ticket->list)) refuse_list(call);
  });
}

}  // namespace

// Kubernetes counts one seat for 100 listed objects. Here, lists send stored bytes, and cost much less.
std::int64_t seats_for(std::int64_t objects) {
  constexpr std::int64_t kObjectsOfSeat = 1'000, kMostSeats = 10;
  return std::min(1 + objects / kObjectsOfSeat, kMostSeats);
}

std::int64_t objects_to_read(const RequestInfo& info, const http::Request& request, std::int64_t objects) {
  if (objects < kLargeList) return objects;  // a closer look would change nothing
  if (!selected_name(info, request).empty()) return 1;
  const std::int64_t limit = parse_int64(request.query_value("limit")).value_or(0);
  if (limit > 0 && !request.has_query("labelSelector") && !request.has_query("fieldSelector"))
    return std::min(objects, limit);
  return objects;
}

void when_seated(const CallPtr& call, Call::Handler go_on) {
  if (call->from_inside || is_long_running(call->info)) return go_on(call);
  const bool has_resource = !call->info.resource.empty();
  const std::string verb = has_resource ? "" : to_lower(call->request().method);
  auto route = call->core.flow_control->find_route(
      call->user.name.empty() ? anonymous_user() : call->user,
      has_resource ? access_to(call->info, "") : Access{.verb = verb, .path = call->request().path});
  if (route == nullptr) return go_on(call);
  FlowTicket& ticket = *(call->ticket = std::make_shared<FlowTicket>());
  ticket.route = std::move(route);
  // Administrators are exempt, so that they can always fix a broken configuration.
  if (ticket.route->is_exempt || is_administrator(call->user)) return go_on(call);

  ticket.control = call->core.flow_control;
  const std::int64_t objects = objects_of(*call);
  const bool is_watch = call->info.verb == "watch", is_large = objects >= kLargeList;
  ticket.request.seats = is_watch ? 1 : seats_for(objects);
  const bool scans = is_watch || call->info.verb == "deletecollection" || call->handler == handle_insight;
  if ((call->info.verb == "list" || (is_large && scans)) &&
      payer_of_request(call->request()).rank != http::Rank::kControlPlane)
    return pace_list(call, is_large, go_on);
  take_seats(call, go_on);
}

void charge_list(const Call& call, std::int64_t processor_us) {
  if (call.ticket != nullptr && call.ticket->list != nullptr) call.ticket->cost_us += processor_us;
}

void charge_sent_bytes(const Call& call, std::size_t bytes) {
  charge_list(call, static_cast<std::int64_t>(bytes / kSentBytesPerUs));
}

void keep_list_open_until_sent(const Call& call, http::Response& response) {
  if (call.ticket == nullptr || call.ticket->list == nullptr || response.body.empty()) return;
  charge_sent_bytes(call, http::size_of(response.body));
  response.is_of_flood = is_list_of_flood(call);
  // A connection drops empty chunks at once.
  while (response.body.size() > 1 && response.body.back().bytes.empty()) response.body.pop_back();
  auto owners = std::pair(std::move(response.body.back().owner), call.ticket->list);
  response.body.back().owner = std::make_shared<decltype(owners)>(std::move(owners));
}

std::int64_t charge_initial_events(const Call& call, std::int64_t processor_us, std::size_t bytes) {
  if (call.ticket == nullptr || call.ticket->list == nullptr) return 0;
  const std::int64_t cost_us = kStepUs + processor_us + static_cast<std::int64_t>(bytes / kSentBytesPerUs);
  const std::int64_t pause_us = call.ticket->control->pause_us(*call.ticket->list, cost_us);
  if (pause_us == 0) charge_list(call, cost_us);
  return (pause_us + 999) / 1000;
}

void end_initial_events(const Call& call) {
  if (call.ticket == nullptr || call.ticket->list == nullptr) return;
  call.ticket->control->settle(*call.ticket->list, call.ticket->cost_us);
  call.ticket->control->leave(*call.ticket->list);
}

bool is_list_of_flood(const Call& call) {
  return call.ticket != nullptr && call.ticket->list != nullptr &&
         call.ticket->control->is_of_flood(*call.ticket->list);
}

// Without the yield, the thread that serves another user would wait for the end of this thread's time slice.
void give_way_if_one_of_many(const Call& call) {
  if (call.on_worker && call.ticket != nullptr && call.ticket->list != nullptr &&
      call.ticket->control->is_one_of_many(*call.ticket->list))
    std::this_thread::yield();
}

api::ApiResult<WritePause> charge_stored_bytes(const Call& call, std::size_t bytes) {
  // Operators install many large definitions at once, and only trusted users may do that.
  if (call.ticket == nullptr || call.ticket->control == nullptr ||
      call.info.group == "apiextensions.k8s.io" ||
      payer_of_request(call.request()).rank == http::Rank::kControlPlane)
    return WritePause();
  // Kubelets and operators write for many tenants, and one tenant's objects must not delay those of another.
  const std::string account = call.payer + "/" + call.info.ns;
  UserPlaces::Place place = call.core.paced_write_places.take(account);
  const std::optional<std::int64_t> wait_ms = call.core.write_pacer->charge(
      account, bytes, place == nullptr ? 0 : longest_wait_ms(call), call.core.clock.now_ms());
  if (!wait_ms)
    return api::too_many_requests(
        "Too many requests, please try again later. You are changing objects too often for their size.", 1);
  if (*wait_ms == 0) return WritePause();
  leave_seats(call);                // otherwise a user could hold all seats with writes that only wait
  call.exchange->on_closed([] {});  // see take_seats()
  return WritePause{*wait_ms, std::move(place)};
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
