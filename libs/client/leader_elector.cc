#include "libs/client/leader_elector.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <string_view>
#include <thread>
#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/flags/command_line.h"
#include "libs/common/log/log.h"
#include "libs/common/metrics/metrics.h"
#include "libs/http/async_client.h"

namespace coxswain::client {
namespace {

constexpr ResourceInfo kLeases{"coordination.k8s.io", "v1", "Lease", "leases", true};

// A process that re-executes itself keeps its identity, so it need not wait for its own lease to expire.
constexpr const char* kIdentityVariable = "COXSWAIN_ELECTION_IDENTITY";

std::string default_identity() {
  const std::string pid = std::to_string(getpid()) + ":";
  if (const char* kept = std::getenv(kIdentityVariable);
      kept != nullptr && std::string_view(kept).starts_with(pid)) {
    return kept + pid.size();
  }
  char host[256] = "unknown";
  gethostname(host, sizeof(host) - 1);
  const std::string identity = std::string(host) + "_" + make_uuid(system_random());
  // The pid tells a restart by exec (same pid) from a child process (new pid).
  setenv(kIdentityVariable, (pid + identity).c_str(), 1);
  return identity;
}

Result<std::int64_t> positive_duration_ms(const char* flag, const std::string& text) {
  const auto ms = parse_duration_ms(text);
  if (ms && *ms > 0) return *ms;
  return make_error(ErrorCode::kInvalidArgument,
                    std::string(flag) + " must be a duration like 10s, not '" + text + "'");
}

// The calls of one attempt. Each one gets at most `call_ms` of the time that is left, and ends when `stop` is
// requested.
class AttemptTransport final : public http::AsyncClient {
 public:
  AttemptTransport(http::AsyncClient& transport, Clock& clock, std::int64_t until_ms, std::int64_t call_ms,
                   std::stop_token stop)
      : transport_(transport),
        clock_(clock),
        until_ms_(until_ms),
        call_ms_(call_ms),
        stop_(std::move(stop)) {}

  Result<http::ClientResponse> send(const http::ClientRequest& request, std::stop_token) override {
    http::ClientRequest limited = request;
    limited.timeout_ms = std::min(until_ms_ - clock_.now_ms(), call_ms_);
    if (limited.timeout_ms <= 0)
      return make_error(ErrorCode::kDeadlineExceeded, "the renew deadline has passed");
    return transport_.send(limited, stop_);
  }
  Result<http::ClientResponse> stream(const http::ClientRequest& request, OnHeaders on_headers,
                                      OnData on_data, std::stop_token stop) override {
    return transport_.stream(request, std::move(on_headers), std::move(on_data), std::move(stop));
  }
  void begin(http::CallLoop& loop, http::ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    transport_.begin(loop, std::move(request), std::move(on_data), std::move(on_done), std::move(stop));
  }

