#include "libs/http/multiplexing_client.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/log/contain.h"
#include "libs/common/threads/stream_threads.h"
#include "libs/http/curl_server.h"
#include "libs/http/http2_client_session.h"
#include "libs/http/tunnel.h"

namespace coxswain::http {
namespace {

constexpr std::string_view kHttps = "https://";
constexpr std::size_t kCallsPerConnection = 100;  // RFC 9113 asks servers to allow at least this many
constexpr int kReadsPerTurn = 16;

// What the connections of one client share. A connection can outlive its client for a moment.
struct Destination {
  ClientOptions options;
  std::int64_t ping_after_ms = 0;
  std::unique_ptr<AsyncClient> http1;
};

struct SharedCall {
  ClientRequest request;
  Client::OnData on_data;
  AsyncClient::OnDone on_done;
  std::stop_token stop;
  std::int64_t began_ms = system_clock().now_ms();
  Http2ClientSession::StreamId stream = 0;  // 0: the request has not been sent
  ClientResponse response{};
  std::unique_ptr<std::stop_callback<CallLoop::Task>> on_stop{};
};

Headers fields_of(const ClientRequest& request, const ClientOptions& options) {
  const std::string address = options.base_url.substr(kHttps.size());
  const std::size_t path = std::min(address.find('/'), address.size());
  Headers fields{{":method", request.method},
                 {":scheme", "https"},
                 {":authority", address.substr(0, path)},
                 {":path", address.substr(path) + request.target},
                 {"user-agent", options.user_agent}};
  fields.insert(fields.end(), request.headers.begin(), request.headers.end());
  if (!options.bearer_token.empty()) fields.emplace_back("authorization", "Bearer " + options.bearer_token);
  return fields;
}

// One connection and its calls. It closes itself when its last call has ended, so it never outlives its loop.
// All functions except connect() run on the thread of that loop.
class SharedConnection : public std::enable_shared_from_this<SharedConnection> {
 public:
  SharedConnection(CallLoop& loop, std::shared_ptr<const Destination> to) : loop_(loop), to_(std::move(to)) {}

  bool has_room() const {
    return !closed_.stop_requested() && calls_.size() < kCallsPerConnection && !session_.is_going_away();
  }

  void add(SharedCall call) {
    self_ = shared_from_this();
    const CallId id = ++last_call_;
    if (call.request.timeout_ms > 0)
      loop_.post_after(call.request.timeout_ms, step([this, id] { abandon(id, timed_out()); }));
    const CallLoop::Task cancel = step([this, id] { abandon(id, cancelled()); });
    call.on_stop = std::make_unique<std::stop_callback<CallLoop::Task>>(
        call.stop, [&loop = loop_, cancel] { loop.post(cancel); });
    calls_.emplace(id, std::move(call));
    unsent_calls_.push_back(id);
    loop_.post(step([] {}));  // sends later, because no callback may run inside begin()
  }

  // Blocks, so it needs a thread of its own.
  void connect() {
    const auto result = std::make_shared<Result<std::unique_ptr<Tunnel>>>(out_of_resources());
    contain("connection", [&] { *result = connect_for_http2(to_->options, closed_.get_token()); });
    const std::lock_guard lock(closing_);
    if (closed_.stop_requested()) return;  // the loop may be gone
    loop_.post(step([this, result] {
      if (!result->ok()) return close(result->error());
      tunnel_ = std::move(**result);
      check_silence_later();
    }));
  }

 private:
  using CallId = std::uint64_t;

  // Returns a task that makes a change, sends pending frames, and closes the connection if it has no calls.
  CallLoop::Task step(CallLoop::Task change) {
    return [this, weak = weak_from_this(), change = std::move(change)] {
      const auto alive = weak.lock();
      if (alive == nullptr || closed_.stop_requested()) return;
      change();
      if (tunnel_ != nullptr) send();
      if (calls_.empty()) close(cancelled());
    };
  }

  void receive() {
    for (int i = 0; i < kReadsPerTurn; ++i) {
      input_.clear();
      const Tunnel::Outcome outcome = tunnel_->read(input_);
      if (outcome == Tunnel::Outcome::kNothingYet) return;
      if (outcome == Tunnel::Outcome::kEnd) return lose("the server closed it");
      has_received_ = true;
      session_.feed(input_);
      handle_events();
    }
    // TLS may hold bytes that the socket does not report.
    if (std::exchange(will_receive_, true)) return;
    loop_.post(step([this] {
      will_receive_ = false;
      receive();
    }));
  }

