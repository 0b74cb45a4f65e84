#include "libs/http/connection.h"

#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <charconv>
#include <boost/asio/post.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/log/contain.h"
#include "libs/http/http2_streams.h"
#include "libs/http/unread_limit.h"

namespace coxswain::http {
namespace {

constexpr std::size_t kReadBytes = 16 * 1024;
constexpr std::size_t kMostPongs = 1024;  // pings are ignored above this many unsent pieces
constexpr int kMostIdleWakeUps = 16;
constexpr int kStrangersUnreadBytes = 128 * 1024;  // the initial size of a receive buffer

// Whether the client has closed a connection that the server is not reading at the moment.
bool has_left(int socket) {
  pollfd seen{socket, POLLRDHUP, 0};
  return ::poll(&seen, 1, 0) > 0;
}

}  // namespace

Connection::Connection(IoLoop& loop, boost::asio::ip::tcp::socket socket,
                       std::unique_ptr<Transport> transport, Client client)
    : loop_(loop),
      socket_(std::move(socket)),
      transport_(std::move(transport)),
      reader_({loop.options.max_header_bytes, loop.options.max_body_bytes}),
      client_(std::move(client)),
      payer_(std::make_shared<const Payer>(Payer{client_.address, Rank::kStranger})),
      answers_payer_(payer_) {
  loop_.shared.open.fetch_add(1);
}

Connection::~Connection() { close(); }

void Connection::set_deadline(std::int64_t timeout_ms) {
  deadline_ms_ = timeout_ms == 0 ? 0 : system_clock().now_ms() + timeout_ms;
  read_stage_ = ReadStage::kNone;
}

template <typename Task>
void Connection::contained(Task&& task) noexcept {
  try {
    std::forward<Task>(task)();
  } catch (...) {
    log_contained("connection");
    close();
  }
}

void Connection::take_turn(Step step) {
  if (closed_) return;
  const bool is_paced = (may_be_paced_ || sends_flood_streams()) && loop_.connections.is_paced(*payer_);
  if (!is_paced && loop_.connections.take_turn_now(*payer_)) return use_turn(step);
  contained([&] { wait_for_turn(step); });
}

// Only the queue with the payer's plain name is paced.
std::string Connection::queue_name() const {
  // A client with a token counts as unauthenticated until its first request is read. New connections get a
  // separate queue, so that they do not wait behind older ones from the same address, which many pods may
  // share.
  if (payer_->rank == Rank::kStranger) return has_asked_ ? payer_->name : "new " + payer_->name;
  // The pods of a namespace are one payer. The Leases of one must not wait behind the lists of the others.
  return may_be_paced_ ? payer_->name : ConnectionTurns::unpaced_name(*payer_);
}

void Connection::wait_for_turn(Step step) {
  // A payer's large answers go out one after the other. Side by side, all would be late and keep their
  // memory.
  const std::size_t urgency = step == &Connection::on_writable && sends_in_turns() ? 1 + sent_bytes_ : 0;
  ConnectionTurns::Task task = [weak = weak_from_this(), step] {
    if (const auto self = weak.lock()) self->use_turn(step);
  };
  const bool is_new_http2 = may_be_paced_ && transport_->uses_http2();  // it may bring a Lease
  if ((is_new_http2 || sends_flood_streams()) && loop_.connections.is_paced(*payer_))
    return loop_.connections.add_paced_apart(*payer_, std::move(task));
  loop_.connections.add(payer_->rank, queue_name(), std::move(task), urgency);
}

void Connection::use_turn(Step step) noexcept {
  if (closed_) return;
  has_turn_ = true;
  contained([&] { (this->*step)(); });
  has_turn_ = false;
}

void Connection::start() {
  self_ = shared_from_this();
  contained([this] {
    if (!loop_.shared.places.settle(client_.id, weak_from_this(), loop_.io)) return close();
    peer_ = transport_->peer();
    Request none;
    none.peer = peer_;
    if (!find_payer(none)) return close();
    set_deadline(idle_timeout_ms());  // a paced payer may wait long for this turn
    take_turn(&Connection::on_started);
  });
}

void Connection::on_started() {
  if (transport_->uses_http2()) {
    streams_ = std::make_unique<Http2Streams>(*this, loop_);
    phase_ = Phase::kHttp2;
  }
  if (client_.tls) read_some();  // the first request often comes with the end of the handshake
  drive();
}

void Connection::check(std::int64_t now_ms) {
  if (closed_) {
    on_bytes_ = nullptr;  // close() may have failed to post this cleanup for lack of memory
    self_.reset();
    return;
  }
  if (exchange_ != nullptr && exchange_->cut_off()) return close();
  if (is_abandoned()) return close();
  contained([&] {
    if (!hold_unread()) return close();
    if (phase_ == Phase::kHttp2) check_streams(now_ms);
  });
  if (std::exchange(rests_, false)) {
    write_blocked_ = write_blocked_ && waiting_write_;
    contained([this] { drive(); });
  }
  if (closed_) return;
  // A stream must not outlive the certificate of its client.
  if ((phase_ == Phase::kStreaming || phase_ == Phase::kHttp2) && transport_->peer_has_expired()) drain();
  if (closed_ || deadline_ms_ == 0 || now_ms < deadline_ms_) return;
  if (phase_ == Phase::kReading && !reader_.idle() && !write_blocked_) {
    contained([this] { send_error(408, "the request took too long to arrive"); });
    return;
  }
  close();
}

// A client that half-closes still gets its answer. But a half-close looks the same as a disconnect, and a
// handler that relies on on_closed() could wait forever, for example for a pod that does not answer.
bool Connection::is_abandoned() {
  const bool is_watched = exchange_ != nullptr && exchange_->watches_client();
  if (is_watched && peer_ended_) return true;
  return (is_full_ || (is_watched && holds_enough())) && has_left(socket_.native_handle());
}

// Charges the client for the bytes that it has left unread since the last check. Bytes shared with the store
// count too, because once an object changes, only unread answers keep its old version in memory. Clients that
// read their answers are not charged. Returns false if the memory budget is exhausted.
bool Connection::hold_unread() {
  if (is_postponed_) return true;  // the client has had nothing to read
  if (!std::exchange(was_unread_, unsent_bytes_ != 0)) return true;
  // A piece stays in memory until all of it is sent.
  return held_unread_.resize(loop_.shared.unread, *answers_payer_, unsent_bytes_ + out_offset_);
}

void Connection::drain() {
  contained([this] { end_soon(); });
}

void Connection::end_soon() {
  if (closed_) return;
  if (phase_ == Phase::kHttp2) return streams_->drain();
  if (phase_ == Phase::kReading && reader_.idle() && !has_request_ && out_.empty() && batch_.empty()) {
    close();
  } else if (phase_ == Phase::kStreaming && exchange_ != nullptr) {
    const auto exchange = exchange_;
    exchange->mark_closed();  // the producer must stop
    end(*exchange);
  }
}

void Connection::close() noexcept {
  if (closed_) return;
  closed_ = true;
  loop_.shared.open.fetch_sub(1);
  loop_.shared.places.leave(client_.id);
  if (phase_ != Phase::kLinger) transport_->close_notify();
  boost::system::error_code ignored;
  socket_.close(ignored);
  out_.clear();
  body_.clear();
  if (streams_ != nullptr) streams_->close();
  if (exchange_ != nullptr) {
    exchange_->mark_closed();
    exchange_.reset();
  }
  if (self_ == nullptr) return;
  // on_bytes_ is released later, because methods of this connection are still running. If posting fails for
  // lack of memory, check() releases the connection.
  const bool posted = contain("closing a connection", [this] {
    boost::asio::post(loop_.io, [self = self_] { self->on_bytes_ = nullptr; });
  });
  if (posted) self_.reset();
}

// Does all work that does not block, then waits asynchronously for the socket. A handler that answers at once
// calls this function again through respond(), so it guards against re-entry.
void Connection::drive() {
  if (driving_ || will_drive_ || closed_ || phase_ == Phase::kLinger) return;
  driving_ = true;
  if (phase_ == Phase::kHttp2)
    drive_streams();
  else
    drive_requests();
  driving_ = false;
  // The wait is level-triggered. It would spin if it were armed while the connection reads nothing.
  if (!closed_ && !peer_ended_ && !holds_enough() && phase_ != Phase::kFlushClose && phase_ != Phase::kLinger)
    wait_read();
}

void Connection::drive_requests() {
  while (!closed_ && !will_drive_) {
    if (!flush()) break;
    if (closed_ || phase_ != Phase::kReading) break;
    if (!has_turn_ && (has_request_ || reader_.buffered() > 0)) {
      drive_later();
      break;
    }
    if (has_request_) {
      has_request_ = has_turn_ = false;
      dispatch();
      continue;
    }
    if (reader_.buffered() > 0) {
      const auto state = reader_.step();
      if (state != RequestReader::State::kNeedMore) {
        handle_state(state);
        continue;
      }
    }
    if (peer_ended_) close();  // all requests of the client are answered
    break;
  }
}

// Pipelined requests are handled or refused one at a time. In between, the thread serves its other
// connections.
void Connection::drive_later() {
  if (!std::exchange(will_drive_, true)) wait_for_turn(&Connection::drive_again);
}

void Connection::drive_again() {
  will_drive_ = false;
  drive();
}

// True while a request or an answer is in progress, or while other connections are being served. Bytes that
// arrive now are parsed later.
bool Connection::must_not_parse() const {
  return phase_ != Phase::kReading || has_request_ || will_drive_ || write_blocked_;
}

// When this is true, further requests of a pipelining client stay in the kernel's buffer.
bool Connection::holds_enough() const {
  if (phase_ == Phase::kHttp2) return streams_->session().has_frame();
  return is_full_ || (must_not_parse() && reader_.buffered() > kReadBytes);
}

// The client closed its sending half. Watches end, since most clients that do so are gone; a request
// that was sent whole is still answered.
void Connection::on_peer_end() {
  if (phase_ == Phase::kStreaming || phase_ == Phase::kHttp2 ||
      (phase_ == Phase::kReading && !must_not_parse())) {
    close();
    return;
  }
  peer_ended_ = true;
}

// RFC 9112 section 9.6: closing with unread bytes would reset the connection and lose the answer.
void Connection::linger() {
  if (phase_ != Phase::kLinger) {
    phase_ = Phase::kLinger;
    set_deadline(2'000);
    transport_->close_notify();
    boost::system::error_code ignored;
    socket_.shutdown(boost::asio::ip::tcp::socket::shutdown_send, ignored);
  }
  char discard[kReadBytes];
  for (int round = 0; round < 64; ++round) {  // bounded, so other connections are not starved
    const ssize_t n = recv(socket_.native_handle(), discard, sizeof(discard), MSG_DONTWAIT);
    if (n > 0) continue;
    if (n < 0 && (errno == EAGAIN || errno == EINTR)) break;
    close();
    return;
  }
  wait_read();
}

// A client that has neither presented a certificate nor sent a request gets a short time-out.
std::int64_t Connection::idle_timeout_ms() const {
  const bool may_idle = has_asked_ || !peer_.common_name.empty();
  return may_idle ? loop_.options.idle_timeout_ms : loop_.options.header_timeout_ms;
}

// A deadline covers a whole stage. If each byte reset it, a slow client could keep its connection forever.
void Connection::update_read_deadline() {
  const ReadStage stage = reader_.idle()      ? ReadStage::kIdle
                          : reader_.in_body() ? ReadStage::kBody
                                              : ReadStage::kHeader;
  if (stage == read_stage_) return;
  const ServerOptions& options = loop_.options;
  set_deadline(stage == ReadStage::kIdle   ? idle_timeout_ms()
               : stage == ReadStage::kBody ? options.body_timeout_ms
                                           : options.header_timeout_ms);
  read_stage_ = stage;
}

void Connection::read_some() {
  char buffer[kReadBytes];
  for (int round = 0; round < 16 && !closed_ && !peer_ended_ && !holds_enough(); ++round) {
    std::size_t taken = 0;
    const auto status = transport_->read(buffer, sizeof(buffer), taken);
    if (status == Transport::Status::kWantRead) return;
    if (status == Transport::Status::kWantWrite) {
      wait_write();
      return;
    }
    if (status == Transport::Status::kEnd) {
      on_peer_end();
      return;
    }
    if (status == Transport::Status::kClosed) {
      close();
      return;
    }
    if (phase_ == Phase::kHttp2) {
      streams_->session().feed({buffer, taken});
      continue;
    }
    if (frames_ != nullptr) {
      receive_frames({buffer, taken});
      continue;
    }
    if (on_bytes_) {
      pass_on({buffer, taken});
      continue;
    }
    if (must_not_parse()) {
      reader_.feed_later({buffer, taken});
      if (phase_ == Phase::kStreaming && holds_enough()) return close();
      continue;
    }
    const auto state = reader_.feed({buffer, taken});
    update_read_deadline();
    // The start of a body may come with its header. It is charged later, when judge() knows the payer.
    if (state != RequestReader::State::kHead && !hold_request()) return;
    if (state != RequestReader::State::kNeedMore) {
      handle_state(state);
      return;
    }
    if (taken < sizeof(buffer) && !client_.tls) return;
  }
}

// A client that ends the WebSocket, or breaks its protocol, ends the connection.
void Connection::receive_frames(std::string_view bytes) {
  const Result<void> read = frames_->feed(bytes, [this](websocket::Opcode opcode, std::string payload) {
    if (opcode == websocket::Opcode::kClose) peer_ended_ = true;
    if (opcode != websocket::Opcode::kPing || out_.size() > kMostPongs) return;
    std::string pong = websocket::frame_head(websocket::Opcode::kPong, payload.size()) + payload;
    exchange_->count_framing(pong.size());
    queue(Chunk::of(std::move(pong)));
  });
  if (!read.ok() || peer_ended_) close();
}

void Connection::pass_on(std::string_view bytes) {
  if (!bytes.empty() && exchange_ != nullptr) is_full_ = !on_bytes_(bytes);
}

void Connection::read_on(const ExchangeImpl& exchange) {
  if (closed_ || exchange_.get() != &exchange || !std::exchange(is_full_, false)) return;
  drive();
}

void Connection::handle_state(RequestReader::State state) {
  switch (state) {
    case RequestReader::State::kNeedMore:
      break;
    case RequestReader::State::kHead:
      judge();
      break;
    case RequestReader::State::kContinue:
      queue(Chunk::literal("HTTP/1.1 100 Continue\r\n\r\n"));
      break;
    case RequestReader::State::kRequest:
      has_request_ = true;
      break;
    case RequestReader::State::kError:
      send_error(reader_.error_status(), reader_.error_message());
      break;
  }
}

// The payer can change with each request: a client may send another token, or none. Returns false if the new
// payer may not have another connection.
bool Connection::find_payer(const Request& head) {
  NamedPayer named = loop_.shared.payer_of(head);
  // One refused request must not lower the rank of the watches that share its connection.
  if (named.name.empty() && streams_ != nullptr && streams_->has_known_client()) return true;
  if (named.name.empty()) named = {client_.address, Rank::kStranger};
  if (named.rank == payer_->rank && named.name == payer_->name) return true;
  payer_ = std::make_shared<const Payer>(Payer{std::string(named.name), named.rank});
  held_request_.release();  // hold_request() charges the new payer
  return loop_.shared.places.identify(client_.id, *payer_);
}

// Charges the client for its buffered input, even before that input is parsed as a request.
bool Connection::hold_request() {
  if (held_request_.resize(loop_.shared.requests, *payer_, reader_.held_bytes())) return true;
  send_error(429, kTooManyLargeRequests);
  return false;
}

Result<GateDecision, OwnError> Connection::ask_gate(Request& head) {
  head.peer = peer_;
  head.remote_address = client_.name;
  head.tls = client_.tls;
  if (transport_->peer_has_expired())
    return OwnError{401, "the client certificate has expired: connect again with a new one"};
  const bool is_first = !std::exchange(has_asked_, true);
  GateDecision verdict;
  try {
    if (loop_.shared.gate) verdict = loop_.shared.gate(head);
  } catch (...) {
    log_contained("gate");
    return OwnError{500, "the server failed to handle this request"};
  }
  if (!find_payer(head)) {
    close();
    return verdict;
  }
  if (is_first) loop_.connections.count_first_request(*payer_);
  if (streams_ != nullptr) may_be_paced_ = false;  // from now on, only pace_output() paces it
  if (payer_->rank == Rank::kStranger) loop_.shared.places.heard_from(client_.id);
  if (payer_->rank == Rank::kStranger && is_first)
    limit_unread_bytes(socket_.native_handle(), kStrangersUnreadBytes);
  return verdict;
}

// Called when the headers have arrived. A request that the gate refuses is answered now, and its body is not
// read.
void Connection::judge() {
  is_head_ = reader_.head().method == "HEAD";
  Result<GateDecision, OwnError> verdict = ask_gate(reader_.head());
  if (closed_) return;
  if (!verdict.ok()) return send_error(verdict.error().status, verdict.error().message);
  if (verdict->refusal) return refuse(std::move(*verdict->refusal));
  if (!hold_request()) return;
  handle_state(reader_.step_with_limit(verdict->max_body_bytes));
}

// If the whole body is here already, it is thrown away and the connection goes on. Otherwise the connection
// ends: what the client sends next may be the rest of the body or another request, and the two look the same.
void Connection::refuse(Response refusal) {
  const bool whole = reader_.step() == RequestReader::State::kRequest;
  if (!whole) close_after_flush_ = linger_ = true;
  const std::size_t size = size_of(refusal.body);
  if (!reader_.keep_alive() || loop_.draining.load(std::memory_order_relaxed)) close_after_flush_ = true;
  queue(Chunk::of(head(refusal.status, refusal.headers, static_cast<std::int64_t>(size), false)));
  for (Chunk& chunk : refusal.body) {
    if (!is_head_) queue(std::move(chunk));
  }
  if (whole) {
    reader_.take_request();
    reader_.next();
    drive_later();
  } else {
    reader_.forget_all();
  }
  held_request_.release();
  if (!close_after_flush_) return;
  phase_ = Phase::kFlushClose;
  set_deadline(loop_.options.header_timeout_ms);
}

void Connection::dispatch() {
  Request request = reader_.take_request();
  request.has_backlog = loop_.connections.has_many_waiting(*payer_);
  phase_ = Phase::kHandling;
  longest_pause_ms_ = 0;
  set_deadline(0);
  answers_payer_ = payer_;
  exchange_ = std::make_shared<ExchangeImpl>(weak_from_this(), loop_, std::move(request),
                                             std::move(held_request_), payer_, peer_digest());
  run_handler(loop_.shared.handler, exchange_);
}

std::string Connection::head(int status, const Headers& headers, std::int64_t content_length,
                             bool chunked) const {
  const bool keep =
      reader_.keep_alive() && !close_after_flush_ && !loop_.draining.load(std::memory_order_relaxed);
  std::string text;
  text.reserve(256);
  text.append("HTTP/1.1 ")
      .append(std::to_string(status))
      .append(" ")
      .append(reason_phrase(status))
      .append("\r\n");
  const auto add = [&text](std::string_view name, std::string_view value) {
    text.append(name).append(": ").append(value).append("\r\n");
  };
  for (const auto& [name, value] : headers) add(name, value);
  add("Date", http_date());
  if (chunked)
    add("Transfer-Encoding", "chunked");
  else if (content_length >= 0)
    add("Content-Length", std::to_string(content_length));
  // In a 101 answer, the handshake's headers include the Connection header.
  if (status != 101 && (!keep || reader_.http_1_0())) add("Connection", keep ? "keep-alive" : "close");
  text += "\r\n";
  return text;
}

void Connection::respond(ExchangeImpl& exchange, Response response) {
  if (closed_ || exchange_.get() != &exchange || phase_ != Phase::kHandling) return;
  const std::size_t size = size_of(response.body);
  if (!reader_.keep_alive() || loop_.draining.load(std::memory_order_relaxed)) close_after_flush_ = true;
  const bool no_body = !has_body(response.status);
  may_be_paced_ = response.status == 429;  // write_queued() notices a large answer
  is_in_flood_ = response.is_of_flood;
  held_answer_ = exchange.take_held_answer();
  queue(Chunk::of(
      head(response.status, response.headers, no_body ? -1 : static_cast<std::int64_t>(size), false)));
  if (!is_head_ && !no_body) queue_body(std::move(response.body));
  finish_exchange();
  drive();
}

// Returns false if the client has disconnected.
bool Connection::begin_stream(ExchangeImpl& exchange, int status, const Headers& headers) {
  if (closed_ || exchange_.get() != &exchange || phase_ != Phase::kHandling) return false;
  if (peer_ended_) {  // a half-close ends streams; see on_peer_end()
    close();
    return false;
  }
  longest_pause_ms_ = exchange.longest_pause_ms();
  chunked_ = !reader_.http_1_0() && status != 101;
  if (!chunked_ || loop_.draining.load(std::memory_order_relaxed)) close_after_flush_ = true;
  std::string text = head(status, headers, -1, chunked_);
  exchange.count_framing(text.size());
  queue(Chunk::of(std::move(text)));
  phase_ = Phase::kStreaming;
  may_be_paced_ = false;
  return true;
}

void Connection::begin(ExchangeImpl& exchange, int status, Headers headers) {
  if (!begin_stream(exchange, status, headers)) return;
  const bool upgraded = status == 101;
  // A stream may last for a day. The server must keep reading the socket to notice a disconnect.
  if (!upgraded && holds_enough()) return close();
  if (upgraded) {
    frames_ = std::make_unique<websocket::FrameReader>();
    receive_frames(reader_.take_buffered());  // a client may send before it has read the answer
  }
  drive();
}

void Connection::upgrade(ExchangeImpl& exchange, Headers headers, Upgradable::OnBytes on_bytes) {
  if (!begin_stream(exchange, 101, headers)) return;
  on_bytes_ = std::move(on_bytes);
  pass_on(reader_.take_buffered());
  drive();
}

void Connection::write(ExchangeImpl& exchange, std::vector<Chunk> chunks) {
  if (closed_ || exchange_.get() != &exchange || phase_ != Phase::kStreaming) return;
  const std::size_t size = size_of(chunks);
  if (is_head_) {
    exchange.sent(size);
    return;
  }
  const std::size_t own_bytes = write_blocked_ || size > HeldBytes::kFree ? memory_of(chunks) : 0;
  if (chunked_) {
    char digits[16];
    std::string line(digits, std::to_chars(digits, digits + sizeof(digits), size, 16).ptr);
    line += "\r\n";
    exchange.count_framing(line.size() + 2);
    queue(Chunk::of(std::move(line)));
  }
  for (Chunk& chunk : chunks) queue(std::move(chunk));
  if (chunked_) queue(Chunk::literal("\r\n"));
  drive();
  // The client reads more slowly than the stream is produced. If the budget is exhausted, the connection is
  // closed, and the client can resume the stream where it stopped.
  if (closed_ || !write_blocked_) return;
  unsent_own_bytes_ += own_bytes;
  if (!held_answer_.resize(loop_.shared.answers, *answers_payer_, unsent_own_bytes_)) close();
}

void Connection::end(ExchangeImpl& exchange) {
  if (closed_ || exchange_.get() != &exchange || phase_ != Phase::kStreaming) return;
  if (chunked_ && !is_head_) queue(Chunk::literal("0\r\n\r\n"));
  if (!reader_.keep_alive() || loop_.draining.load(std::memory_order_relaxed)) close_after_flush_ = true;
  finish_exchange();
  drive();
}

void Connection::finish_exchange() {
  exchange_->mark_done();
  exchange_.reset();
  reader_.next();
  phase_ = close_after_flush_ ? Phase::kFlushClose : Phase::kReading;
}

Response Connection::own_error(int status, const std::string& message) const {
  if (loop_.options.on_own_error) loop_.options.on_own_error(status);
  Response error = error_response(status, message);
  if (loop_.shared.label_own_error) loop_.shared.label_own_error(error.headers);
  return error;
}

void Connection::send_error(int status, const std::string& message) {
  Response error = own_error(status, message);
  close_after_flush_ = true;
  linger_ = true;
  queue(Chunk::of(head(status, error.headers, static_cast<std::int64_t>(size_of(error.body)), false)));
  for (Chunk& chunk : error.body) queue(std::move(chunk));
  reader_.forget_all();
  held_request_.release();
  phase_ = Phase::kFlushClose;
  set_deadline(loop_.options.header_timeout_ms);
  drive();
}

// A socket can be ready although the connection cannot make progress. For example, TLS reads nothing until
// the client has read the reply to a key update. To avoid spinning, the connection pauses until the next
// check() after a few such wake-ups.
void Connection::count_wake_up() {
  const std::uint64_t before = std::exchange(moved_bytes_, transport_->moved_bytes());
  idle_wake_ups_ = moved_bytes_ == before ? idle_wake_ups_ + 1 : 0;
  rests_ = idle_wake_ups_ > kMostIdleWakeUps;
}

// read_some() runs only after this wait ends, so TLS cannot buffer new bytes during the wait.
void Connection::wait_read() {
  if (closed_ || waiting_read_ || rests_) return;
  waiting_read_ = true;
  if (phase_ != Phase::kLinger && transport_->pending()) return wait_for_turn(&Connection::on_readable);
  socket_.async_wait(boost::asio::ip::tcp::socket::wait_read,
                     [self = shared_from_this()](const boost::system::error_code& error) {
                       if (error)
                         self->waiting_read_ = false;
                       else
                         self->take_turn(&Connection::on_readable);
                     });
}

void Connection::on_readable() {
  waiting_read_ = false;
  if (phase_ == Phase::kLinger) return linger();
  write_blocked_ = write_blocked_ && waiting_write_;  // TLS may wait to read before it writes
  if (phase_ != Phase::kFlushClose) read_some();
  if (closed_) return;
  count_wake_up();
  drive();
}

void Connection::wait_write() {
  if (closed_ || waiting_write_ || rests_) return;
  waiting_write_ = true;
  socket_.async_wait(boost::asio::ip::tcp::socket::wait_write,
                     [self = shared_from_this()](const boost::system::error_code& error) {
                       if (error)
                         self->waiting_write_ = self->write_blocked_ = false;
                       else
                         self->take_turn(&Connection::on_writable);
                     });
}

void Connection::on_writable() {
  waiting_write_ = write_blocked_ = is_postponed_ = false;
  count_wake_up();
  drive();
}

}  // namespace coxswain::http