 private:
  http::AsyncClient& transport_;
  Clock& clock_;
  const std::int64_t until_ms_, call_ms_;
  const std::stop_token stop_;
};

}  // namespace

void add_leader_election_flags(CommandLine& line, LeaderElectionFlags& flags) {
  line.add_flag("--leader-elect,!--no-leader-elect", flags.elect,
                "Work only while this process is the elected leader (default)");
  line.add_option(
          "--leader-elect-lease-duration", flags.lease_duration,
          "How long other candidates wait after the last renewal of the leader before one of them takes over")
      .capture_default_str();
  line.add_option("--leader-elect-renew-deadline", flags.renew_deadline,
                  "How long a leader continues without a successful renewal")
      .capture_default_str();
  line.add_option("--leader-elect-retry-period", flags.retry_period,
                  "Time between two attempts to take or renew the Lease")
      .capture_default_str();
}

Result<LeaderElectionOptions> leader_election_options(std::string lease, const LeaderElectionFlags& flags) {
  constexpr const char* kDuration = "--leader-elect-lease-duration";
  constexpr const char* kDeadline = "--leader-elect-renew-deadline";
  LeaderElectionOptions out;
  out.name = std::move(lease);
  COX_ASSIGN_OR_RETURN(out.lease_duration_ms, positive_duration_ms(kDuration, flags.lease_duration));
  COX_ASSIGN_OR_RETURN(out.renew_deadline_ms, positive_duration_ms(kDeadline, flags.renew_deadline));
  COX_ASSIGN_OR_RETURN(out.retry_period_ms,
                       positive_duration_ms("--leader-elect-retry-period", flags.retry_period));
  if (out.lease_duration_ms % 1000 != 0)
    return make_error(ErrorCode::kInvalidArgument, std::string(kDuration) + " must be whole seconds");
  if (out.renew_deadline_ms <= out.retry_period_ms) {
    return make_error(ErrorCode::kInvalidArgument,
                      std::string(kDeadline) + " must be longer than --leader-elect-retry-period");
  }
  if (out.renew_deadline_ms + 2 * out.retry_period_ms >= out.lease_duration_ms) {
    return make_error(
        ErrorCode::kInvalidArgument,
        std::string(kDeadline) + " and twice --leader-elect-retry-period must be shorter than " + kDuration);
  }
  return out;
}

LeaderElector::LeaderElector(ApiClient& client, LeaderElectionOptions options, Clock& clock)
    : transport_(client.transport()), options_(std::move(options)), clock_(clock) {
  if (options_.identity.empty()) options_.identity = default_identity();
}

LeaderElector::Record LeaderElector::read(const json::Value& lease) {
  Record record;
  const json::Value* spec = lease.find("spec");
  if (spec == nullptr) return record;
  record.holder = spec->get_string("holderIdentity");
  record.duration_seconds = spec->get_int("leaseDurationSeconds");
  record.acquire_time = spec->get_string("acquireTime");
  record.renew_time = spec->get_string("renewTime");
  record.transitions = spec->get_int("leaseTransitions");
  return record;
}

json::Value LeaderElector::write(const Record& record, const json::Value& lease) const {
  json::Value out = lease;
  if (out.is_null()) {
    out = json::Value::object({{"apiVersion", "coordination.k8s.io/v1"}, {"kind", "Lease"}});
    out["metadata"] = json::Value::object({{"name", options_.name}, {"namespace", options_.ns}});
  }
  json::Value spec =
      json::Value::object({{"holderIdentity", record.holder},
                           {"leaseDurationSeconds", json::Value(static_cast<long>(record.duration_seconds))},
                           {"leaseTransitions", json::Value(static_cast<long>(record.transitions))}});
  if (!record.acquire_time.empty()) spec.set("acquireTime", record.acquire_time);
  if (!record.renew_time.empty()) spec.set("renewTime", record.renew_time);
  out.set("spec", std::move(spec));
  return out;
}

bool LeaderElector::try_acquire_or_renew(std::stop_token stop) {
  return try_until(clock_.now_ms() + options_.renew_deadline_ms, std::move(stop));
}

// Even the leader reads first: if its api-server hangs, a read fails over to another server, but a write
// cannot (failover.h).
bool LeaderElector::try_until(std::int64_t until_ms, std::stop_token stop) {
  // As in client-go, each call gets only a part of the deadline, so a hanging call leaves time for a retry.
  const std::int64_t call_ms = std::max<std::int64_t>(options_.renew_deadline_ms / 2, 1'000);
  ApiClient client(std::make_shared<AttemptTransport>(*transport_, clock_, until_ms, call_ms, stop), {});
  auto lease = client.get_json(kLeases, options_.ns, options_.name);
  if (stop.stop_requested()) return false;
  if (!lease.ok() && !is_not_found(lease.error())) {
    log_warning("cannot read the lease", {{"lease", options_.name}, {"error", lease.error().message}});
    return false;
  }
  const bool exists = lease.ok();
  const Record current = exists ? read(*lease) : Record();
  if (!observed_ms_ || !(current == observed_)) {
    observed_ = current;
    observed_ms_ = clock_.now_ms();
  }
  const bool ours = current.holder == options_.identity;
  if (exists && !ours && !current.holder.empty() && lease_left_ms() > 0) return false;

  Record wanted;
  wanted.holder = options_.identity;
  wanted.duration_seconds = options_.lease_duration_ms / 1000;
  wanted.renew_time = format_rfc3339_micro(clock_.unix_ms());
  wanted.acquire_time = ours ? current.acquire_time : wanted.renew_time;
  wanted.transitions = current.transitions + (exists && !ours ? 1 : 0);
  json::Value body = write(wanted, exists ? *lease : json::Value());
  // The resourceVersion in the body makes this a compare-and-swap: two candidates cannot both win.
  const std::int64_t sent_ms = clock_.now_ms();
  auto written = exists ? client.update_json(kLeases, options_.ns, options_.name, std::move(body))
                        : client.create_json(kLeases, options_.ns, std::move(body));
  if (!written.ok()) {
    if (!is_conflict(written.error()) && !is_already_exists(written.error()) && !stop.stop_requested()) {
      log_warning("cannot write the lease", {{"lease", options_.name}, {"error", written.error().message}});
    }
    return false;
  }
  renewed_ms_ = sent_ms;  // the write may have happened at the very start of the call
  observed_ = wanted;
  observed_ms_ = clock_.now_ms();
  return true;
}

std::int64_t LeaderElector::lease_left_ms() const {
  const std::int64_t duration_ms =
      observed_.duration_seconds > 0 ? observed_.duration_seconds * 1000 : options_.lease_duration_ms;
  return observed_ms_ ? *observed_ms_ + duration_ms - clock_.now_ms() : 0;
}

std::int64_t LeaderElector::retry_after_ms() const {
  const std::int64_t left_ms = lease_left_ms();
  // After a failed attempt, and when the lease has no holder, the next attempt follows after the retry
  // period.
  return left_ms > 0 && !observed_.holder.empty() ? std::min(left_ms, options_.retry_period_ms)
                                                  : options_.retry_period_ms;
}

void LeaderElector::release() {
  // The time-out is short, because the process is shutting down.
  ApiClient client(transport_, {.timeout_ms = options_.retry_period_ms});
  // A cancelled renewal may still reach the api-server. The first attempt to release the lease then fails
  // with a conflict.
  for (int attempt = 0; attempt < 2; ++attempt) {
    auto lease = client.get_json(kLeases, options_.ns, options_.name);
    if (!lease.ok()) return;
    Record record = read(*lease);
    if (record.holder != options_.identity) return;
    record.holder.clear();
    record.duration_seconds = 1;
    record.renew_time = format_rfc3339_micro(clock_.unix_ms());
    const auto written = client.update_json(kLeases, options_.ns, options_.name, write(record, *lease));
    if (written.ok() || !is_conflict(written.error())) return;
  }
}

bool LeaderElector::keep_renewing(const std::stop_token& stop) {
  // The daemons of one machine renew at the same moments, so an idle api-server wakes and syncs less often.
  const auto next_renewal_ms = [&] {
    return (renewed_ms_ / options_.retry_period_ms + 1) * options_.retry_period_ms;
  };
  std::int64_t due_ms = next_renewal_ms();
  while (sleep_for_ms(std::max<std::int64_t>(due_ms - clock_.now_ms(), 0), stop)) {
    const std::int64_t until_ms = renewed_ms_ + options_.retry_period_ms + options_.renew_deadline_ms;
    const std::int64_t began_ms = clock_.now_ms();
    if (began_ms >= until_ms) return false;
    if (try_until(until_ms, stop)) {
      due_ms = next_renewal_ms();
    } else if (observed_.holder != options_.identity && !observed_.holder.empty()) {
      return false;
    } else {
      due_ms = std::min(began_ms + options_.retry_period_ms, until_ms);
    }
  }
  return true;
}

bool LeaderElector::run(std::stop_token stop, const std::function<void(std::stop_token)>& lead) {
  while (!try_acquire_or_renew(stop)) {
    if (!sleep_for_ms(retry_after_ms(), stop)) return true;
  }
  log_info("became leader", {{"lease", options_.name}, {"identity", options_.identity}});
  std::stop_source leading;
  std::stop_callback forward(stop, [&leading] { leading.request_stop(); });
  std::atomic<bool> lost{false};
  std::jthread renewer([&](std::stop_token done) {
    if (keep_renewing(done)) return;
    lost.store(true);
    leading.request_stop();
  });
  leads_.store(true);
  lead(leading.get_token());
  leads_.store(false);
  renewer.request_stop();
  renewer.join();
  if (lost.load()) {
    log_error("lost the leader lease", {{"lease", options_.name}});
    return false;
  }
  release();
  return true;
}

void LeaderElector::write_metrics(std::string& out) const {
  const std::string_view name = "leader_election_master_status";
  metrics::family(out, name, "gauge", "1 while this candidate leads.");
  metrics::sample(out, name, "name=\"" + options_.name + "\"", leads_.load() ? 1 : 0);
}

}  // namespace coxswain::client
