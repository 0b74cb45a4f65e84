#include "libs/http/kept_connections.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/log/contain.h"
#include "libs/http/answer_reader.h"
#include "libs/http/curl_server.h"
#include "libs/http/http2_connection.h"
#include "libs/http/tunnel.h"

namespace coxswain::http {
namespace {

constexpr int kReadsPerTurn = 16;
constexpr std::int64_t kNever = Http2Connection::kNever;

struct Call : Http2Connection::Call {
  explicit Call(Http2Connection::Call call)
      : Http2Connection::Call(std::move(call)), reader(request.method) {}
  bool is_sent() const { return !text.empty() && sent_bytes == text.size(); }

  std::string text;  // the whole request in HTTP/1.1, once it is being sent; it has taken over the body
  AnswerReader reader;
  std::size_t sent_bytes = 0;
  bool is_abandoned = false;  // the caller does not want the rest of the answer
  bool may_repeat = false;    // it uses a kept connection, on which no byte of the answer has arrived
};

struct Connection {
  ClientOptions server;
  bool repeats_call = false;  // it was opened for the second attempt of its call
  std::unique_ptr<Tunnel> tunnel;
  bool is_open = false;  // the handshake is over
  bool waits_to_write = false;
  bool will_read = false;     // a task that reads is pending
  std::optional<Call> call;   // empty while the connection is idle
  std::int64_t until_ms = 0;  // when its call or its idle time is over
};

Error faulty_answer(const Connection& connection, const Error& error) {
  return make_error(error.code, "the answer of " + connection.server.base_url + " " + error.message);
}

// Returns whether the call is over.
Result<bool> take_answer(Call& call, std::string_view bytes) {
  call.may_repeat = false;
  COX_ASSIGN_OR_RETURN(const bool has_head, call.reader.take_head(bytes));
  if (!has_head) return false;
  ClientResponse& response = call.reader.response();
  const bool streams = response.status / 100 == 2;
  std::string data;
  COX_ASSIGN_OR_RETURN(const bool is_complete, call.reader.take_body(bytes, streams ? data : response.body));
  if (response.body.size() > std::min(call.request.max_body_bytes, kMaxErrorBody))
    return make_error(ErrorCode::kResourceExhausted, "is too large");
  if (data.empty() || call.on_data(data)) return is_complete;
  call.is_abandoned = true;
  return true;
}

}  // namespace

class KeptConnections::Impl {
 public:
  Impl(CallLoop& loop, Limits limits) : loop_(loop), limits_(limits) {}

  void begin(ClientOptions server, Protocols offered, Http2Connection::Call call) {
    server.connect_timeout_ms = 0;  // each call has only its own deadline, also when it is repeated
    if (const auto shared = shared_with_room(server, call.request)) return shared->add(std::move(call));
    check_times_at(call.until_ms);
    const std::optional<Id> kept = take_idle(server);
    if (!kept) return open(std::move(server), offered, Call(std::move(call)), /*repeats=*/false);
    const Id id = *kept;
    Connection& connection = connections_.at(id);
    connection.until_ms = call.until_ms;
    connection.call.emplace(std::move(call)).may_repeat = true;
    // The answer is not read here, because no callback may run inside begin().
    // After an exception, the time-out ends the call.
    contain("request to a server", [&] {
      if (!send(id, connection)) loop_.post(step(id, &Impl::advance));
    });
  }

  void fail_later(AsyncClient::OnDone on_done, Error error) {
    loop_.post([on_done = std::move(on_done), error = std::move(error)] { on_done(error); });
  }

  void close() {
    const Error cancelled = make_error(ErrorCode::kCancelled, "cancelled");
    for (const Shared& known : std::exchange(shared_, {})) {
      if (const auto connection = known.connection.lock()) connection->close(cancelled);
    }
    while (!connections_.empty()) end(connections_.begin()->first, cancelled);
  }

 private:
  using Id = std::uint64_t;
  struct Shared {
    std::weak_ptr<Http2Connection> connection;
    bool takes_calls = true;
  };

  std::shared_ptr<Http2Connection> shared_with_room(const ClientOptions& server,
                                                    const ClientRequest& request) const {
    for (const Shared& known : shared_) {
      if (!known.takes_calls) continue;
      auto connection = known.connection.lock();
      if (connection != nullptr && connection->has_room(request) && connection->server() == server)
        return connection;
    }
    return nullptr;
  }

