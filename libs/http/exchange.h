// The parts of a server that HTTP/1.1 and HTTP/2 share. ExchangeImpl passes a handler's answer from any
// thread to the I/O thread of its connection.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>
#include <boost/asio/io_context.hpp>

#include "libs/http/byte_budget.h"
#include "libs/http/certificate_digest.h"
#include "libs/http/chunks.h"
#include "libs/http/connection_turns.h"
#include "libs/http/pauses.h"
#include "libs/http/payer.h"
#include "libs/http/places.h"
#include "libs/http/server.h"
#include "libs/http/status_text.h"
#include "libs/http/stream_turns.h"
#include "libs/http/upgrade.h"

namespace coxswain::http {

// The state that all connections of a server share. Thread-safe.
struct Shared {
  Shared(const ServerOptions& o, std::size_t most_connections, Handler handle, Gate judge,
         PayerOf name_payer = nullptr, std::function<void(Headers&)> label = nullptr);
  const ServerOptions options;
  const Handler handler;
  const Gate gate;  // may be empty
  const PayerOf payer_of;
  const std::function<void(Headers&)> label_own_error;  // may be empty; see FrontOptions
  Places places;
  std::atomic<std::size_t> open{0};  // the number of open connections
  ByteBudget requests;               // the bytes of unanswered requests
  ByteBudget answers;                // the unsent bytes of answers
  ByteBudget unread;                 // answers that clients read slowly, including the stored objects in them
  // The number of HTTP/2 requests that were cancelled but are still being handled. Without a limit, a client
  // could pile up work by cancelling each request at once ("rapid reset").
  ByteBudget abandoned;
  Floods floods;
};

struct Timer;  // see exchange.cc

// The state that all connections of one I/O thread share.
struct IoLoop {
  explicit IoLoop(Shared& s);
  Shared& shared;
  const ServerOptions& options;
  boost::asio::io_context io{1};
  std::atomic<bool> draining{false};  // shutting down: no keep-alive, streams end
  std::string joined;                 // a spare buffer that the writing connection borrows
  StreamTurns streams;
  const std::shared_ptr<Timer> streams_due;
  ConnectionTurns connections;
};

class ExchangeImpl;

// Sends the answer of an exchange: an HTTP/1.1 connection, or an HTTP/2 stream. The functions run on the I/O
// thread. They do nothing unless `exchange` is the current exchange, and may throw.
class Responder {
 public:
  virtual ~Responder() = default;
  virtual void respond(ExchangeImpl& exchange, Response response) = 0;
  virtual void begin(ExchangeImpl& exchange, int status, Headers headers) = 0;
  virtual void upgrade(ExchangeImpl& exchange, Headers headers, Upgradable::OnBytes on_bytes) = 0;
  virtual void read_on(const ExchangeImpl& exchange) = 0;
  virtual void write(ExchangeImpl& exchange, std::vector<Chunk> chunks) = 0;
  virtual void end(ExchangeImpl& exchange) = 0;
  virtual void abort(const ExchangeImpl& exchange) noexcept = 0;  // breaks off, so that the client notices
  // Reports an error to ServerOptions::on_own_error, and returns its answer.
  virtual Response own_error(int status, const std::string& message) const = 0;
};

class ExchangeImpl final : public Exchange,
                           public Pausable,
                           public Upgradable,
                           public std::enable_shared_from_this<ExchangeImpl> {
 public:
  ExchangeImpl(std::weak_ptr<Responder> responder, IoLoop& loop, Request request, HeldBytes held,
               std::shared_ptr<const Payer> payer, const CertificateDigest& peer_digest)
      : responder_(std::move(responder)),
        io_(loop.io),
        streams_(loop.streams),
        requests_(loop.shared.requests),
        answers_(loop.shared.answers),
        payer_(std::move(payer)),
        peer_digest_(peer_digest),
        request_(std::move(request)),
        held_request_(std::move(held)) {}

  const Request& request() const override { return request_; }
  Request& mutable_request() override { return request_; }
  void respond(Response response) override;
  bool hold_answer(std::size_t bytes) override;
  bool hold_unpacked_body() override;
  void begin(int status, Headers headers) override;
  bool write(std::vector<Chunk> chunks) override;
  void end() override;
  std::size_t queued_bytes() const override { return queued_.load(std::memory_order_relaxed); }
  void on_drained(std::function<void()> writable) override;
  void on_closed(std::function<void()> closed) override;
  bool closed() const override { return closed_.load(std::memory_order_acquire); }
  void post(std::int64_t delay_ms, std::function<void()> task) override;
  void take_turn(std::int64_t delay_ms, std::function<void()> task) override;
  void upgrade(Headers headers, OnBytes on_bytes) override;
  void read_on() override;
  const CertificateDigest& peer_digest() const { return peer_digest_; }

  // The connection calls these functions on the I/O thread.
  void sent(std::size_t bytes);
  // Counts framing bytes as queued, because sent() subtracts them along with the handler's bytes.
  void count_framing(std::size_t bytes) { queued_.fetch_add(bytes, std::memory_order_relaxed); }
  void mark_closed() noexcept;
  // The handler dropped the exchange. Sends a 500 if it has not answered, and closes in the middle of a
  // stream.
  void dropped() noexcept;
  // The handler threw. Sends `status` if it has not answered, and closes in the middle of an answer.
  void fail(int status, const std::string& message) noexcept;
  // There was no memory to pass something on to the I/O thread: the connection has to end.
  bool cut_off() const { return cut_off_.load(std::memory_order_relaxed); }
  void allow_pauses(std::int64_t longest_ms) override { longest_pause_ms_ = longest_ms; }
  std::int64_t longest_pause_ms() const { return longest_pause_ms_; }
  HeldBytes take_held_answer() { return std::move(held_answer_); }
  // Queued stream tasks keep `token` alive, because they keep the request in memory.
  void share_with_turns(const std::shared_ptr<void>& token) { token_ = token; }
  void mark_done();
  bool done() const { return done_; }
  bool watches_client() const { return when_closed_ != nullptr; }  // its handler has called on_closed()

 private:
  // Runs `task` on the I/O thread. If the task throws, the connection is closed.
  template <typename F>
  void on_io(F task);
  template <typename F>
  void post_to_io(F task) noexcept;
  template <typename F>
  void contained(F& task) noexcept;
  void pack_if_wanted(Response& response);
  bool over() const { return done_ || closed(); }  // I/O thread only
  void cancel_timers();

  std::weak_ptr<Responder> responder_;
  boost::asio::io_context& io_;
  StreamTurns& streams_;
  ByteBudget& requests_;
  ByteBudget& answers_;
  const std::shared_ptr<const Payer> payer_;
  const CertificateDigest peer_digest_;
  Request request_;
  HeldBytes held_request_;  // charged while the request body is in memory
  HeldBytes held_unpacked_;
  HeldBytes held_answer_;  // charged by the producing thread until the connection takes the answer
  std::atomic<std::size_t> queued_{0};
  std::atomic<bool> closed_{false};
  std::atomic<bool> answered_{false};
  std::atomic<bool> cut_off_{false};
  std::atomic<std::int64_t> longest_pause_ms_{0};
  bool done_ = false;
  std::weak_ptr<void> token_;
  std::function<void()> drained_;
  std::function<void()> when_closed_;
  std::vector<std::weak_ptr<Timer>> timers_;
};

// Passes the exchange to the handler. `kept` lives until the handler drops its last reference to the
// exchange.
void run_handler(const Handler& handler, std::shared_ptr<ExchangeImpl> exchange,
                 std::shared_ptr<void> kept = nullptr);

Response error_response(int status, const std::string& message);
constexpr bool has_body(int status) { return status >= 200 && status != 204 && status != 304; }
const std::string& http_date();
std::string status_body(int status, const std::string& message);  // a Kubernetes Status object

}  // namespace coxswain::http
