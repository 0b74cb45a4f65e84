#include "libs/http/http2_streams.h"

#include <algorithm>
#include <list>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"

namespace coxswain::http {
namespace {

// Before it yields to other connections, a connection handles 64 frames, or four requests, or one
// unauthenticated request.
constexpr int kFramesPerTurn = 64, kFramesPerRequest = 16;
// Limits the streams of unauthenticated clients. Streams are cheaper to open than connections, so a flood of
// them would take the connection slots of clients that are still in their handshakes.
constexpr std::size_t kMostStrangersStreams = 4;

// Counts a request in Shared::abandoned from its cancellation until its handler lets go of it.
struct Handling {
  ~Handling() {
    if (budget != nullptr) budget->give(*payer, 1);
  }
  std::shared_ptr<const Payer> payer;
  ByteBudget* budget = nullptr;  // null: the request is not counted
};

// The unsent bytes of an answer. It takes no memory while it is empty, as for an idle watch.
class Unsent {
 public:
  void add(std::vector<Chunk> chunks) {
    const std::size_t bytes = size_of(chunks), own = memory_of(chunks);
    if (bytes == 0) return;
    writes_.push_back({std::move(chunks), own});
    bytes_ += bytes;
    own_bytes_ += own;
  }

  std::size_t read(std::span<char> into) noexcept {
    std::size_t copied = 0;
    while (!writes_.empty()) {
      Write& first = writes_.front();
      Chunk& chunk = first.chunks[next_];
      const std::size_t size = chunk.bytes.copy(into.data() + copied, into.size() - copied, offset_);
      copied += size;
      offset_ += size;
      if (offset_ < chunk.bytes.size()) break;
      bytes_ -= std::exchange(offset_, 0);
      chunk = {};
      if (++next_ < first.chunks.size()) continue;
      next_ = 0;
      own_bytes_ -= first.own_bytes;
      writes_.pop_front();
    }
    return copied;
  }

  std::size_t bytes() const { return bytes_; }          // a chunk counts until all of it is sent
  std::size_t own_bytes() const { return own_bytes_; }  // see memory_of()

