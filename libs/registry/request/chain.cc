#include "libs/registry/request/chain.h"

#include <new>

#include "libs/common/log/contain.h"
#include "libs/registry/request/admit_request.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/body.h"
#include "libs/registry/request/definition.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/foreign_page.h"
#include "libs/registry/request/freshness.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/options.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/route.h"
#include "libs/registry/request/web_socket.h"

namespace coxswain::registry {
namespace {

api::ApiResult<void> read_info(Call& call, const http::Request& head) {
  call.info = parse_request_info(*call.catalogue, head);
  return {};
}

using Step = api::ApiResult<void> (*)(Call& call, const http::Request& head);
constexpr Step kHeadSteps[] = {identify,  refuse_foreign_page, read_info,   check_room,
                               authorize, find_route,          read_options};

void run_handler(const CallPtr& call) {
  if (const api::ApiResult<void> unpacked = unpack_body(*call); !unpacked.ok())
    return respond_status(call, unpacked.error());
  try {
    admit_request(call, call->handler);
  } catch (const std::bad_alloc&) {
    log_contained("request");
    respond_status(call, api::service_unavailable("the server is out of memory; try again later", 1));
  }
}

void wait_for_turn(const CallPtr& call) {
  if (const api::ApiResult<void> opened = open_web_socket(*call); !opened.ok())
    return respond_status(call, opened.error());
  take_turn(call, run_handler);
}

void wait_for_definition(const CallPtr& call) { with_current_definition(call, wait_for_turn); }

}  // namespace

api::ApiResult<void> pass_head(Call& call, const http::Request& head) {
  call.started_ms = call.core.clock.now_ms();
  call.now_unix_ms = call.core.clock.unix_ms();
  call.output.pretty = wants_pretty(head);
  for (const Step step : kHeadSteps) COX_RETURN_IF_ERROR(step(call, head));
  return {};
}

void pass_body(const CallPtr& call) {
  if (!call->info.is_resource) return call->handler(call);
  when_fresh(call, [](const CallPtr& fresh) { when_related(fresh, wait_for_definition); });
}

}  // namespace coxswain::registry
