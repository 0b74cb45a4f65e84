#include "libs/http/direct_client.h"

#include <poll.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <optional>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/http/answer_reader.h"
#include "libs/http/curl_server.h"
#include "libs/http/direct_connection.h"

namespace coxswain::http {
namespace {

// Whether the request needs none of libcurl's special rules. libcurl leaves out fragments and empty headers,
// and lets a caller replace the headers that frame the body.
bool is_ordinary(const ClientRequest& request) {
  const auto is_special = [](const Header& header) {
    return header.second.empty() || iequals(header.first, "Content-Length") ||
           iequals(header.first, "Transfer-Encoding");
  };
  return request.target.starts_with('/') && !request.target.contains('#') && request.silence_timeout_s == 0 &&
         std::ranges::none_of(request.headers, is_special);
}

// One request and its answer. Without `on_data`, the body is collected.
class DirectCall {
 public:
  DirectCall(const ClientOptions& server, const ClientRequest& request, const Client::OnHeaders& on_headers,
             const Client::OnData& on_data)
      : server_(server),
        request_(request),
        on_headers_(on_headers),
        on_data_(on_data),
        reader_(request.method) {}

  // A server may answer before it has read the whole request, so this reads while it writes.
  Result<ClientResponse> run(Tunnel& connection, std::int64_t until_ms) {
    const std::string text = request_text(request_, server_);
    std::string_view unsent = text;
    for (std::string bytes;; bytes.clear()) {
      const Result<std::size_t> written = connection.write(unsent);
      if (written.ok()) unsent.remove_prefix(*written);
      const Tunnel::Outcome outcome = connection.read(bytes);
      if (outcome == Tunnel::Outcome::kNothingYet && written.ok()) {
        COX_RETURN_IF_ERROR(
            wait_for_server(server_, connection.fd(), POLLIN | (unsent.empty() ? 0 : POLLOUT), until_ms));
        continue;
      }
      if (outcome != Tunnel::Outcome::kSome) return conclude_at_end(connection.failure());
      has_answer_ = true;
      const Result<bool> is_over = take(bytes);
      if (!is_over.ok())
        return make_error(is_over.error().code,
                          "the answer of " + server_.base_url + " " + is_over.error().message);
      if (*is_over) break;
      // An endless answer that never pauses must reach the time limit, too.
      if (system_clock().now_ms() >= until_ms) return too_late(server_);
    }
    keeps_connection_ = is_complete_ && unsent.empty() && reader_.keeps_connection();
    return std::move(reader_.response());
  }

  bool has_answer() const { return has_answer_; }
  bool keeps_connection() const { return keeps_connection_; }

 private:
  // Returns whether the call is over.
  Result<bool> take(std::string_view bytes) {
    ClientResponse& response = reader_.response();
    if (!has_head_) {
      COX_ASSIGN_OR_RETURN(has_head_, reader_.take_head(bytes));
      if (!has_head_) return false;
      if (on_headers_) on_headers_(response.status, response.headers);
    }
    const bool streams = on_data_ && (response.status / 100 == 2 || request_.streams_errors);
    std::string data;
    COX_ASSIGN_OR_RETURN(is_complete_, reader_.take_body(bytes, streams ? data : response.body));
    if (response.body.size() > std::min(request_.max_body_bytes, on_data_ ? kMaxErrorBody : SIZE_MAX))
      return make_error(ErrorCode::kResourceExhausted, "is too large");
    return (!data.empty() && !on_data_(data)) || is_complete_;
  }

  Result<ClientResponse> conclude_at_end(const std::string& failure) {
    if (reader_.ends_with_connection() && failure.empty()) return std::move(reader_.response());
    return make_error(
        ErrorCode::kIo,
        "lost the connection to " + server_.base_url + ": " +
            (failure.empty() ? "the server has closed it before the end of its answer" : failure));
  }

  const ClientOptions& server_;
  const ClientRequest& request_;
  const Client::OnHeaders& on_headers_;
  const Client::OnData& on_data_;
  AnswerReader reader_;
  bool has_answer_ = false, has_head_ = false, is_complete_ = false, keeps_connection_ = false;
};

class DirectClient final : public AsyncClient {
 public:
  explicit DirectClient(const ClientOptions& server) : server_(server) {}

