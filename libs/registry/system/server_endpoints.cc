#include "libs/registry/system/server_endpoints.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <optional>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kRetryMs = 1'000;
constexpr std::int64_t kPauseMs = 10;
// The pause grows with the duration of the last reconciliation, because users can make the objects large.
constexpr std::int64_t kPauseTimes = 5, kMostPauseMs = 500;
constexpr int kAttempts = 5;               // other clients may change the objects at the same time
constexpr std::size_t kMaxServers = 1000;  // the most endpoints that an EndpointSlice can hold

}  // namespace

Error error_of(const std::string& what, const Registry::Answer& answer) {
  const bool later = answer.code == 503 || answer.code == 504 || answer.code == 429;
  const Result<json::Value> status = json::parse(answer.body);
  const std::string told = status.ok() ? status->get_string("message") : std::string();
  return make_error(later ? ErrorCode::kUnavailable : ErrorCode::kInternal,
                    what + ": " + (told.empty() ? std::string(trim(answer.body)) : told));
}

ServerEndpoints::ServerEndpoints(store::Store& store, Clock& clock, OwnCall call, Settings settings)
    : store_(store),
      clock_(clock),
      call_(std::move(call)),
      settings_(std::move(settings)),
      wake_(std::make_shared<Wake>()) {}

ServerEndpoints::~ServerEndpoints() { stop(); }

Result<void> ServerEndpoints::register_self(std::stop_token stop) {
  watch_all();  // before look(): clients may change the objects while the thread starts
  COX_RETURN_IF_ERROR(renew(stop));
  COX_RETURN_IF_ERROR(look(stop, false));
  registered_ = true;
  return {};
}

void ServerEndpoints::start() {
  if (thread_.joinable()) return;
  thread_ = std::jthread([this](std::stop_token stop) { run(stop); });
}

void ServerEndpoints::stop() {
  if (!thread_.joinable()) return;
  thread_.request_stop();
  thread_.join();
  if (settings_.shared) remove_self();
}

void ServerEndpoints::watch_all() {
  if (watched_.empty()) {
    for (const std::string_view key : kServerObjectKeys) watched_.push_back({key});
    if (settings_.shared) watched_.push_back({kServerLeasePrefix});
  }
  for (auto& [prefix, watcher] : watched_) {
    if (watcher == nullptr) {
      if (auto opened = store_.watch(prefix, 0); opened.ok()) watcher = std::move(*opened);
    }
    if (watcher != nullptr && !watcher->poll(256).ok()) watcher.reset();
    if (watcher == nullptr) continue;
    watcher->arm([weak = std::weak_ptr<Wake>(wake_)] {
      if (const std::shared_ptr<Wake> alive = weak.lock()) alive->wake();
    });
  }
}

void ServerEndpoints::run(std::stop_token stop) {
  LogThrottle throttle(kServerLeaseRenewMs, clock_);
  if (!settings_.shared && registered_) wake_->wait_ms(settings_.look_every_ms, stop);
  while (!stop.stop_requested()) {
    const std::int64_t began_ms = clock_.now_ms();
    watch_all();  // before look(), so that later changes wake this thread again
    Result<void> done;
    if (clock_.now_ms() >= next_renewal_ms_) done = renew(stop);
    if (done.ok()) {
      done = look(stop, false);
      // This runs even if the store has refused the endpoints.
      const Result<void> made = settings_.make_objects(stop);
      if (done.ok()) done = made;
    }
    if (stop.stop_requested()) return;
    const std::int64_t pause_ms =
        std::clamp(kPauseTimes * (clock_.now_ms() - began_ms), kPauseMs, kMostPauseMs);
    std::int64_t wait_ms = next_renewal_ms_ - clock_.now_ms();
    if (next_expiry_ms_ != 0) wait_ms = std::min(wait_ms, next_expiry_ms_ - clock_.now_ms());
    if (!done.ok()) {
      if (throttle.due()) {
        log_warning("cannot reconcile the Service kubernetes, its endpoints and the system namespaces",
                    {{"error", done.error().message}});
      }
      wait_ms = kRetryMs;
    }
    wake_->wait_ms(std::max<std::int64_t>(wait_ms, 10), stop);
    sleep_for_ms(pause_ms, stop);  // a rate limit, because users can change the objects constantly
  }
}

Result<void> ServerEndpoints::renew(std::stop_token stop) {
  if (!settings_.shared) {
    next_renewal_ms_ = clock_.now_ms() + settings_.look_every_ms;
    return {};
  }
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, server_lease_key(settings_.self),
                     json::write(json::Value::object({{"renewals", static_cast<long>(++renewals_)}})),
                     store::kNoSplice});
  const std::int64_t asked_ms = clock_.now_ms();
  const Result<store::TxnResult> written = commit(std::move(txn), stop);
  if (!written.ok()) {
    const bool full = written.error().code == ErrorCode::kResourceExhausted;
    return make_error(full ? ErrorCode::kResourceExhausted : ErrorCode::kUnavailable,
                      "cannot renew the server's lease: " + written.error().message);
  }
  next_renewal_ms_ = asked_ms + settings_.look_every_ms;
  return {};
}