 private:
  struct Write {
    std::vector<Chunk> chunks;
    std::size_t own_bytes = 0;
  };
  std::list<Write> writes_;
  std::size_t next_ = 0, offset_ = 0;  // the position in writes_.front()
  std::size_t bytes_ = 0, own_bytes_ = 0;
};

}  // namespace

// Exchanges call a Stream only through a weak pointer, and it ignores them after forget().
class Http2Streams::Stream final : public Responder,
                                   public Http2Session::Body,
                                   public std::enable_shared_from_this<Stream> {
 public:
  Stream(Http2Streams& all, Http2Session::StreamId id)
      : all_(all), shared_(all.loop_.shared), id_(id), payer_(all.connection_.payer()) {}
  ~Stream() override { shared_.places.leave(place_); }

  bool is_strangers() const { return payer_->rank == Rank::kStranger; }
  std::int64_t longest_pause_ms() const { return longest_pause_ms_; }
  bool has_unsent_flood() const { return is_of_flood_ && unsent_.bytes() != 0; }

  // The whole connection is closed when one of its streams loses its connection slot.
  bool take_place() {
    place_ = shared_.places.add(*payer_, all_.connection_.weak_from_this(), all_.loop_.io);
    return place_ != 0;
  }

  void on_head(Request head, std::size_t head_bytes, GateDecision verdict) {
    is_head_ = head.method == "HEAD";
    if (verdict.refusal) return send(std::move(*verdict.refusal));
    if (!shared_.abandoned.take(*payer_, 1))
      return send_error(429, "too many of your cancelled requests are still being handled; try again later");
    shared_.abandoned.give(*payer_, 1);
    incoming_ = std::make_unique<Incoming>(std::move(head), head_bytes,
                                           std::min(verdict.max_body_bytes, shared_.options.max_body_bytes));
    deadline_ms_ = system_clock().now_ms() + shared_.options.body_timeout_ms;
    const Headers& headers = incoming_->request.headers;
    if (!allows_body(parse_uint64(find_header(headers, "Content-Length")).value_or(0)) || !hold_request())
      return;
    if (iequals(find_header(headers, "Expect"), "100-continue")) all_.session_.send_continue(id_);
  }

  void on_data(std::string_view data) {
    if (incoming_ == nullptr || !allows_body(incoming_->request.body.size() + data.size())) return;
    incoming_->request.body.append(data);
    hold_request();
  }

  void on_end() {
    const std::unique_ptr<Incoming> incoming = std::move(incoming_);
    if (incoming == nullptr) return;
    deadline_ms_ = 0;
    incoming->request.has_backlog = all_.loop_.connections.has_many_waiting(*payer_);
    exchange_ =
        std::make_shared<ExchangeImpl>(weak_from_this(), all_.loop_, std::move(incoming->request),
                                       std::move(incoming->held), payer_, all_.connection_.peer_digest());
    auto handling = std::make_shared<Handling>();
    handling->payer = payer_;
    handling_ = handling;
    run_handler(shared_.handler, exchange_, std::move(handling));
  }

  // Releases the request and the answer, and tells the handler that its client is gone.
  void forget() noexcept {
    is_forgotten_ = true;
    incoming_.reset();
    unsent_ = {};
    held_answer_.release();
    held_unread_.release();
    contain("cancelled request", [this] {
      const std::shared_ptr<Handling> handling = std::exchange(handling_, {}).lock();
      if (handling != nullptr && shared_.abandoned.take(*payer_, 1)) handling->budget = &shared_.abandoned;
    });
    if (exchange_ != nullptr) std::exchange(exchange_, nullptr)->mark_closed();
  }

  void check(std::int64_t now_ms) {
    if (is_forgotten_) return;
    if (exchange_ != nullptr && exchange_->cut_off()) return reset();
    if (incoming_ != nullptr) {
      if (now_ms >= deadline_ms_) send_error(408, "the request took too long to arrive");
      return;
    }
    if (unsent_.bytes() == 0 && is_broken_off_) return reset();
    if (unsent_.bytes() == 0 && !is_complete_) return;
    // The stream is reset only at the second periodic check, because curl 7 drops an answer that arrives
    // together with the reset.
    if (was_unread_ && all_.session_.stop_body_if_answered(id_)) {
      forget();
      return all_.connection_.send_soon();
    }
    // See Connection::hold_unread().
    if (std::exchange(was_unread_, true) && !held_unread_.resize(shared_.unread, *payer_, unsent_.bytes()))
      return reset();
    if (deadline_ms_ == 0)
      deadline_ms_ = now_ms + std::max(longest_pause_ms_, shared_.options.write_stall_timeout_ms);
    if (now_ms >= deadline_ms_) reset();
  }

  void drain() {
    const std::shared_ptr<ExchangeImpl> exchange = exchange_;
    if (exchange == nullptr || !is_streaming_) return;
    exchange->mark_closed();  // the producer must stop
    end(*exchange);
  }

  void respond(ExchangeImpl& exchange, Response response) override {
    if (exchange_ == nullptr || is_streaming_) return;
    held_answer_ = exchange.take_held_answer();
    send(std::move(response));
    if (!is_forgotten_) std::exchange(exchange_, nullptr)->mark_done();
  }

  void begin(ExchangeImpl& exchange, int status, Headers headers) override {
    if (exchange_ == nullptr || std::exchange(is_streaming_, true)) return;
    if (status < 200) return reset();
    longest_pause_ms_ = exchange.longest_pause_ms();
    all_.connection_.allow_pause(longest_pause_ms_);
    send_head(status, std::move(headers), !is_head_ && has_body(status));
  }

  void write(ExchangeImpl&, std::vector<Chunk> chunks) override {
    if (exchange_ == nullptr || !is_streaming_) return;
    unsent_.add(std::move(chunks));
    if (!held_answer_.resize(shared_.answers, *payer_, unsent_.own_bytes())) return reset();
    resume();
  }

  void end(ExchangeImpl&) override {
    if (exchange_ == nullptr || !is_streaming_) return;
    is_complete_ = true;
    resume();
    std::exchange(exchange_, nullptr)->mark_done();
  }

  // HTTP/2 has no upgrades: nghttp2 refuses requests with the header Upgrade.
  void upgrade(ExchangeImpl&, Headers, Upgradable::OnBytes) override { reset(); }
  void read_on(const ExchangeImpl&) override {}
  Response own_error(int status, const std::string& message) const override {
    return all_.connection_.own_error(status, message);
  }

  void abort(const ExchangeImpl&) noexcept override {
    if (exchange_ != nullptr && is_streaming_) {
      is_broken_off_ = true;
      return std::exchange(exchange_, nullptr)->mark_closed();
    }
    if (exchange_ != nullptr && !contain("stream", [this] { reset(); })) all_.connection_.close();
  }

  std::size_t read(std::span<char> into) noexcept override {
    const std::size_t copied = unsent_.read(into);
    if (copied != 0) deadline_ms_ = 0;  // only progress extends the deadline
    if (exchange_ != nullptr) exchange_->sent(copied);
    if (unsent_.bytes() == 0) {
      was_unread_ = false;
      held_answer_.release();
      held_unread_.release();
    }
    return copied;
  }

  bool has_ended() const noexcept override { return is_complete_ && !is_forgotten_ && unsent_.bytes() == 0; }

 private:
  struct Incoming {
    Incoming(Request head, std::size_t bytes, std::size_t most)
        : request(std::move(head)), head_bytes(bytes), max_body_bytes(most) {}
    Request request;
    const std::size_t head_bytes, max_body_bytes;
    HeldBytes held;
  };

  // Both functions answer the request if they return false.
  bool allows_body(std::uint64_t bytes) {
    if (bytes <= incoming_->max_body_bytes) return true;
    send_error(413, body_limit_message(incoming_->max_body_bytes));
    return false;
  }
  bool hold_request() {
    if (incoming_->held.resize(shared_.requests, *payer_,
                               incoming_->head_bytes + incoming_->request.body.size()))
      return true;
    send_error(429, kTooManyLargeRequests);
    return false;
  }

  void send_error(int status, const std::string& message) { send(own_error(status, message)); }

  void send(Response response) {
    incoming_.reset();
    deadline_ms_ = 0;
    is_complete_ = true;
    is_of_flood_ = response.is_of_flood;
    if (is_of_flood_) all_.connection_.pace_output();
    if (has_body(response.status)) {
      response.headers.emplace_back("Content-Length", std::to_string(size_of(response.body)));
      if (!is_head_) unsent_.add(std::move(response.body));
    }
    // A refusal is charged to the memory budget, because it may quote a long path. Handlers' answers are
    // already charged.
    if (exchange_ == nullptr && !held_answer_.resize(shared_.answers, *payer_, unsent_.own_bytes()))
      return reset();
    send_head(response.status, std::move(response.headers), unsent_.bytes() != 0);
  }

  void send_head(int status, Headers headers, bool with_body) {
    std::size_t bytes = 0;  // nghttp2 keeps the headers while the socket is blocked
    for (const auto& [name, value] : headers) bytes += sizeof(Header) + name.size() + value.size();
    if (!held_head_.resize(shared_.answers, *payer_, bytes)) return reset();
    headers.emplace_back("Date", http_date());
    all_.session_.answer(id_, status, headers, with_body ? this : nullptr);
    all_.connection_.send_soon();
  }

  void resume() {
    all_.session_.resume(id_);
    all_.connection_.send_soon();
  }

  void reset() {
    if (is_forgotten_) return;
    forget();
    all_.session_.reset(id_);
    all_.connection_.send_soon();
  }

  Http2Streams& all_;
  Shared& shared_;
  const Http2Session::StreamId id_;
  const std::shared_ptr<const Payer> payer_;
  ConnectionId place_ = 0;
  std::unique_ptr<Incoming> incoming_;      // set until the request is complete or refused
  std::shared_ptr<ExchangeImpl> exchange_;  // set until the handler has finished its answer
  std::weak_ptr<Handling> handling_;
  Unsent unsent_;
  HeldBytes held_head_, held_answer_, held_unread_;
  std::int64_t deadline_ms_ = 0;  // for the body, and later for the next read of the client; 0: none
  std::int64_t longest_pause_ms_ = 0;
  bool is_head_ = false;
  bool is_streaming_ = false;
  bool is_of_flood_ = false;
  bool is_complete_ = false;    // the whole answer is queued
  bool is_broken_off_ = false;  // the stream is reset when the client has what was written
  bool is_forgotten_ = false;
  bool was_unread_ = false;  // output has been pending since the last check()
};

Http2Streams::Http2Streams(Connection& connection, IoLoop& loop)
    : connection_(connection), loop_(loop), session_(loop.options.max_header_bytes) {}

void Http2Streams::read_requests() {
  for (work_left_ = kFramesPerTurn; work_left_ > 0 && session_.has_frame() && !connection_.closed();
       --work_left_) {
    const std::size_t decoded = session_.decoded_header_bytes();
    session_.parse_frame();
    // Header compression lets a short frame cause much work, even if it is not a valid request.
    work_left_ -= static_cast<int>((session_.decoded_header_bytes() - decoded) / 512);
    handle_events();
  }
}

std::string Http2Streams::take_output(std::size_t bytes) {
  std::string output = session_.take_output(bytes);
  handle_events();
  return output;
}

void Http2Streams::handle_events() {
  using Type = Http2Session::Event::Type;
  for (Http2Session::Event& event : session_.take_events()) {
    if (connection_.closed()) return;
    if (event.type == Type::kHead) {
      open(event);
      continue;
    }
    const auto found = streams_.find(event.stream);
    if (found == streams_.end()) continue;  // the stream was refused
    Stream& stream = *found->second;
    if (event.type == Type::kData) {
      stream.on_data(event.data);
    } else if (event.type == Type::kEnd) {
      work_left_ -= kFramesPerRequest / 2;
      stream.on_end();
    } else {
      stream.forget();
      if (stream.is_strangers()) --strangers_streams_;
      streams_.erase(found);
    }
  }
}

void Http2Streams::open(Http2Session::Event& event) {
  idle_since_ms_ = header_since_ms_ = 0;
  Result<GateDecision, OwnError> verdict = OwnError{400, "malformed request target"};
  if (!event.head.path.empty()) verdict = connection_.ask_gate(event.head);
  if (connection_.closed()) return;
  if (!verdict.ok()) {
    const OwnError error = verdict.error();
    if (error.status == 401) session_.go_away();  // the client needs a new handshake
    verdict = GateDecision{connection_.own_error(error.status, error.message)};
  }
  const auto stream = std::make_shared<Stream>(*this, event.stream);
  work_left_ -= stream->is_strangers() ? kFramesPerTurn : kFramesPerRequest / 2;
  if ((stream->is_strangers() && strangers_streams_ >= kMostStrangersStreams) || !stream->take_place())
    return session_.refuse(event.stream);
  streams_.emplace(event.stream, stream);
  if (stream->is_strangers()) ++strangers_streams_;
  stream->on_head(std::move(event.head), event.head_bytes, std::move(*verdict));
}

bool Http2Streams::check(std::int64_t now_ms, std::int64_t idle_timeout_ms) {
  for (const auto& [id, stream] : streams_) stream->check(now_ms);
  const auto lasts = [now_ms](bool holds, std::int64_t& since_ms, std::int64_t limit_ms) {
    if (!holds || since_ms == 0) since_ms = holds ? now_ms : 0;
    return holds && now_ms - since_ms >= limit_ms;
  };
  if (lasts(streams_.empty(), idle_since_ms_, idle_timeout_ms)) drain();
  return !lasts(session_.open_header_bytes() != 0, header_since_ms_, loop_.options.header_timeout_ms);
}

std::int64_t Http2Streams::longest_pause_ms() const {
  std::int64_t longest = 0;
  for (const auto& [id, stream] : streams_) longest = std::max(longest, stream->longest_pause_ms());
  return longest;
}

bool Http2Streams::has_unsent_flood() const {
  return std::ranges::any_of(streams_, [](const auto& each) { return each.second->has_unsent_flood(); });
}

void Http2Streams::drain() {
  session_.go_away();
  for (const auto& [id, stream] : streams_) stream->drain();
  connection_.send_soon();
}

// The streams are destroyed only with the connection, because one of them may have called this function.
void Http2Streams::close() noexcept {
  for (const auto& [id, stream] : streams_) stream->forget();
}

}  // namespace coxswain::http