  Result<ClientResponse> send(const ClientRequest& request, std::stop_token stop) override {
    if (auto answer = try_directly(request, nullptr, nullptr, stop)) return *std::move(answer);
    return with_libcurl().send(request, std::move(stop));
  }

  Result<ClientResponse> stream(const ClientRequest& request, OnHeaders on_headers, OnData on_data,
                                std::stop_token stop) override {
    if (auto answer = try_directly(request, on_headers, on_data, stop)) return *std::move(answer);
    return with_libcurl().stream(request, std::move(on_headers), std::move(on_data), std::move(stop));
  }

  void begin(CallLoop& loop, ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    with_libcurl().begin(loop, std::move(request), std::move(on_data), std::move(on_done), std::move(stop));
  }

 private:
  static constexpr std::size_t kMostIdle = 16;
  static constexpr std::int64_t kMostIdleMs = 90'000;  // a router may have forgotten an older connection

  struct Idle {
    std::unique_ptr<Tunnel> connection;
    std::int64_t since_ms;
  };

  // Returns nothing if libcurl must make the call. It also gets the call if TLS fails, because it accepts
  // some odd certificates (curl_server.cc), and explains what is wrong with the others.
  std::optional<Result<ClientResponse>> try_directly(const ClientRequest& request,
                                                     const OnHeaders& on_headers, const OnData& on_data,
                                                     const std::stop_token& stop) {
    if (stop.stop_possible() || has_tls_failed_ || !is_ordinary(request) || !can_connect_directly(server_))
      return std::nullopt;
    if (const Result<void> checked = check_text(request, server_.bearer_token); !checked.ok())
      return checked.error();
    const std::int64_t until_ms =
        request.timeout_ms > 0 ? system_clock().now_ms() + request.timeout_ms : INT64_MAX;
    for (std::unique_ptr<Tunnel> connection = take_idle();; connection.reset()) {
      const bool was_kept = connection != nullptr;
      if (!was_kept) {
        auto made = connect_directly(
            server_, std::min(until_ms, system_clock().now_ms() + server_.connect_timeout_ms));
        if (!made.ok()) return made.error();
        connection = *std::move(made);
      }
      if (connection == nullptr) break;
      DirectCall call(server_, request, on_headers, on_data);
      Result<ClientResponse> answer = call.run(*connection, until_ms);
      // The server may have closed a kept connection just now. As libcurl does, try once on a new one.
      if (was_kept && !call.has_answer() && answer.error().code == ErrorCode::kIo) continue;
      if (call.keeps_connection()) keep(std::move(connection));
      return answer;
    }
    has_tls_failed_ = true;
    return std::nullopt;
  }

  std::unique_ptr<Tunnel> take_idle() {
    const std::lock_guard lock(mutex_);
    while (!idle_.empty()) {
      Idle idle = std::move(idle_.back());
      idle_.pop_back();
      std::string surplus;  // a second answer to the previous request must not become the answer to this one
      if (system_clock().now_ms() - idle.since_ms < kMostIdleMs &&
          idle.connection->read(surplus) == Tunnel::Outcome::kNothingYet)
        return std::move(idle.connection);
    }
    return nullptr;
  }

  void keep(std::unique_ptr<Tunnel> connection) {
    const std::lock_guard lock(mutex_);
    if (idle_.size() < kMostIdle) idle_.push_back({std::move(connection), system_clock().now_ms()});
  }

  AsyncClient& with_libcurl() {
    const std::lock_guard lock(mutex_);
    if (libcurl_ == nullptr) libcurl_ = *make_async_client(server_);
    return *libcurl_;
  }

  const ClientOptions server_;
  std::atomic<bool> has_tls_failed_ = false;
  std::mutex mutex_;  // guards the members below
  std::vector<Idle> idle_;
  std::unique_ptr<AsyncClient> libcurl_;
};

}  // namespace

Result<std::unique_ptr<AsyncClient>> make_direct_client(const ClientOptions& options) {
  if (!can_connect_directly(options)) return make_async_client(options);
  return std::unique_ptr<AsyncClient>(std::make_unique<DirectClient>(options));
}

}  // namespace coxswain::http