Result<void> ServerEndpoints::look(std::stop_token stop, bool leaving) {
  for (int i = 0; i < kAttempts; ++i) {
    COX_ASSIGN_OR_RETURN(const std::vector<ServerLease> leases, read_leases());
    ServerLeases::Outcome outcome = leases_.look(settings_.self, leases, clock_.now_ms());
    next_expiry_ms_ = outcome.next_expiry_ms;
    if (leaving) std::erase(outcome.live, settings_.self);
    COX_ASSIGN_OR_RETURN(const bool done, settle(outcome.live, stop));
    if (!done) continue;
    remove_expired(outcome.expired, stop);
    return {};
  }
  return make_error(ErrorCode::kUnavailable,
                    "the endpoints of the Service kubernetes were changed by other clients at the same time");
}

Result<std::vector<ServerLease>> ServerEndpoints::read_leases() const {
  if (!settings_.shared) return std::vector<ServerLease>();
  store::RangeRequest range;
  range.prefix = kServerLeasePrefix;
  range.limit = kMaxServers;
  COX_ASSIGN_OR_RETURN(const store::RangeResult found, store_.range(range));
  std::vector<ServerLease> out;
  for (const store::EntryPtr& entry : found.entries) {
    if (std::optional<ServerAddress> server = parse_server_lease_key(entry->key)) {
      out.push_back({std::move(*server), entry->mod_revision});
    }
  }
  return out;
}

Result<bool> ServerEndpoints::settle(const std::vector<ServerAddress>& live, std::stop_token stop) {
  const auto read = [&](const std::string& target) -> Result<json::Value> {
    const Registry::Answer answer = call_("GET", target, "", stop);
    if (answer.code == 404) return json::Value();
    if (answer.code != 200) return error_of("cannot read " + target, answer);
    return json::parse(answer.body);
  };
  COX_ASSIGN_OR_RETURN(const json::Value endpoints, read("/api/v1/namespaces/default/endpoints/kubernetes"));
  COX_ASSIGN_OR_RETURN(const json::Value slices,
                       read("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector="
                            "kubernetes.io%2Fservice-name%3Dkubernetes"));
  const json::Value* items = slices.find("items");
  const std::vector<ObjectChange> plan = plan_server_endpoints(
      live, endpoints, items == nullptr ? std::vector<json::Value>() : items->as_array());
  for (const ObjectChange& change : plan) {
    const bool creates = change.type == ObjectChange::Type::kCreate;
    const std::string target = creates ? change.collection : change.collection + "/" + change.name;
    const bool removes = change.type == ObjectChange::Type::kDelete;
    const Registry::Answer answer =
        call_(creates ? "POST" : (removes ? "DELETE" : "PUT"), target, json::write(change.body), stop);
    if (answer.code == 409 || answer.code == 404) return false;
    if (answer.code >= 300) return error_of("cannot write " + target, answer);
  }
  return true;
}

void ServerEndpoints::remove_expired(const std::vector<ServerLease>& expired, std::stop_token stop) {
  for (const ServerLease& lease : expired) {
    log_info("an api-server is gone",
             {{"server", lease.server.ip + ":" + std::to_string(lease.server.port)}});
    store::Txn txn;
    txn.compares.push_back({server_lease_key(lease.server), lease.renewed});
    txn.ops.push_back({store::Op::Type::kDelete, server_lease_key(lease.server), {}});
    static_cast<void>(commit(std::move(txn), stop));  // on failure, the next look() retries
  }
}

Result<store::TxnResult> ServerEndpoints::commit(store::Txn txn, std::stop_token stop) {
  struct Pending {
    std::mutex mutex;
    std::condition_variable_any arrived;
    std::optional<Result<store::TxnResult>> result;  // guarded by mutex
  };
  auto pending = std::make_shared<Pending>();
  store_.txn(std::move(txn), [pending](Result<store::TxnResult> result) {
    const std::lock_guard lock(pending->mutex);
    pending->result = std::move(result);
    pending->arrived.notify_all();
  });
  std::unique_lock lock(pending->mutex);
  if (!pending->arrived.wait(lock, stop, [&] { return pending->result.has_value(); })) {
    return make_error(ErrorCode::kCancelled, "stopped while waiting for the store");
  }
  return std::move(*pending->result);
}

void ServerEndpoints::remove_self() {
  std::stop_source late;
  std::jthread timer([this, &late](std::stop_token done) {
    Wake wake;
    wake.wait_ms(settings_.removal_timeout_ms, done);
    late.request_stop();
  });
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kDelete, server_lease_key(settings_.self), {}});
  const Result<store::TxnResult> removed = commit(std::move(txn), late.get_token());
  Result<void> done;
  if (removed.ok()) done = look(late.get_token(), true);
  if (!removed.ok() || !done.ok()) {
    log_warning("cannot take this server out of the endpoints; the others will notice in 15 s",
                {{"error", removed.ok() ? done.error().message : removed.error().message}});
  }
}

}  // namespace coxswain::registry