  void send() {
    if (session_.has_settings()) open_streams();
    // While the socket is blocked, frames stay queued in the session, which limits their number.
    while (true) {
      if (output_.empty()) output_ = session_.take_output();
      handle_events();
      if (output_.empty()) break;
      const Result<std::size_t> written = tunnel_->write(output_);
      if (!written.ok()) return lose("sending failed");
      output_.erase(0, *written);
      if (!output_.empty()) break;
    }
    if (session_.is_over()) return lose("the HTTP/2 session has ended");
    const bool is_blocked = !output_.empty();
    if (std::exchange(waits_to_write_, is_blocked) == is_blocked) return;
    if (!loop_.watch_socket(tunnel_->fd(), is_blocked, step([this] { receive(); })))
      close(out_of_resources());
  }

  void open_streams() {
    for (const CallId id : std::exchange(unsent_calls_, {})) {
      const auto call = calls_.find(id);
      if (call == calls_.end()) continue;
      if (const auto stream = session_.open(fields_of(call->second.request, to_->options))) {
        call->second.stream = *stream;
        streams_.emplace(*stream, id);
      } else {
        use_http1(id);
      }
    }
  }

  void handle_events() {
    using Type = Http2ClientSession::Event::Type;
    for (Http2ClientSession::Event& event : session_.take_events()) {
      const auto stream = streams_.find(event.stream);
      if (stream == streams_.end()) continue;  // the call has ended
      const CallId id = stream->second;
      ClientResponse& response = calls_.at(id).response;
      if (event.type == Type::kHead)
        response = {event.status, std::move(event.headers), ""};
      else if (event.type == Type::kData)
        take_data(id, event.data);
      else if (event.type == Type::kEnd)
        finish(id, std::move(response));
      else if (response.status == 0)
        use_http1(id);  // the server has refused the stream, and a GET can be repeated
      else
        finish(id, lost("the server reset the stream"));
    }
  }

  void take_data(CallId id, std::string_view data) {
    SharedCall& call = calls_.at(id);
    const auto refuse = [&](const char* why) {
      abandon(id, make_error(ErrorCode::kResourceExhausted, "the answer of " + to_->options.base_url + why));
    };
    const bool streams = call.on_data && (call.response.status < 300 || call.request.streams_errors);
    const std::size_t limit = std::min(call.request.max_body_bytes, call.on_data ? kMaxErrorBody : SIZE_MAX);
    if (!streams && call.response.body.size() + data.size() > limit) return refuse(" is too large");
    bool wants_more = true;
    const auto take = [&] {
      if (streams)
        wants_more = call.on_data(data);
      else
        call.response.body += data;
    };
    if (!contain("answer's body", take)) return refuse(" could not be handled");
    if (!wants_more) abandon(id, std::move(call.response));
  }

  // Pings detect a dead connection. TCP alone would need a quarter of an hour, and all new watches on that
  // connection would hang meanwhile.
  void check_silence_later() {
    const auto check = [this] {
      if (has_pinged_ && !has_received_) return lose("the server does not answer pings");
      has_pinged_ = !std::exchange(has_received_, false);
      if (has_pinged_) session_.ping();
      check_silence_later();
    };
    loop_.post_after(to_->ping_after_ms, step(check));
  }

  SharedCall take_call(CallId id) {
    SharedCall call = std::move(calls_.extract(id).mapped());
    streams_.erase(call.stream);
    call.on_stop.reset();
    return call;
  }

  void finish(CallId id, Result<ClientResponse> outcome) { take_call(id).on_done(std::move(outcome)); }

  // Ends a call from the client's side, before the server has finished its answer.
  void abandon(CallId id, Result<ClientResponse> outcome) {
    const auto call = calls_.find(id);
    if (call == calls_.end()) return;
    if (call->second.stream != 0) session_.cancel(call->second.stream);
    finish(id, std::move(outcome));
  }

  void use_http1(CallId id) {
    SharedCall call = take_call(id);
    if (std::int64_t& left_ms = call.request.timeout_ms; left_ms > 0)
      left_ms = std::max<std::int64_t>(1, left_ms - (system_clock().now_ms() - call.began_ms));
    to_->http1->begin(loop_, std::move(call.request), std::move(call.on_data), std::move(call.on_done),
                      std::move(call.stop));
  }

