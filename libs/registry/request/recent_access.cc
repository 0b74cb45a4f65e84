#include "libs/registry/request/recent_access.h"

#include <memory>
#include <string>

#include "libs/registry/audit/record.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"

namespace coxswain::registry {
namespace {

// Run this only on a worker, because it may search the pods of the node.
api::ApiResult<void> require_relation(const Call& probe) {
  const std::string name = selected_name(probe.info, probe.request());
  const Access access = access_to(probe.info, name);
  if (may(probe, probe.user, access)) return {};
  return api::forbidden({probe.info.group, probe.info.resource}, name,
                        describe_refusal(probe.user.name, access));
}

}  // namespace

bool can_lose_access(const Call& call) {
  if (call.from_inside) return false;
  const bool uses_token = call.core.options.authenticate && call.request().peer.common_name.empty();
  return uses_token || call.impersonator != nullptr || !is_administrator(call.user);
}

bool has_recent_access(const Call& call) {
  return call.core.clock.now_ms() - call.authorized_ms <= kRecentAccessMs || !can_lose_access(call);
}

void authorize_again(const CallPtr& call, Authorized done) {
  const CallPtr probe = probe_of(*call);
  probe->on_worker = call->on_worker;
  probe->heartbeat_object_bytes = call->heartbeat_object_bytes;
  authorize_probe(probe, [call, probe, done](api::ApiResult<void> passed) {
    // Only constrained impersonation puts a node into its group, so new roles can change the identity.
    if (passed.ok() && call->impersonator != nullptr && probe->user.groups != call->user.groups)
      passed = api::forbidden({}, "", "the permission to impersonate has changed: send the request again");
    call->needs_relation |= probe->needs_relation;
    if (passed.ok() && probe->needs_relation && call->on_worker) passed = require_relation(*probe);
    if (passed.ok())
      call->authorized_ms = probe->started_ms;
    else if (call->audit != nullptr && (passed.error().code == 401 || passed.error().code == 403))
      call->audit->mark_refused("the permission was not confirmed after a wait");
    done(passed);
  });
}

void with_recent_access(const CallPtr& call, std::function<void()> go_on) {
  if (has_recent_access(*call)) return go_on();
  authorize_again(call, [call, go_on = std::move(go_on)](const api::ApiResult<void>& passed) {
    if (passed.ok()) return go_on();
    respond_status(call, passed.error());
  });
}

void continue_on_worker(const CallPtr& call, Lane lane, std::function<void()> task) {
  const auto checked = [call, task = std::move(task)] {
    call->on_worker = true;
    with_recent_access(call, task);
  };
  if (!call->core.workers.submit(lane, call->payer, checked)) respond_status(call, too_many_waiting());
}

CallPtr probe_of(const Call& call) {
  auto probe = std::make_shared<Call>(call.core);
  probe->exchange = call.exchange;
  probe->info = parse_request_info(*call.catalogue, call.request());  // routing changes `call.info`
  probe->started_ms = call.core.clock.now_ms();
  probe->now_unix_ms = call.core.clock.unix_ms();
  if (call.reviews != nullptr) probe->reviews = std::make_shared<WebhookReviews>();
  return probe;
}

void authorize_probe(const CallPtr& probe, const Authorized& done) {
  std::string reason;
  api::ApiResult<void> passed = identify(*probe, probe->request());
  if (passed.ok()) passed = authorize(*probe, probe->request(), reason);
  if (!has_open_review(*probe)) return done(passed);
  send_open_review(
      probe, [probe, done] { authorize_probe(probe, done); },
      [probe, done](const api::Status& refusal) {
        probe->exchange->take_turn(0, [done, refusal] { done(refusal); });
      });
}

}  // namespace coxswain::registry
