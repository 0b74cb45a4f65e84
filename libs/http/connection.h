// One client connection, after its handshake: reads requests, hands them to the handler, writes answers in
// order. Lives on one I/O thread; only ExchangeImpl crosses threads, by posting to that thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "libs/http/byte_budget.h"
#include "libs/http/connection_turns.h"
#include "libs/http/pauses.h"
#include "libs/http/payer.h"
#include "libs/http/places.h"
#include "libs/http/request_reader.h"
#include "libs/http/server.h"
#include "libs/http/stream_turns.h"
#include "libs/http/transport.h"
#include "libs/http/unsent_limit.h"
#include "libs/http/upgrade.h"
#include "libs/http/websocket.h"

namespace coxswain::http {

// The state that all connections of a server share. Thread-safe.
struct Shared {
  Shared(const ServerOptions& o, std::size_t most_connections, Handler handle, Gate judge,
         PayerOf name_payer = nullptr);
  const ServerOptions options;
  const Handler handler;
  const Gate gate;  // may be empty
  const PayerOf payer_of;
  Places places;
  std::atomic<std::size_t> open{0};  // the number of open connections
  ByteBudget requests;               // the bytes of unanswered requests
  ByteBudget answers;                // the unsent bytes of answers
  ByteBudget unread;                 // answers that clients read slowly, including the stored objects in them
  // The number of HTTP/2 requests that were cancelled but are still being handled. Without a limit, a client
  // could pile up work by cancelling each request at once ("rapid reset").
  ByteBudget abandoned;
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
class Http2Streams;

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
  virtual void report_own_error(int status) const = 0;            // see ServerOptions::on_own_error
};

// An error that the server answers by itself.
struct OwnError {
  int status = 500;
  std::string message;
};
inline constexpr const char* kTooManyLargeRequests =
    "the server is receiving too many large requests; try again later";

class Connection final : public Guest, public Responder, public std::enable_shared_from_this<Connection> {
 public:
  struct Client {
    ConnectionId id = 0;
    std::string name;     // "127.0.0.1:4711"
    std::string address;  // see address_group()
    bool tls = false;
  };
  Connection(IoLoop& loop, boost::asio::ip::tcp::socket socket, std::unique_ptr<Transport> transport,
             Client client);
  ~Connection() override;

  // An exception in these functions or in the answer functions below ends only this connection.
  void start();
  // Called about twice a second. Closes the connection if a deadline has passed.
  void check(std::int64_t now_ms);
  // Shutting down: ends streams and idle connections; answers in flight go out.
  void drain();
  void close() noexcept override;
  bool closed() const { return closed_; }

  void respond(ExchangeImpl& exchange, Response response) override;
  void begin(ExchangeImpl& exchange, int status, Headers headers) override;
  void upgrade(ExchangeImpl& exchange, Headers headers, Upgradable::OnBytes on_bytes) override;
  void read_on(const ExchangeImpl& exchange) override;
  void write(ExchangeImpl& exchange, std::vector<Chunk> chunks) override;
  void end(ExchangeImpl& exchange) override;
  void report_own_error(int status) const override;
  void abort(const ExchangeImpl& exchange) noexcept override {
    if (exchange_.get() == &exchange) close();
  }

  // Adds the peer to `head`, asks the gate, and sets payer(). Closes if that payer has no place.
  Result<Verdict, OwnError> ask_gate(Request& head);
  const std::shared_ptr<const Payer>& payer() const { return payer_; }
  void send_soon();  // an HTTP/2 stream has output
  void allow_pause(std::int64_t ms) { longest_pause_ms_ = std::max(longest_pause_ms_, ms); }

 private:
  enum class Phase { kReading, kHandling, kStreaming, kHttp2, kFlushClose, kLinger };
  enum class ReadStage { kNone, kIdle, kHeader, kBody };

  template <typename Task>
  void contained(Task&& task) noexcept;
  using Step = void (Connection::*)();
  void take_turn(Step step);
  void wait_for_turn(Step step);
  void use_turn(Step step) noexcept;
  void end_soon();
  void on_started();
  void on_readable();
  void on_writable();
  void drive_again();
  void drive();
  void drive_requests();
  void drive_streams();
  bool hold_frames();
  void check_streams(std::int64_t now_ms);
  std::int64_t idle_timeout_ms() const;
  void drive_later();
  void read_some();
  void handle_state(RequestReader::State state);
  bool find_payer(const Request& head);
  bool hold_request();
  void judge();
  void refuse(Response refusal);
  void dispatch();
  void finish_exchange();
  void send_error(int status, const std::string& message);
  void queue(Chunk chunk);
  void update_unsent_limit();
  bool hold_unread();
  bool flush();
  void linger();
  bool write_batch();
  void wait_read();
  void wait_write();
  void count_wake_up();
  void set_deadline(std::int64_t timeout_ms);
  void update_read_deadline();
  bool must_not_parse() const;
  bool holds_enough() const;
  void on_peer_end();
  bool is_abandoned();
  bool begin_stream(ExchangeImpl& exchange, int status, const Headers& headers);
  void receive_frames(std::string_view bytes);
  void pass_on(std::string_view bytes);
  std::string head(int status, const Headers& headers, std::int64_t content_length, bool chunked) const;

