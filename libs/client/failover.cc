#include "libs/client/failover.h"

#include <algorithm>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "libs/common/base/check.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"

namespace coxswain::client {
namespace {

// Throttles the log, because without a quorum every client keeps moving from one server to the next.
constexpr std::int64_t kLogPauseMs = 1'000;

bool reads(const http::ClientRequest& request) { return request.method == "GET" || request.method == "HEAD"; }

// Tracks which server is in use, and can end the streams of any server. Thread-safe.
class ActiveServer {
 public:
  explicit ActiveServer(std::vector<std::string> urls) : urls_(std::move(urls)), servers_(urls_.size()) {}

  std::size_t current() const {
    const std::lock_guard lock(mutex_);
    return current_;
  }
  // Switches from `server` to `to`, or else to the next server, unless another thread has already switched.
  void leave(std::size_t server, const std::string& why, std::optional<std::size_t> to = {}) {
    const std::lock_guard lock(mutex_);
    if (current_ != server) return;
    current_ = to.value_or((server + 1) % urls_.size());
    if (!throttle_.due()) return;
    log_warning("changing to another api-server",
                {{"from", urls_[server]}, {"to", urls_[current_]}, {"reason", why}});
  }
  void end_streams(std::size_t server) {
    std::stop_source ended;
    {
      const std::lock_guard lock(mutex_);
      std::swap(ended, servers_[server].streams_end);
    }
    ended.request_stop();
  }
  bool has_streams(std::size_t server) const {
    const std::lock_guard lock(mutex_);
    return servers_[server].streams > 0;
  }

  // Registers a stream with the server in use for the lifetime of this object.
  class Stream {
   public:
    explicit Stream(ActiveServer& active) : active_(active) {
      const std::lock_guard lock(active_.mutex_);
      server = active_.current_;
      ended = active_.servers_[server].streams_end.get_token();
      ++active_.servers_[server].streams;
    }
    ~Stream() {
      const std::lock_guard lock(active_.mutex_);
      --active_.servers_[server].streams;
    }
    Stream(const Stream&) = delete;
    Stream& operator=(const Stream&) = delete;
    std::size_t server = 0;
    std::stop_token ended;

   private:
    ActiveServer& active_;
  };

 private:
  struct Server {
    std::stop_source streams_end;
    int streams = 0;
  };
  const std::vector<std::string> urls_;
  mutable std::mutex mutex_;
  // guarded by mutex_
  std::size_t current_ = 0;
  std::vector<Server> servers_;
  LogThrottle throttle_{kLogPauseMs};
};

std::vector<std::string> urls_of(const std::vector<ApiServer>& servers) {
  std::vector<std::string> out;
  for (const ApiServer& server : servers) out.push_back(server.url);
  return out;
}

std::string why_of(const Result<http::ClientResponse>& outcome) {
  if (!outcome.ok()) return outcome.error().message;
  return "it answered " + std::to_string(outcome->status);
}

// One attempt to stream from the server in use. It ends when the caller stops it, or when the client leaves
// that server.
class StreamAttempt {
 public:
  StreamAttempt(ActiveServer& active, const std::stop_token& by_caller)
      : mine_(active), by_caller_(by_caller, Stop{ended_}), by_us_(mine_.ended, Stop{ended_}) {}
  std::size_t server() const { return mine_.server; }
  bool server_left() const { return mine_.ended.stop_requested(); }
  std::stop_token stop_token() const { return ended_.get_token(); }

 private:
  struct Stop {
    std::stop_source& source;
    void operator()() const { source.request_stop(); }
  };
  const ActiveServer::Stream mine_;
  std::stop_source ended_;
  const std::stop_callback<Stop> by_caller_;
  const std::stop_callback<Stop> by_us_;
};

// An asynchronous call that tries one server after another.
struct BegunCall {
  http::ClientRequest request;
  http::Client::OnData on_data;  // empty unless the call is a stream
  http::AsyncClient::OnDone on_done;
  std::stop_token stop;
  std::size_t left = 0;  // servers that may still be tried
  bool begun = false;    // the caller has got a part of a stream
  std::unique_ptr<StreamAttempt> attempt = {};
};

class FailoverClient final : public http::AsyncClient {
 public:
  FailoverClient(std::vector<ApiServer> servers, FailoverOptions options)
      : servers_(std::move(servers)), options_(options), active_(urls_of(servers_)) {
    if (options_.probe_period_ms <= 0 || servers_.size() < 2) return;
    prober_ = std::jthread([this](std::stop_token stop) {
      while (sleep_for_ms(options_.probe_period_ms, stop)) probe_servers(stop);
    });
  }

