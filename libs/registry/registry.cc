#include "libs/registry/registry.h"

#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/http/protocol_token.h"
#include "libs/registry/aggregation/api_service_watch.h"
#include "libs/registry/aggregation/authentication_map.h"
#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/authorization/role_watch.h"
#include "libs/registry/custom/definition_watch.h"
#include "libs/registry/flow/flow_control.h"
#include "libs/registry/read/watch_router.h"
#include "libs/registry/request/body.h"
#include "libs/registry/request/chain.h"
#include "libs/registry/request/exit.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/local_exchange.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/system/address_repair.h"
#include "libs/registry/system/bootstrap.h"
#include "libs/registry/system/event_expiry.h"
#include "libs/registry/system/server_endpoints.h"
#include "libs/registry/system/service_addresses.h"

namespace coxswain::registry {
namespace {

// The timeout of internal requests, and how often they check for shutdown.
constexpr std::int64_t kCallTimeoutMs = 30'000;
constexpr std::int64_t kCallLookMs = 100;

// The retry interval while the store is not serving yet.
constexpr std::int64_t kRetryMs = 250;
constexpr std::int64_t kLogPauseMs = 5'000;
// The repair of IPAddresses must not delay the api-server's startup, or keep the server busy.
constexpr int kRepairsAtStart = 10, kRepairsAtATime = 1'000;
constexpr std::int64_t kRepairPauseMs = 10'000;
constexpr std::int64_t kFlowPauseMs = 20, kFlowIdleMs = 600'000;

Registry::Answer await_answer(const std::shared_ptr<LocalExchange>& exchange, const std::stop_token& stop) {
  if (exchange == nullptr) return {500, "the request failed"};
  for (std::int64_t waited_ms = 0; waited_ms < kCallTimeoutMs; waited_ms += kCallLookMs) {
    if (exchange->wait_done(kCallLookMs)) return {exchange->status(), exchange->body()};
    if (stop.stop_requested()) break;
  }
  exchange->close();  // a late answer is not read any more
  return stop.stop_requested() ? Registry::Answer{503, "stopped"}
                               : Registry::Answer{504, "no answer in time"};
}

}  // namespace

Registry::Registry(store::Store& store, Options options)
    : core_(std::make_unique<Core>(store, std::move(options))),
      event_expiry_(std::make_unique<EventExpiry>(core_->store, core_->clock, core_->options.event_ttl_ms)),
      role_watch_(std::make_unique<RoleWatch>(core_->store, core_->roles)) {
  const OwnCall ask = [this](const std::string& method, const std::string& target, const std::string& body,
                             std::stop_token stop) { return call(method, target, body, std::move(stop)); };
  definition_watch_ = std::make_unique<DefinitionWatch>(core_->store, core_->catalogue, core_->clock, ask,
                                                        [this] { api_service_watch_->catalogue_changed(); });
  api_service_watch_ = std::make_unique<ApiServiceWatch>(*core_, ask);
  address_repair_ = std::make_unique<PrefixFollower>(
      core_->store, kIpAddressPrefix,
      [this, ask](const std::stop_token& stop) -> Result<PrefixFollower::Next> {
        COX_RETURN_IF_ERROR(repair_ip_addresses(core_->store, ask, kRepairsAtATime, stop));
        return PrefixFollower::Next{.earliest_ms = kRepairPauseMs};
      });
  flow_watch_ = std::make_unique<PrefixFollower>(
      core_->store, kFlowControlPrefix,
      [this, ask](const std::stop_token& stop) -> Result<PrefixFollower::Next> {
        COX_ASSIGN_OR_RETURN(const bool is_done,
                             core_->flow_control->read(core_->store, core_->options.seats, ask, stop));
        return PrefixFollower::Next{kFlowPauseMs, is_done ? kFlowIdleMs : kRepairPauseMs};
      });
  ServerEndpoints::Settings settings;
  settings.self = {core_->options.advertise_address, core_->options.advertise_port};
  settings.shared = core_->options.several_servers;
  const auto unwritten = std::make_shared<UnwrittenObjects>();
  settings.make_objects = make_objects_ = [this, ask, unwritten](std::stop_token stop) -> Result<void> {
    const KnownObjects known =
        core_->bootstrapped || has_filled_cluster_ ? KnownObjects::kAsTheyAre : KnownObjects::kUpdated;
    const Result<void> made = make_system_objects(core_->options, core_->store, ask, known, *unwritten, stop);
    if (made.ok()) core_->has_system_objects = true;
    if (made.ok()) keep_authentication_map(core_->extensions->front_proxy, ask, stop);
    if (!made.ok() || core_->bootstrapped) return made;
    COX_RETURN_IF_ERROR(core_->flow_control->read(core_->store, core_->options.seats, ask, stop));
    return repair_ip_addresses(core_->store, ask, kRepairsAtStart, stop);
  };
  endpoints_ = std::make_unique<ServerEndpoints>(core_->store, core_->clock, ask, std::move(settings));
}

Registry::~Registry() {
  begin_shutdown();
  end_shutdown();
}

void Registry::begin_shutdown() {
  core_->stopping = true;
  api_service_watch_->stop();
  address_repair_->stop();
  flow_watch_->stop();
  role_watch_->stop();
  definition_watch_->stop();
  endpoints_->stop();
}

void Registry::cancel_webhook_calls() { core_->webhooks.stop(); }

void Registry::end_shutdown() {
  core_->turns.stop();
  core_->flow_control->stop();
  core_->webhooks.stop();
  core_->workers.stop();
  core_->watch_router->stop();
  core_->log_threads.stop();
  core_->store_threads.stop();
  core_->account_tokens.stop();
}

http::GateDecision Registry::gate(http::Request& head) {
  http::move_protocol_token(head);
  auto call = std::make_shared<Call>(*core_);
  if (const api::ApiResult<void> passed = pass_head(*call, head); !passed.ok())
    return {response_of(*call, passed.error())};
  http::GateDecision verdict;
  verdict.max_body_bytes = max_body_bytes(*call);
  head.decided = std::move(call);
  return verdict;
}

void Registry::handle(std::shared_ptr<http::Exchange> exchange) { serve(std::move(exchange), false); }

void Registry::note_transport_error(int status) { registry::note_transport_error(*core_, status); }

void Registry::serve(std::shared_ptr<http::Exchange> exchange, bool from_inside) {
  // Takes the Call out of the request to avoid a cycle: the Call will own the exchange, which owns the
  // request.
  auto call = std::static_pointer_cast<Call>(std::exchange(exchange->mutable_request().decided, nullptr));
  api::ApiResult<void> passed;
  if (call == nullptr) {
    call = std::make_shared<Call>(*core_);
    call->from_inside = from_inside;
    passed = pass_head(*call, exchange->request());
  }
  call->exchange = std::move(exchange);
  if (!passed.ok()) return respond_status(call, passed.error());
  pass_body(call);
}

std::shared_ptr<LocalExchange> Registry::begin_call(const std::string& method, const std::string& target,
                                                    const std::string& body) {
  http::Request request = make_request(
      method, target, body, method == "PATCH" ? "application/merge-patch+json" : "application/json");
  request.peer.common_name = kApiServerUser;
  request.peer.organizations = {"system:masters"};
  auto exchange = std::make_shared<LocalExchange>(std::move(request));
  if (!contain("inner request", [&] { serve(exchange, true); })) return nullptr;
  return exchange;
}

Registry::Answer Registry::call(const std::string& method, const std::string& target, const std::string& body,
                                std::stop_token stop) {
  return await_answer(begin_call(method, target, body), stop);
}

// A new cluster needs about two hundred objects. Sent together, they share a few syncs of the disk, unless
// each request must first wait for other members of the store. Errors can be ignored, because bootstrap()
// then checks each object.
void Registry::fill_new_cluster(const std::stop_token& stop) {
  if (call("GET", "/api/v1/namespaces/default", {}, stop).code != 404) return;
  const std::vector<Creation> objects = objects_of_new_cluster();
  bool is_available = true;
  std::size_t created = 0;
  for (const bool is_namespaced : {false, true}) {
    std::vector<std::shared_ptr<LocalExchange>> open;
    for (const Creation& one : objects) {
      if (is_available && one.is_namespaced == is_namespaced)
        open.push_back(begin_call("POST", one.collection, json::write(one.object)));
    }
    for (const auto& exchange : open) {
      if (is_available) {
        const int code = await_answer(exchange, stop).code;
        is_available = code < 500;
        created += code == 201 ? 1 : 0;
      } else if (exchange != nullptr) {
        exchange->close();
      }
    }
  }
  has_filled_cluster_ = created == objects.size();
}

Result<void> Registry::bootstrap(std::stop_token stop) {
  COX_CHECK(!core_->bootstrapped);  // after bootstrap, only the background threads may use this state
  COX_RETURN_IF_ERROR(service_range(core_->options.settings));
  LogThrottle throttle(kLogPauseMs, core_->clock);
  while (true) {
    std::string why;
    if (const store::Stats stats = core_->store.stats(); stats.serving) {
      Result<void> made = definition_watch_->read();
      if (made.ok()) fill_new_cluster(stop);
      if (made.ok()) made = make_objects_(stop);
      if (made.ok()) made = endpoints_->register_self(stop);
      if (made.ok()) made = role_watch_->read();
      if (made.ok()) made = api_service_watch_->read();
      if (made.ok()) api_service_watch_->keep_local(stop);
      if (made.ok()) break;
      why = made.error().message;
      if (made.error().code != ErrorCode::kUnavailable) {
        // Start serving anyway: the store may be full, and clients need this server to free space.
        // `endpoints_` tries again to create the system objects.
        log_warning("cannot create all system objects yet", {{"error", why}});
        break;
      }
    } else {
      why = stats.not_serving_reason;
    }
    if (stop.stop_requested())
      return make_error(ErrorCode::kCancelled, "the api-server was stopped while it was starting");
    if (throttle.due()) log_info("waiting for the store", {{"reason", why}});
    sleep_for_ms(kRetryMs, stop);
  }
  // The server must start without this key, because the operator needs it to repair the encryption keys.
  if (const Result<void> loaded = core_->account_tokens.load(); !loaded.ok())
    log_info("tokens cannot be issued yet", {{"reason", loaded.error().message}});
  core_->bootstrapped = true;
  api_service_watch_->start();
  address_repair_->start();
  flow_watch_->start();
  role_watch_->start();
  definition_watch_->start();
  endpoints_->start();
  return {};
}

void Registry::set_front_proxy(FrontProxy front_proxy) {
  core_->extensions->front_proxy = std::move(front_proxy);
}

CurrentCatalogue& Registry::catalogue() { return core_->catalogue; }

int Registry::expire_events() {
  const int removed = event_expiry_->run();
  core_->event_shares.reset();
  return removed;
}

}  // namespace coxswain::registry