  IoLoop& loop_;
  boost::asio::ip::tcp::socket socket_;
  std::unique_ptr<Transport> transport_;
  RequestReader reader_;
  Phase phase_ = Phase::kReading;
  const Client client_;
  PeerIdentity peer_;
  std::shared_ptr<const Payer> payer_;          // pays for the connection and the request being read
  std::shared_ptr<const Payer> answers_payer_;  // pays for queued output, possibly of the previous request
  HeldBytes held_request_;
  HeldBytes held_answer_;
  HeldBytes held_unread_;
  std::size_t unsent_own_bytes_ = 0;  // the memory_of() a stream's queued chunks
  std::size_t unsent_bytes_ = 0;      // all queued bytes
  std::size_t sent_bytes_ = 0;        // bytes sent since the queue was last empty
  static constexpr std::size_t kNotStalled = static_cast<std::size_t>(-1);
  std::size_t stalled_at_ = kNotStalled;  // sent_bytes_ when the socket last blocked
  int unsent_limit_ = kLeastUnsentBytes;
  bool closed_ = false;
  bool driving_ = false;
  bool has_turn_ = false;    // one request may be handled now: see connection_turns.h
  bool will_drive_ = false;  // drive_later() has been called
  bool close_after_flush_ = false;
  bool linger_ = false;  // the client may still be sending: let it read the answer
  bool is_head_ = false;
  bool chunked_ = false;
  bool waiting_read_ = false;   // waiting for a readable socket, and then for a turn
  bool waiting_write_ = false;  // waiting for a writable socket, and then for a turn
  bool write_blocked_ = false;
  bool rests_ = false;                       // waits for check() instead of the socket
  bool was_unread_ = false;                  // output has been pending since the last check()
  int idle_wake_ups_ = 0;                    // consecutive wake-ups without progress: see count_wake_up()
  std::uint64_t moved_bytes_ = 0;            // the transport's moved_bytes() at the last wake-up
  bool has_request_ = false;                 // a request was read and waits for dispatch
  bool has_asked_ = false;                   // at least one request has come
  bool peer_ended_ = false;                  // the client sends no more, but may await answers
  ReadStage read_stage_ = ReadStage::kNone;  // the stage that deadline_ms_ limits; kNone: not a read
  std::int64_t deadline_ms_ = 0;             // 0: none
  std::int64_t longest_pause_ms_ = 0;        // how long a stream's client may pause; see allow_pauses()

  std::unique_ptr<Http2Streams> streams_;  // set if the client has chosen HTTP/2
  std::deque<Chunk> out_;
  std::size_t out_offset_ = 0;  // the offset into out_.front()
  std::string batch_;           // small pieces joined, so that TLS records are full
  std::size_t batch_offset_ = 0;
  std::unique_ptr<websocket::FrameReader> frames_;  // set: the connection is a WebSocket until it ends
  Upgradable::OnBytes on_bytes_;                    // set after a protocol upgrade
  bool is_full_ = false;                            // on_bytes_ has asked to pause reading
  std::shared_ptr<ExchangeImpl> exchange_;          // the exchange being answered
  std::shared_ptr<Connection> self_;                // keeps the object alive from start() to close()
};

class ExchangeImpl final : public Exchange,
                           public Pausable,
                           public Upgradable,
                           public std::enable_shared_from_this<ExchangeImpl> {
 public:
  ExchangeImpl(std::weak_ptr<Responder> responder, IoLoop& loop, Request request, HeldBytes held,
               std::shared_ptr<const Payer> payer)
      : responder_(std::move(responder)),
        io_(loop.io),
        streams_(loop.streams),
        answers_(loop.shared.answers),
        payer_(std::move(payer)),
        request_(std::move(request)),
        held_request_(std::move(held)) {}

  const Request& request() const override { return request_; }
  Request& mutable_request() override { return request_; }
  void respond(Response response) override;
  bool hold_answer(std::size_t bytes) override;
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
  // Queued turns keep `token` alive, because they keep the request in memory.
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
  ByteBudget& answers_;
  const std::shared_ptr<const Payer> payer_;
  Request request_;
  HeldBytes held_request_;  // charged while the request body is in memory
  HeldBytes held_answer_;   // charged by the producing thread until the connection takes the answer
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

// Passes the exchange to the handler. `kept` is released when the handler has let go of the exchange.
void run_handler(const Handler& handler, std::shared_ptr<ExchangeImpl> exchange,
                 std::shared_ptr<void> kept = nullptr);

Response error_response(int status, const std::string& message);
constexpr bool has_body(int status) { return status >= 200 && status != 204 && status != 304; }
const std::string& http_date();
std::size_t size_of(const std::vector<Chunk>& chunks);
// The memory that only these chunks keep alive. A chunk that points into the store counts only with its entry
// in the list.
std::size_t memory_of(const std::vector<Chunk>& chunks);
const char* reason_phrase(int status);
std::string status_body(int status, const std::string& message);  // a Kubernetes Status object

}  // namespace coxswain::http
