#include "libs/http/multiplexing_client.h"

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/log/contain.h"
#include "libs/common/threads/stream_threads.h"
#include "libs/http/curl_server.h"
#include "libs/http/http2_connection.h"

namespace coxswain::http {
namespace {

constexpr std::string_view kHttps = "https://";

class MultiplexingClient final : public AsyncClient {
 public:
  MultiplexingClient(ClientOptions options, std::int64_t ping_after_ms, std::shared_ptr<AsyncClient> http1)
      : options_(std::move(options)), ping_after_ms_(ping_after_ms), http1_(std::move(http1)) {}

  Result<ClientResponse> send(const ClientRequest& request, std::stop_token stop) override {
    return http1_->send(request, std::move(stop));
  }

  Result<ClientResponse> stream(const ClientRequest& request, OnHeaders on_headers, OnData on_data,
                                std::stop_token stop) override {
    return http1_->stream(request, std::move(on_headers), std::move(on_data), std::move(stop));
  }

  void begin(CallLoop& loop, ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    std::shared_ptr<Http2Connection> connection;
    if (request.method == "GET" && request.body.empty() && check_text(request, options_.bearer_token).ok())
      contain("thread for a connection", [&] { connection = connection_with_room(loop, request); });
    if (connection == nullptr)
      return http1_->begin(loop, std::move(request), std::move(on_data), std::move(on_done), std::move(stop));
    const std::int64_t until_ms =
        request.timeout_ms > 0 ? system_clock().now_ms() + request.timeout_ms : Http2Connection::kNever;
    connection->add({std::move(request), std::move(on_data), std::move(on_done), until_ms, std::move(stop)});
  }

 private:
  // A connection closes itself when its last call has ended, so it never outlives its loop.
  std::shared_ptr<Http2Connection> connection_with_room(CallLoop& loop, const ClientRequest& request) {
    const std::lock_guard lock(mutex_);
    std::erase_if(connections_, [](const auto& known) { return known.second.expired(); });
    for (const auto& [its_loop, weak] : connections_) {
      if (its_loop != &loop) continue;
      if (auto connection = weak.lock(); connection != nullptr && connection->has_room(request))
        return connection;
    }
    // A GET can be repeated. With HTTP/1.1, it either succeeds or reports the actual error.
    const auto use_http1 = [&loop, http1 = http1_](Http2Connection::Call call) {
      if (call.request.timeout_ms > 0)
        call.request.timeout_ms = std::max<std::int64_t>(1, call.until_ms - system_clock().now_ms());
      http1->begin(loop, std::move(call.request), std::move(call.on_data), std::move(call.on_done),
                   std::move(call.stop));
    };
    auto connection = std::make_shared<Http2Connection>(
        loop, options_, Http2Connection::Rules{.ping_after_ms = ping_after_ms_, .repeat = use_http1});
    connections_.emplace_back(&loop, connection);
    connecting_.run([connection] { connection->connect(); });
    return connection;
  }

  const ClientOptions options_;
  const std::int64_t ping_after_ms_;
  const std::shared_ptr<AsyncClient> http1_;  // a connection can outlive this client for a moment
  std::mutex mutex_;
  std::vector<std::pair<const CallLoop*, std::weak_ptr<Http2Connection>>> connections_;  // guarded by mutex_
  StreamThreads connecting_;
};

}  // namespace

Result<std::unique_ptr<AsyncClient>> make_multiplexing_client(const ClientOptions& options,
                                                              std::int64_t ping_after_ms) {
  COX_ASSIGN_OR_RETURN(std::unique_ptr<AsyncClient> http1, make_async_client(options));
  if (!options.base_url.starts_with(kHttps)) return http1;
  return std::unique_ptr<AsyncClient>(
      std::make_unique<MultiplexingClient>(options, ping_after_ms, std::move(http1)));
}

}  // namespace coxswain::http