  Result<http::ClientResponse> send(const http::ClientRequest& request, std::stop_token stop) override {
    const std::int64_t deadline_ms = system_clock().now_ms() + request.timeout_ms;
    http::ClientRequest attempt = request;
    for (std::size_t left = servers_.size();; --left) {
      // A request that can be retried at another server reserves half of its time-out for the retry.
      if (reads(request) && left > 1) attempt.timeout_ms = (attempt.timeout_ms + 1) / 2;
      const std::size_t server = active_.current();
      auto outcome = servers_[server].transport->send(attempt, stop);
      const Judgement judgement = judge(request, outcome);
      act(server, judgement, outcome);
      if (!judgement.repeat || left <= 1 || stop.stop_requested()) return outcome;
      if (request.timeout_ms <= 0) continue;  // no time-out
      attempt.timeout_ms = deadline_ms - system_clock().now_ms();
      if (attempt.timeout_ms <= 0) return outcome;
    }
  }

  Result<http::ClientResponse> stream(const http::ClientRequest& request, OnHeaders on_headers,
                                      OnData on_data, std::stop_token stop) override {
    bool begun = false;
    const auto headers = [&](int status, const http::Headers& all) {
      begun = begun || status < 300;
      if (begun && on_headers) on_headers(status, all);
    };
    for (std::size_t left = servers_.size();; --left) {
      const StreamAttempt attempt(active_, stop);
      auto outcome =
          servers_[attempt.server()].transport->stream(request, headers, on_data, attempt.stop_token());
      if (stop.stop_requested()) return outcome;
      if (attempt.server_left()) return server_left(attempt.server());
      const Judgement judgement = judge(request, outcome);
      act(attempt.server(), judgement, outcome);
      if (begun || !judgement.repeat || left <= 1) {
        if (!begun && outcome.ok() && on_headers) on_headers(outcome->status, outcome->headers);
        return outcome;
      }
    }
  }

  void begin(http::CallLoop& loop, http::ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    try_next(loop,
             std::make_shared<BegunCall>(BegunCall{std::move(request), std::move(on_data), std::move(on_done),
                                                   std::move(stop), servers_.size()}));
  }

 private:
  void try_next(http::CallLoop& loop, const std::shared_ptr<BegunCall>& call) {
    call->attempt = std::make_unique<StreamAttempt>(active_, call->stop);
    http::ClientRequest request = call->request;
    // A request that can be retried at another server reserves half of its time-out for the retry.
    if (!call->on_data && reads(request) && call->left > 1) request.timeout_ms = (request.timeout_ms + 1) / 2;
    OnData on_data;
    if (call->on_data) {
      on_data = [call](std::string_view data) {
        call->begun = true;
        return call->on_data(data);
      };
    }
    servers_[call->attempt->server()].transport->begin(
        loop, std::move(request), std::move(on_data),
        [this, &loop, call](Result<http::ClientResponse> outcome) { settle(loop, call, std::move(outcome)); },
        call->attempt->stop_token());
  }

  void settle(http::CallLoop& loop, const std::shared_ptr<BegunCall>& call,
              Result<http::ClientResponse> outcome) {
    const std::size_t server = call->attempt->server();
    const bool left = call->attempt->server_left();
    call->attempt.reset();
    if (!call->stop.stop_requested()) {
      if (left) {
        outcome = server_left(server);
      } else {
        const Judgement judgement = judge(call->request, outcome);
        act(server, judgement, outcome);
        if (!call->begun && judgement.repeat && --call->left > 0) return try_next(loop, call);
      }
    }
    call->on_done(std::move(outcome));
  }

