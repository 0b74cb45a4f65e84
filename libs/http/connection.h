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

#include "libs/http/exchange.h"
#include "libs/http/request_reader.h"
#include "libs/http/transport.h"
#include "libs/http/unsent_limit.h"
#include "libs/http/websocket.h"

namespace coxswain::http {

class Http2Streams;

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
    bool is_balancer = false;  // a listed load balancer itself, and not one of its clients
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
  Response own_error(int status, const std::string& message) const override;
  void abort(const ExchangeImpl& exchange) noexcept override {
    if (exchange_.get() == &exchange) close();
  }

  // Adds the peer to `head`, asks the gate, and sets payer(). Closes the connection if that payer gets no
  // connection slot.
  Result<GateDecision, OwnError> ask_gate(Request& head);
  CertificateDigest peer_digest() const { return transport_->peer_digest(); }
  const std::shared_ptr<const Payer>& payer() const { return payer_; }
  void send_soon();                            // an HTTP/2 stream has output
  void pace_output() { is_in_flood_ = true; }  // until nothing is left to send; see Response::is_of_flood
  void allow_pause(std::int64_t ms) { longest_pause_ms_ = std::max(longest_pause_ms_, ms); }

 private:
  enum class Phase { kReading, kHandling, kStreaming, kHttp2, kFlushClose, kLinger };
  enum class ReadStage { kNone, kIdle, kHeader, kBody };

  template <typename Task>
  void contained(Task&& task) noexcept;
  using Step = void (Connection::*)();
  void take_turn(Step step);
  std::string queue_name() const;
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
  void queue_body(std::vector<Chunk> body);
  void take_from_body(std::size_t most_chunks);
  void update_unsent_limit();
  bool hold_unread();
  bool sends_in_turns() const;
  bool sends_flood_streams() const { return is_in_flood_ && phase_ == Phase::kHttp2; }
  bool write_queued();
  bool flush();
  void linger();
  void fill_batch(std::size_t most_bytes);
  bool write_batch(std::size_t left_in_turn);
  void set_corked(bool corked);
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
  bool is_corked_ = false;
  bool more_frames_follow_ = false;  // HTTP/2 will write again in its next turn, so the cork stays
  bool driving_ = false;
  bool has_turn_ = false;    // one request may be handled now: see connection_turns.h
  bool will_drive_ = false;  // drive_later() has been called
  bool close_after_flush_ = false;
  bool linger_ = false;       // the client may still be sending: let it read the answer
  bool may_be_paced_ = true;  // false after a small answer, or after a request over HTTP/2
  bool is_in_flood_ = false;  // Response::is_of_flood of the latest answer
  bool is_head_ = false;
  bool chunked_ = false;
  bool waiting_read_ = false;   // waiting for a readable socket, and then for ConnectionTurns
  bool waiting_write_ = false;  // waiting for a writable socket, and then for ConnectionTurns
  bool write_blocked_ = false;
  bool is_postponed_ = false;                // a large answer waits for its first turn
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
  std::vector<Chunk> body_;     // follows out_, beginning at body_next_; see queue_body()
  std::size_t body_next_ = 0;
  std::string batch_;  // small pieces joined, so that TLS records are full
  std::size_t batch_offset_ = 0;
  std::unique_ptr<websocket::FrameReader> frames_;  // set: the connection is a WebSocket until it ends
  Upgradable::OnBytes on_bytes_;                    // set after a protocol upgrade
  bool is_full_ = false;                            // on_bytes_ has asked to pause reading
  std::shared_ptr<ExchangeImpl> exchange_;          // the exchange being answered
  std::shared_ptr<Connection> self_;                // keeps the object alive from start() to close()
};

}  // namespace coxswain::http
