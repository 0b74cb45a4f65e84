#include "cli/connection/access.h"
#include "cli/connection/tracing.h"
#include "cli/session.h"
#include "cli/warnings.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/http/direct_client.h"

namespace coxswain::cli {
namespace {

constexpr int kMostBusyTries = 10;

using HttpAnswer = Result<http::ClientResponse>;

// A refusal looks like a 403 of the server. Commands would retry an error of the connection.
HttpAnswer answer_without_server(const Error& error) {
  if (error.code != ErrorCode::kPermissionDenied) return error;
  return http::ClientResponse{
      403,
      {{"Content-Type", "application/json"}},
      json::write(api::Status(403, kProtectedContextReason, error.message).to_json())};
}

// A server that is too busy has not begun the request, and says when to try again. For an eviction, 429 is an
// answer: a disruption budget forbids it.
std::optional<std::int64_t> pause_when_busy(const http::ClientRequest& request, const HttpAnswer& answer) {
  if (!answer.ok() || answer->status != 429 || request.target.contains("/eviction")) return std::nullopt;
  const std::int64_t seconds = parse_int64(http::find_header(answer->headers, "Retry-After")).value_or(-1);
  return seconds >= 0 && seconds <= 60 ? std::optional(seconds * 1000) : std::nullopt;
}

class ClusterTransport final : public http::AsyncClient {
 public:
  ClusterTransport(std::shared_ptr<ClusterAccess> access, std::string url, std::int64_t connect_timeout_ms)
      : access_(std::move(access)), url_(std::move(url)), connect_timeout_ms_(connect_timeout_ms) {}

  HttpAnswer send(const http::ClientRequest& request, std::stop_token stop) override {
    const std::int64_t until_ms =
        system_clock().now_ms() + (request.timeout_ms > 0 ? request.timeout_ms : 30'000);
    for (int tries = 1;; ++tries) {
      HttpAnswer answer = perform(request, /*may_repeat=*/true, [&](const Attempt& attempt) {
        return attempt.client->send(attempt.request, stop);
      });
      const std::optional<std::int64_t> pause_ms = pause_when_busy(request, answer);
      if (!pause_ms || tries == kMostBusyTries || system_clock().now_ms() + *pause_ms >= until_ms)
        return answer;
      if (!sleep_for_ms(*pause_ms, stop)) return answer;
    }
  }

  HttpAnswer stream(const http::ClientRequest& request, OnHeaders on_headers, OnData on_data,
                    std::stop_token stop) override {
    // A caller that has seen the headers or the body of one answer cannot take a second answer.
    return perform(request, on_headers == nullptr && !request.streams_errors, [&](const Attempt& attempt) {
      return attempt.client->stream(attempt.request, on_headers, on_data, stop);
    });
  }

  void begin(http::CallLoop& loop, http::ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    Result<Attempt> attempt = start(std::move(request));
    if (!attempt.ok())
      return loop.post([on_done, error = attempt.error()] { on_done(answer_without_server(error)); });
    attempt->client->begin(
        loop, attempt->request, std::move(on_data),
        [this, &loop, on_done, attempt = *attempt](HttpAnswer answer) {
          finish(attempt, answer);
          loop.post([client = attempt.client] {});  // the client must outlive its callback
          on_done(std::move(answer));
        },
        std::move(stop));
  }

 private:
  struct Attempt {
    http::ClientRequest request;
    ClusterAccess::Prepared prepared;
    std::shared_ptr<http::AsyncClient> client;
    std::int64_t began_ms = 0;
  };

  Result<Attempt> start(http::ClientRequest request) {
    COX_ASSIGN_OR_RETURN(ClusterAccess::Prepared prepared, access_->prepare(url_, request));
    prepared.server.connect_timeout_ms = connect_timeout_ms_;
    const std::lock_guard lock(mutex_);
    if (client_ == nullptr || login_ != prepared.login) {
      COX_ASSIGN_OR_RETURN(auto client, http::make_direct_client(prepared.server));
      client_ = printing_warnings(std::move(client));
      login_ = prepared.login;
    }
    return Attempt{std::move(request), std::move(prepared), client_, system_clock().now_ms()};
  }

  // Returns true if the request should be sent again.
  bool finish(const Attempt& attempt, const HttpAnswer& answer) {
    if (access_->verbosity() > 0)
      complain(trace_answer(access_->verbosity(), attempt.prepared.server, attempt.request, answer,
                            system_clock().now_ms() - attempt.began_ms));
    if (!answer.ok()) return false;
    return access_->note_status(attempt.prepared.login, answer->status);
  }

  HttpAnswer perform(const http::ClientRequest& request, bool may_repeat,
                     const std::function<HttpAnswer(const Attempt&)>& run) {
    const Result<Attempt> attempt = start(request);
    if (!attempt.ok()) return answer_without_server(attempt.error());
    HttpAnswer answer = run(*attempt);
    if (finish(*attempt, answer) && may_repeat) return perform(request, /*may_repeat=*/false, run);
    if (!answer.ok() && answer.error().code == ErrorCode::kUnavailable)
      return make_error(ErrorCode::kUnavailable, answer.error().message + std::string(kUnreachableHint));
    return answer;
  }

  const std::shared_ptr<ClusterAccess> access_;
  const std::string url_;
  const std::int64_t connect_timeout_ms_;
  std::mutex mutex_;
  std::shared_ptr<http::AsyncClient> client_;  // guarded by mutex_; has the credentials of login_
  std::uint64_t login_ = 0;                    // guarded by mutex_
};

}  // namespace

std::shared_ptr<http::AsyncClient> make_cluster_transport(std::shared_ptr<ClusterAccess> access,
                                                          std::string url, std::int64_t connect_timeout_ms) {
  return std::make_shared<ClusterTransport>(std::move(access), std::move(url), connect_timeout_ms);
}

}  // namespace coxswain::cli
