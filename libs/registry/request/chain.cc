#include "libs/registry/request/chain.h"

#include <iterator>
#include <new>

#include "libs/common/log/contain.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/request/admit_request.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/body.h"
#include "libs/registry/request/definition.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/foreign_page.h"
#include "libs/registry/request/freshness.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/options.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/route.h"
#include "libs/registry/request/web_socket.h"
#include "libs/registry/request/webhook_reviews.h"
#include "libs/registry/transaction/serve.h"

namespace coxswain::registry {
namespace {

// Sets `decision` if the request is allowed or forbidden, and not if it fails before that.
api::ApiResult<void> pass_head_steps(Call& call, const http::Request& head,
                                     std::optional<AccessDecision>& decision) {
  call.info = parse_request_info(*call.catalogue, head);
  if (api::ApiResult<void> known = identify(call, head); !known.ok()) {
    // The message tells the audit log whom the sender tried to impersonate.
    if (known.error().code == 403) decision = AccessDecision{false, known.error().message};
    return known;
  }
  COX_RETURN_IF_ERROR(refuse_foreign_page(call, head));
  COX_RETURN_IF_ERROR(check_room(call, head));
  if (api::ApiResult<void> allowed = authorize(call, head, decision.emplace().reason); !allowed.ok()) {
    if (allowed.error().code != 403) decision.reset();
    return allowed;
  }
  decision->allowed = true;
  if (call.needs_relation) decision.reset();  // when_related() decides
  COX_RETURN_IF_ERROR(find_route(call, head));
  if (call.staged != nullptr) COX_RETURN_IF_ERROR(check_can_be_staged(call));
  return read_options(call, head);
}

// A step that runs after the body has arrived may be asynchronous. It either calls `go_on`, at once or later,
// or answers the request.
using BodyStep = void (*)(const CallPtr& call, Call::Handler go_on);

template <api::ApiResult<void> (*kStep)(Call&)>
void at_once(const CallPtr& call, Call::Handler go_on) {
  if (const api::ApiResult<void> passed = kStep(*call); !passed.ok())
    return respond_status(call, passed.error());
  go_on(call);
}

void report_lack_of_memory(const CallPtr& call, Call::Handler go_on) {
  try {
    go_on(call);
  } catch (const std::bad_alloc&) {
    log_contained("request");
    respond_status(call, api::service_unavailable("the server is out of memory; try again later", 1));
  }
}

void check_after_wait(const CallPtr& call, Call::Handler go_on) {
  if (has_recent_access(*call)) return go_on(call);  // the usual case allocates nothing
  with_recent_access(call, [call, go_on] { go_on(call); });
}

// Only a request that has waited for a worker pays for another look at the clock.
void check_after_wait_for_worker(const CallPtr& call, Call::Handler go_on) {
  if (!call->on_worker) return go_on(call);
  check_after_wait(call, go_on);
}

// If a step for the headers needs a decision from the authorization webhook, calls the webhook and then
// restarts the chain.
void ask_authorization_webhook(const CallPtr& call, Call::Handler go_on) {
  if (!has_open_review(*call)) return go_on(call);
  send_open_review(call, [call] { pass_again(*call, std::make_shared<Call>(call->core)); });
}

// Requests such as /healthz and discovery go straight to their handler.
void only_for_resources(const CallPtr& call, Call::Handler go_on) {
  if (!call->info.is_resource) return call->handler(call);
  go_on(call);
}

constexpr BodyStep kBodySteps[] = {
    when_seated,                  // priority.h
    ask_authorization_webhook,    // webhook_reviews.h
    check_after_wait,             // above
    only_for_resources,           // above
    when_fresh,                   // freshness.h
    when_related,                 // authorization.h
    with_current_definition,      // definition.h
    at_once<open_web_socket>,     // web_socket.h
    take_turn,                    // fairness.h
    check_after_wait_for_worker,  // above
    at_once<unpack_body>,         // body.h
    report_lack_of_memory,        // above
    admit_request,                // admit_request.h
};

template <std::size_t kFirst>
void pass_body_steps(const CallPtr& call) {
  if constexpr (kFirst < std::size(kBodySteps))
    kBodySteps[kFirst](call, pass_body_steps<kFirst + 1>);
  else
    call->handler(call);
}

}  // namespace

api::ApiResult<void> pass_head(Call& call, const http::Request& head) {
  call.started_ms = call.authorized_ms = call.core.clock.now_ms();
  call.now_unix_ms = call.core.clock.unix_ms();
  call.output.pretty = wants_pretty(head);
  if (call.reviews == nullptr && call.core.options.authorization_webhook != nullptr)
    call.reviews = std::make_shared<WebhookReviews>();
  std::optional<AccessDecision> decision;
  api::ApiResult<void> passed = pass_head_steps(call, head, decision);
  if (has_open_review(call)) return {};  // pass_body() asks the webhook, and repeats these steps
  // Refused requests are recorded, too.
  if (call.audit == nullptr)
    call.audit = AuditRecord::begin(call, head, !passed.ok(), decision);
  else if (!passed.ok() && (passed.error().code == 401 || passed.error().code == 403))
    call.audit->mark_refused(decision ? decision->reason : "");  // it had been allowed before pass_again()
  note_token_age(call, call.impersonator != nullptr ? *call.impersonator : call.user);
  return passed;
}

void pass_body(const CallPtr& call) { pass_body_steps<0>(call); }

void pass_again(const Call& call, const CallPtr& again) {
  leave_seats(call);
  again->from_inside = call.from_inside;
  again->staged = call.staged;
  again->audit = call.audit;
  again->reviews = call.reviews;
  const api::ApiResult<void> passed = pass_head(*again, call.request());
  again->started_ms = call.started_ms;
  again->exchange = call.exchange;
  if (!passed.ok()) return respond_status(again, passed.error());
  pass_body(again);
}

}  // namespace coxswain::registry