  // The calls of a burst each open a connection. All but one of these are closed here. A repeated call keeps
  // its connection to itself, and closes it afterwards, so that failing calls leave no connections behind.
  void share(Id id, Connection& opened) {
    Call& call = *opened.call;
    std::shared_ptr<Http2Connection> shared =
        opened.repeats_call ? nullptr : shared_with_room(opened.server, call.request);
    if (shared == nullptr) {
      const auto repeat = [this, server = opened.server](Http2Connection::Call failed) {
        check_times_at(failed.until_ms);
        open(server, Protocols::kHttp1AndHttp2, Call(std::move(failed)), /*repeats=*/true);
      };
      std::erase_if(shared_, [](const Shared& known) { return known.connection.expired(); });
      const Http2Connection::Rules kept{
          .idle_ms = shared_.size() < limits_.idle_connections ? limits_.idle_ms : 0,
          .repeat = repeat,
          .repeats_after_loss = true};
      shared = std::make_shared<Http2Connection>(loop_, opened.server,
                                                 opened.repeats_call ? Http2Connection::Rules() : kept);
      shared_.push_back({shared, !opened.repeats_call});
      shared->start(std::move(opened.tunnel));
    }
    // If add() throws, the call must still be here to get the error.
    shared->add({std::move(call.request), call.on_data, call.on_done, call.until_ms});
    remove(id);
  }

  // Returns a task that does nothing if the connection has been closed meanwhile.
  CallLoop::Task step(Id id, void (Impl::*work)(Id, Connection&)) {
    return [this, id, work] {
      const auto found = connections_.find(id);
      if (found == connections_.end()) return;
      if (!contain("answer of a server", [&] { (this->*work)(id, found->second); }))
        end(id, no_memory_for_connection());
    };
  }

  // Takes the newest connection, so that those of a burst become old and are closed. It must have the same
  // address, trust and credentials.
  std::optional<Id> take_idle(const ClientOptions& server) {
    for (std::size_t i = idle_.size(); i-- > 0;) {
      const Id id = idle_[i];
      const Connection& connection = connections_.at(id);
      if (connection.server != server) continue;
      // A second answer to the previous request must not become the answer to this one.
      input_.clear();
      if (connection.tunnel->read(input_) == Tunnel::Outcome::kNothingYet) {
        std::erase(idle_, id);
        return id;
      }
      remove(id);
    }
    return std::nullopt;
  }

  void open(ClientOptions server, Protocols offered, Call call, bool repeats) {
    const Id id = ++last_id_;
    const std::int64_t until_ms = call.until_ms;
    const auto connected = [this, id](const Result<void>& outcome) {
      if (!outcome.ok()) return end(id, outcome.error());
      step(id, &Impl::start)();
    };
    std::unique_ptr<Tunnel> tunnel;
    Connection* connection = nullptr;
    const bool has_begun = contain("connection", [&] {
      tunnel = begin_connection(loop_, server, offered, connected);
      if (tunnel != nullptr) connection = &connections_[id];
    });
    if (!has_begun || connection == nullptr)
      return fail_later(std::move(call.on_done), no_memory_for_connection());
    *connection = {.server = std::move(server),
                   .repeats_call = repeats,
                   .tunnel = std::move(tunnel),
                   .call = std::move(call),
                   .until_ms = until_ms};
  }

  void start(Id id, Connection& connection) {
    if (connection.tunnel->speaks_http2()) return share(id, connection);
    connection.is_open = true;
    if (!watch(id, connection)) return end(id, no_memory_for_connection());
    advance(id, connection);
  }

  bool watch(Id id, const Connection& connection) {
    return loop_.watch_socket(connection.tunnel->fd(), connection.waits_to_write, step(id, &Impl::advance));
  }

  // Returns false if the request cannot be sent.
  bool send(Id id, Connection& connection) {
    Call& call = *connection.call;
    if (call.text.empty()) {
      call.text = request_text(call.request, connection.server);
      std::string().swap(call.request.body);
    }
    const Result<std::size_t> written =
        connection.tunnel->write(std::string_view(call.text).substr(call.sent_bytes));
    if (!written.ok()) return false;
    call.sent_bytes += *written;
    const bool is_blocked = !call.is_sent();
    return std::exchange(connection.waits_to_write, is_blocked) == is_blocked || watch(id, connection);
  }