  void lose(const std::string& why) {
    // The server does not speak HTTP/2, or has refused our certificate. A retry over HTTP/1.1 either succeeds
    // or reports the actual error.
    while (!session_.has_settings() && !calls_.empty()) use_http1(calls_.begin()->first);
    close(lost(why));
  }

  void close(const Error& error) {
    {
      const std::lock_guard lock(closing_);
      closed_.request_stop();
    }
    if (tunnel_ != nullptr) loop_.forget_socket(tunnel_->fd());
    tunnel_.reset();
    while (!calls_.empty()) finish(calls_.begin()->first, error);
    self_.reset();
  }

  static Error cancelled() { return make_error(ErrorCode::kCancelled, "cancelled"); }
  static Error out_of_resources() {
    return make_error(ErrorCode::kResourceExhausted, "out of memory for a connection");
  }
  Error timed_out() const {
    return make_error(ErrorCode::kDeadlineExceeded, "no answer from " + to_->options.base_url + " in time");
  }
  Error lost(const std::string& why) const {
    return make_error(ErrorCode::kIo, "lost the connection to " + to_->options.base_url + ": " + why);
  }

  CallLoop& loop_;
  const std::shared_ptr<const Destination> to_;
  std::shared_ptr<SharedConnection> self_;  // set until close()
  std::mutex closing_;                      // keeps close() waiting while connect() uses the loop
  std::stop_source closed_;
  std::unique_ptr<Tunnel> tunnel_;
  Http2ClientSession session_;
  std::string input_, output_;
  std::optional<bool> waits_to_write_;  // empty: the loop does not watch the socket yet
  bool will_receive_ = false;           // a task that calls receive() is pending
  bool has_received_ = false;           // bytes have arrived since the last check for silence
  bool has_pinged_ = false;             // that check has sent a ping
  CallId last_call_ = 0;
  std::map<CallId, SharedCall> calls_;
  std::vector<CallId> unsent_calls_;
  std::map<Http2ClientSession::StreamId, CallId> streams_;
};

class MultiplexingClient final : public AsyncClient {
 public:
  explicit MultiplexingClient(Destination to) : to_(std::make_shared<const Destination>(std::move(to))) {}

  Result<ClientResponse> send(const ClientRequest& request, std::stop_token stop) override {
    return to_->http1->send(request, std::move(stop));
  }

  Result<ClientResponse> stream(const ClientRequest& request, OnHeaders on_headers, OnData on_data,
                                std::stop_token stop) override {
    return to_->http1->stream(request, std::move(on_headers), std::move(on_data), std::move(stop));
  }

  void begin(CallLoop& loop, ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    std::shared_ptr<SharedConnection> connection;
    if (request.method == "GET" && request.body.empty() &&
        check_text(request, to_->options.bearer_token).ok())
      contain("thread for a connection", [&] { connection = connection_with_room(loop); });
    if (connection != nullptr)
      connection->add({std::move(request), std::move(on_data), std::move(on_done), std::move(stop)});
    else
      to_->http1->begin(loop, std::move(request), std::move(on_data), std::move(on_done), std::move(stop));
  }

 private:
  std::shared_ptr<SharedConnection> connection_with_room(CallLoop& loop) {
    const std::lock_guard lock(mutex_);
    std::erase_if(connections_, [](const auto& known) { return known.second.expired(); });
    for (const auto& [its_loop, weak] : connections_) {
      if (its_loop != &loop) continue;
      if (auto connection = weak.lock(); connection != nullptr && connection->has_room()) return connection;
    }
    auto connection = std::make_shared<SharedConnection>(loop, to_);
    connections_.emplace_back(&loop, connection);
    connecting_.run([connection] { connection->connect(); });
    return connection;
  }

  const std::shared_ptr<const Destination> to_;
  std::mutex mutex_;
  std::vector<std::pair<const CallLoop*, std::weak_ptr<SharedConnection>>> connections_;  // guarded by mutex_
  StreamThreads connecting_;
};

}  // namespace

Result<std::unique_ptr<AsyncClient>> make_multiplexing_client(const ClientOptions& options,
                                                              std::int64_t ping_after_ms) {
  COX_ASSIGN_OR_RETURN(std::unique_ptr<AsyncClient> http1, make_async_client(options));
  if (!options.base_url.starts_with(kHttps)) return http1;
  return std::unique_ptr<AsyncClient>(
      std::make_unique<MultiplexingClient>(Destination{options, ping_after_ms, std::move(http1)}));
}

}  // namespace coxswain::http