  Error server_left(std::size_t server) const {
    return make_error(ErrorCode::kUnavailable,
                      servers_[server].url + " is no longer used: this daemon changed to another api-server");
  }

  void act(std::size_t server, const Judgement& judgement, const Result<http::ClientResponse>& outcome) {
    if (judgement.server == Judgement::Server::kGood) return;
    active_.leave(server, why_of(outcome));
    // A server that is not ready may be ready again in a moment, for example after an election. So its
    // watches continue until probe_servers() ends them.
    if (judgement.server == Judgement::Server::kGone) active_.end_streams(server);
  }

  bool ready(std::size_t server, std::stop_token stop) const {
    http::ClientRequest request;
    request.target = "/readyz";
    request.timeout_ms = options_.probe_timeout_ms;
    const auto answer = servers_[server].transport->send(request, std::move(stop));
    return answer.ok() && answer->status == 200;
  }

  void probe_servers(std::stop_token stop) {
    const std::size_t current = active_.current();
    std::optional<std::size_t> better;  // a server that is known to be ready
    if (ready(current, stop)) {
      better = current;
    } else {
      for (std::size_t i = 1; i < servers_.size() && !better && !stop.stop_requested(); ++i) {
        const std::size_t other = (current + i) % servers_.size();
        if (ready(other, stop)) better = other;
      }
    }
    if (!better || stop.stop_requested()) return;  // no other server is ready
    if (*better != current) {
      active_.leave(current, "the api-server is not ready", better);
      active_.end_streams(current);
    }
    for (std::size_t i = 0; i < servers_.size(); ++i) {
      if (i == *better || i == current || !active_.has_streams(i)) continue;
      if (!ready(i, stop) && !stop.stop_requested()) active_.end_streams(i);
    }
  }

  const std::vector<ApiServer> servers_;
  const FailoverOptions options_;
  ActiveServer active_;
  std::jthread prober_;  // declared last, because it uses the other members
};

}  // namespace

std::shared_ptr<http::AsyncClient> make_failover_client(std::vector<ApiServer> servers,
                                                        FailoverOptions options) {
  COX_CHECK(!servers.empty());
  return std::make_shared<FailoverClient>(std::move(servers), options);
}

Judgement judge(const http::ClientRequest& request, const Result<http::ClientResponse>& outcome) {
  using Server = Judgement::Server;
  if (!outcome.ok()) {
    switch (outcome.error().code) {
      case ErrorCode::kUnavailable:      // nothing was sent
      case ErrorCode::kUnauthenticated:  // a certificate was refused
        return {Server::kGone, true};
      case ErrorCode::kIo:
      case ErrorCode::kDeadlineExceeded:
        return {Server::kGone, reads(request)};
      default:
        return {};
    }
  }
  switch (outcome->status) {
    case 503:
      return {Server::kNotReady,
              reads(request) || !http::find_header(outcome->headers, "Retry-After").empty()};
    case 502:  // a proxy sent this status
    case 504:
      // For a read, this server is behind, and another one may answer. For a write, the outcome is unknown on
      // all servers.
      return reads(request) ? Judgement{Server::kNotReady, true} : Judgement{};
    default:
      return {};
  }
}

Result<std::vector<std::string>> parse_server_urls(const std::vector<std::string>& urls) {
  std::vector<std::string> out;
  for (const std::string& text : urls) {
    std::string_view url = trim(text);
    if (url.ends_with('/')) url.remove_suffix(1);
    const std::size_t scheme = url.find("://");
    const std::string_view host = scheme == std::string_view::npos ? "" : url.substr(scheme + 3);
    const bool known = url.starts_with("https://") || url.starts_with("http://");
    if (!known || host.empty() || host.find_first_of("/?#@ ") != std::string_view::npos) {
      return make_error(ErrorCode::kInvalidArgument,
                        "\"" + text + "\" is not the address of an api-server: write https://HOST:PORT");
    }
    if (!std::ranges::contains(out, url)) out.emplace_back(url);
  }
  return out;
}

}  // namespace coxswain::client