  // Sends the rest of the request, and reads the answer. A server may answer before it has read everything.
  void advance(Id id, Connection& connection) {
    const bool has_failed = connection.call && !connection.call->is_sent() && !send(id, connection);
    for (int i = 0; i < kReadsPerTurn; ++i) {
      input_.clear();
      const Tunnel::Outcome outcome = connection.tunnel->read(input_);
      if (outcome == Tunnel::Outcome::kNothingYet && !has_failed) return;
      if (outcome != Tunnel::Outcome::kSome || !connection.call) return lose(id, connection);
      const Result<bool> is_over = take_answer(*connection.call, input_);
      if (!is_over.ok()) return end(id, faulty_answer(connection, is_over.error()));
      if (*is_over) return finish(id, connection);
    }
    // TLS may hold bytes that the socket does not report.
    if (!std::exchange(connection.will_read, true)) loop_.post(step(id, &Impl::advance_again));
  }

  void advance_again(Id id, Connection& connection) {
    connection.will_read = false;
    advance(id, connection);
  }

  void finish(Id id, Connection& connection) {
    Call& call = *connection.call;
    if (call.is_abandoned || !call.reader.keeps_connection() || !call.is_sent())
      return end(id, std::move(call.reader.response()));
    connection.until_ms = system_clock().now_ms() + limits_.idle_ms;
    check_times_at(connection.until_ms);
    idle_.push_back(id);
    Call done = *std::exchange(connection.call, std::nullopt);
    if (idle_.size() > limits_.idle_connections) remove(idle_.front());
    done.on_done(std::move(done.reader.response()));
  }

  // The server has closed the connection, or has sent bytes without a request.
  void lose(Id id, Connection& connection) {
    if (connection.call && connection.call->may_repeat) {
      Connection lost = remove(id);
      lost.call->may_repeat = false;
      lost.call->sent_bytes = 0;
      return open(std::move(lost.server), Protocols::kHttp1, *std::move(lost.call), /*repeats=*/true);
    }
    if (connection.call && connection.call->reader.ends_with_connection())
      return end(id, std::move(connection.call->reader.response()));
    const std::string why = connection.tunnel->failure();
    end(id, make_error(ErrorCode::kIo,
                       "lost the connection to " + connection.server.base_url + ": " +
                           (why.empty() ? "the server has closed it before the end of its answer" : why)));
  }

  // Closes the connection, and gives the outcome to its call if it has one.
  void end(Id id, Result<ClientResponse> outcome) {
    if (!connections_.contains(id)) return;
    const Connection closed = remove(id);
    if (closed.call) closed.call->on_done(std::move(outcome));
  }

  Connection remove(Id id) {
    Connection connection = std::move(connections_.extract(id).mapped());
    std::erase(idle_, id);
    if (connection.is_open) loop_.forget_socket(connection.tunnel->fd());
    connection.tunnel.reset();
    return connection;
  }

  // One timer serves all connections. A timer for each call would stay in the loop long after the call.
  void check_times_at(std::int64_t due_ms) {
    if (due_ms >= next_check_ms_) return;
    loop_.post_after(due_ms - system_clock().now_ms(), [this, due_ms] {
      if (due_ms == next_check_ms_) check_times();
    });
    next_check_ms_ = due_ms;
  }

  void check_times() {
    next_check_ms_ = kNever;
    const std::int64_t now_ms = system_clock().now_ms();
    for (auto next = connections_.begin(); next != connections_.end();) {
      const Id id = next->first;
      if (next->second.until_ms <= now_ms)
        end(id, make_error(ErrorCode::kDeadlineExceeded,
                           "no answer from " + next->second.server.base_url + " in time"));
      next = connections_.upper_bound(id);
    }
    std::int64_t due_ms = kNever;
    for (const auto& [id, connection] : connections_) due_ms = std::min(due_ms, connection.until_ms);
    check_times_at(due_ms);
  }

  CallLoop& loop_;
  const Limits limits_;
  std::map<Id, Connection> connections_;
  std::vector<Id> idle_;        // the oldest first
  std::vector<Shared> shared_;  // the connections with HTTP/2, which are not in connections_
  Id last_id_ = 0;
  std::int64_t next_check_ms_ = kNever;
  std::string input_;
};

KeptConnections::KeptConnections(CallLoop& loop, Limits limits)
    : impl_(std::make_unique<Impl>(loop, limits)) {}
KeptConnections::~KeptConnections() = default;

void KeptConnections::begin(ClientOptions server, Protocols offered, ClientRequest request,
                            Client::OnData on_data, AsyncClient::OnDone on_done) {
  if (const Result<void> checked = check_text(request, server.bearer_token); !checked.ok())
    return impl_->fail_later(std::move(on_done), checked.error());
  const std::int64_t until_ms = system_clock().now_ms() + request.timeout_ms;
  impl_->begin(std::move(server), offered,
               {std::move(request), std::move(on_data), std::move(on_done), until_ms});
}

void KeptConnections::close() { impl_->close(); }

}  // namespace coxswain::http
