#include "libs/http/http2_connection.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/log/contain.h"
#include "libs/http/curl_server.h"

namespace coxswain::http {
namespace {

constexpr std::size_t kCallsPerConnection = 100;  // RFC 9113 asks servers to allow at least this many
// Go's servers accept 1 MiB of unread bodies on a connection. With more, the handlers that wait could keep
// those that run from getting their bodies.
constexpr std::size_t kSharedBodyBytes = 512 << 10;
constexpr std::size_t kMostIdleBytes = 8 << 20;  // the rest of abandoned answers may still arrive
constexpr int kReadsPerTurn = 16;

Headers fields_of(const ClientRequest& request, const ClientOptions& options) {
  const std::string_view address = std::string_view(options.base_url).substr(sizeof "https://" - 1);
  const std::size_t path = std::min(address.find('/'), address.size());
  Headers fields;
  fields.reserve(request.headers.size() + 7);
  fields.emplace_back(":method", request.method);
  fields.emplace_back(":scheme", "https");
  fields.emplace_back(":authority", address.substr(0, path));
  fields.emplace_back(":path", std::string(address.substr(path)) + ascii_target(request.target));
  fields.emplace_back("user-agent", options.user_agent);
  fields.insert(fields.end(), request.headers.begin(), request.headers.end());
  if (!options.bearer_token.empty()) fields.emplace_back("authorization", "Bearer " + options.bearer_token);
  if (!request.body.empty()) fields.emplace_back("content-length", std::to_string(request.body.size()));
  return fields;
}

Error cancelled() { return make_error(ErrorCode::kCancelled, "cancelled"); }

}  // namespace

Http2Connection::Http2Connection(CallLoop& loop, ClientOptions server, Rules rules)
    : loop_(loop), server_(std::move(server)), rules_(std::move(rules)) {}

bool Http2Connection::has_room(const ClientRequest& request) const {
  return !closed_.stop_requested() && !may_hang_ &&
         calls_.size() < std::min(kCallsPerConnection, session_.most_streams()) &&
         (calls_.empty() || body_bytes_ + request.body.size() <= kSharedBodyBytes);
}

void Http2Connection::add(Call call) {
  const CallId id = ++last_call_;
  check_times_at(call.until_ms);
  send_later();  // no callback may run inside this function
  OpenCall open{std::move(call)};
  open.received_before = received_bytes_;
  if (open.stop.stop_possible()) {
    const CallLoop::Task cancel = step([this, id] { finish(id, cancelled()); });
    open.on_stop = std::make_unique<std::stop_callback<CallLoop::Task>>(
        open.stop, [&loop = loop_, cancel] { loop.post(cancel); });
  }
  unsent_calls_.push_back(id);
  body_bytes_ += calls_.emplace(id, std::move(open)).first->second.request.body.size();
  self_ = shared_from_this();
  idle_until_ms_ = kNever;
}

void Http2Connection::connect() {
  const auto result = std::make_shared<Result<std::unique_ptr<Tunnel>>>(no_memory_for_connection());
  contain("connection", [&] { *result = connect_for_http2(server_, closed_.get_token()); });
  const std::lock_guard lock(closing_);
  if (closed_.stop_requested()) return;  // the loop may be gone
  loop_.post(step([this, result] { result->ok() ? start(std::move(**result)) : close(result->error()); }));
}

void Http2Connection::start(std::unique_ptr<Tunnel> tunnel) {
  tunnel_ = std::move(tunnel);
  send_later();
  if (rules_.ping_after_ms > 0) check_silence_later();
}

// Returns a task that makes a change, sends pending frames, and closes the connection if it is not needed.
CallLoop::Task Http2Connection::step(CallLoop::Task change) {
  return [this, weak = weak_from_this(), change = std::move(change)] {
    const auto alive = weak.lock();
    if (alive == nullptr || closed_.stop_requested()) return;
    const auto work = [&] {
      change();
      if (tunnel_ != nullptr) send();
      if (calls_.empty()) rest_or_close();
    };
    if (!contain("HTTP/2 connection", work)) close(no_memory_for_connection());
  };
}

// All calls that begin in one round of the loop are sent together.
void Http2Connection::send_later() {
  if (will_send_) return;
  loop_.post(step([this] { will_send_ = false; }));
  will_send_ = true;
}

void Http2Connection::receive() {
  for (int i = 0; i < kReadsPerTurn; ++i) {
    input_.clear();
    const Tunnel::Outcome outcome = tunnel_->read(input_);
    if (outcome == Tunnel::Outcome::kNothingYet) return;
    if (outcome == Tunnel::Outcome::kEnd)
      return lose(tunnel_->failure().empty() ? "the server closed it" : tunnel_->failure());
    has_received_ = true;
    received_bytes_ += input_.size();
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

void Http2Connection::send() {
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
    close(no_memory_for_connection());
}

void Http2Connection::open_streams() {
  for (const CallId id : std::exchange(unsent_calls_, {})) {
    const auto found = calls_.find(id);
    if (found == calls_.end()) continue;
    OpenCall& call = found->second;
    if (const auto stream = session_.open(fields_of(call.request, server_), call.request.body)) {
      call.stream = *stream;
      streams_.emplace(*stream, id);
    } else {
      repeat(id, "the server accepts no more streams");
    }
  }
}

void Http2Connection::handle_events() {
  using Type = Http2ClientSession::Event::Type;
  for (Http2ClientSession::Event& event : session_.take_events()) {
    const auto stream = streams_.find(event.stream);
    if (stream == streams_.end()) continue;  // the call has ended
    const CallId id = stream->second;
    ClientResponse& response = calls_.at(id).response;
    if (event.type == Type::kHead) {
      response = {event.status, std::move(event.headers), ""};
      has_answered_ = true;
    } else if (event.type == Type::kData) {
      take_data(id, event.data);
    } else if (event.type == Type::kEnd) {
      finish(id, std::move(response));
    } else if (response.status == 0) {
      repeat(id, "the server reset the stream");
    } else {
      finish(id, lost("the server reset the stream"));
    }
  }
}

void Http2Connection::take_data(CallId id, std::string_view data) {
  OpenCall& call = calls_.at(id);
  const auto refuse = [&](const char* why) {
    finish(id, make_error(ErrorCode::kResourceExhausted, "the answer of " + server_.base_url + why));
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
  if (!wants_more) finish(id, std::move(call.response));
}

// Pings detect a dead connection. TCP alone would need a quarter of an hour, and all new watches on that
// connection would hang meanwhile.
void Http2Connection::check_silence_later() {
  const auto check = [this] {
    if (has_pinged_ && !has_received_) return lose("the server does not answer pings");
    has_pinged_ = !std::exchange(has_received_, false);
    if (has_pinged_) session_.ping();
    check_silence_later();
  };
  loop_.post_after(rules_.ping_after_ms, step(check));
}

// One timer serves all calls. A timer for each call would stay in the loop long after the call.
void Http2Connection::check_times_at(std::int64_t due_ms) {
  if (due_ms >= next_check_ms_) return;
  loop_.post_after(due_ms - system_clock().now_ms(), step([this, due_ms] {
                     if (due_ms == next_check_ms_) check_times();
                   }));
  next_check_ms_ = due_ms;
}

void Http2Connection::check_times() {
  next_check_ms_ = kNever;
  const std::int64_t now_ms = system_clock().now_ms();
  for (auto next = calls_.begin(); next != calls_.end();) {
    const CallId id = next->first;
    if (next->second.until_ms <= now_ms) {
      may_hang_ |= next->second.received_before == received_bytes_;
      finish(id, make_error(ErrorCode::kDeadlineExceeded, "no answer from " + server_.base_url + " in time"));
    }
    next = calls_.upper_bound(id);
  }
  std::int64_t due_ms = kNever;
  for (const auto& [id, call] : calls_) due_ms = std::min(due_ms, call.until_ms);
  check_times_at(due_ms);
}

// A server that has never answered may hang, so its connection is not kept.
void Http2Connection::rest_or_close() {
  const std::int64_t now_ms = system_clock().now_ms();
  idle_until_ms_ = std::min(idle_until_ms_, now_ms + rules_.idle_ms);
  if (idle_until_ms_ <= now_ms || !has_answered_ || !has_room({}) ||
      received_bytes_ - received_at_last_call_ > kMostIdleBytes)
    return close(cancelled());
  check_times_at(idle_until_ms_);
}

Http2Connection::OpenCall Http2Connection::take_call(CallId id) {
  // The session must stop reading the body before the call is moved.
  session_.cancel(calls_.at(id).stream);
  OpenCall call = std::move(calls_.extract(id).mapped());
  streams_.erase(call.stream);
  body_bytes_ -= call.request.body.size();
  received_at_last_call_ = received_bytes_;
  call.on_stop.reset();
  return call;
}

void Http2Connection::finish(CallId id, Result<ClientResponse> outcome) {
  if (calls_.contains(id)) take_call(id).on_done(std::move(outcome));
}

void Http2Connection::repeat(CallId id, const std::string& why) {
  if (!rules_.repeat) return finish(id, lost(why));
  OpenCall call = take_call(id);
  const AsyncClient::OnDone on_done = call.on_done;
  if (!contain("repetition of a call", [&] { rules_.repeat(std::move(call)); }))
    on_done(no_memory_for_connection());
}

void Http2Connection::lose(const std::string& why) {
  // Without its settings, the server has got no request. It does not speak HTTP/2, or has refused our
  // certificate.
  if (!session_.has_settings() || (rules_.repeats_after_loss && has_answered_)) {
    for (auto next = calls_.begin(); next != calls_.end();) {
      const CallId id = next->first;
      if (next->second.response.status == 0) repeat(id, why);
      next = calls_.upper_bound(id);
    }
  }
  close(lost(why));
}

void Http2Connection::close(const Error& error) {
  {
    const std::lock_guard lock(closing_);
    closed_.request_stop();
  }
  if (tunnel_ != nullptr) loop_.forget_socket(tunnel_->fd());
  tunnel_.reset();
  while (!calls_.empty()) finish(calls_.begin()->first, error);
  self_.reset();
}

Error Http2Connection::lost(const std::string& why) const {
  return make_error(ErrorCode::kIo, "lost the connection to " + server_.base_url + ": " + why);
}

}  // namespace coxswain::http
