#include <ctime>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/http/exchange.h"
#include "libs/http/gzip.h"
#include "libs/http/pauses.h"

namespace coxswain::http {

const std::string& http_date() {
  const std::time_t now = static_cast<std::time_t>(system_clock().unix_ms() / 1000);
  thread_local std::time_t cached_at = 0;
  thread_local std::string cached;
  if (now != cached_at) {
    std::tm tm{};
    gmtime_r(&now, &tm);
    char text[64];
    std::strftime(text, sizeof(text), "%a, %d %b %Y %H:%M:%S GMT", &tm);
    cached = text;
    cached_at = now;
  }
  return cached;
}

Response error_response(int status, const std::string& message) {
  Response response{
      status, {{"Content-Type", "application/json"}}, {Chunk::of(status_body(status, message))}};
  if (status == 429 || status == 503) response.headers.emplace_back("Retry-After", "1");
  return response;
}

void run_handler(const Handler& handler, std::shared_ptr<ExchangeImpl> exchange, std::shared_ptr<void> kept) {
  exchange->share_with_turns(kept);
  // The handler's references are counted separately, so that the server notices when the handler drops the
  // exchange.
  std::shared_ptr<Exchange> handed(exchange.get(), [exchange, kept = std::move(kept)](Exchange*) mutable {
    kept.reset();
    exchange->dropped();
  });
  try {
    handler(std::move(handed));
  } catch (const std::bad_alloc&) {
    log_contained("request");
    exchange->fail(503, "the server is out of memory; try again later");
  } catch (...) {
    log_contained("request");
    exchange->fail(500, "the server failed to handle this request");
  }
}

struct Timer {
  explicit Timer(boost::asio::io_context& io, std::int64_t delay_ms)
      : timer(io, std::chrono::milliseconds(delay_ms)) {}
  boost::asio::steady_timer timer;
};

IoLoop::IoLoop(Shared& s)
    : shared(s),
      options(s.options),
      streams(
          [this](std::int64_t delay_ms) {
            if (delay_ms == 0)
              return boost::asio::post(io, [this] { streams.serve(system_clock().now_ms()); });
            streams_due->timer.expires_after(std::chrono::milliseconds(delay_ms));
            streams_due->timer.async_wait([this](const boost::system::error_code& error) {
              if (!error) streams.look(system_clock().now_ms());
            });
          },
          StreamTurns::kAtATime, &system_clock()),
      streams_due(std::make_shared<Timer>(io, 0)),
      connections(
          [this](ConnectionTurns::Task task) { boost::asio::post(io, std::move(task)); },
          [this](ConnectionTurns::Task task) {
            const auto pause = std::make_shared<boost::asio::steady_timer>(
                io, std::chrono::microseconds(ConnectionTurns::kPauseUs));
            pause->async_wait([pause, task = std::move(task)](const boost::system::error_code&) { task(); });
          },
          system_clock(), s.floods) {}

void allow_pauses(Exchange& exchange, std::int64_t longest_ms) {
  if (auto* const able = dynamic_cast<Pausable*>(&exchange)) able->allow_pauses(longest_ms);
}

const CertificateDigest* certificate_digest(const Exchange& exchange) {
  const auto* const own = dynamic_cast<const ExchangeImpl*>(&exchange);
  return own == nullptr || own->request().peer.common_name.empty() ? nullptr : &own->peer_digest();
}

bool upgrade(Exchange& exchange, Headers headers, Upgradable::OnBytes on_bytes) {
  auto* const able = dynamic_cast<Upgradable*>(&exchange);
  if (able != nullptr) able->upgrade(std::move(headers), std::move(on_bytes));
  return able != nullptr;
}

void read_on(Exchange& exchange) {
  if (auto* const able = dynamic_cast<Upgradable*>(&exchange)) able->read_on();
}

template <typename F>
void ExchangeImpl::contained(F& task) noexcept {
  try {
    task();
  } catch (...) {
    log_contained("answer");
    if (const auto responder = responder_.lock()) responder->abort(*this);
  }
}

// Called from any thread. That includes the store's thread, which must survive a lack of memory for one
// answer.
template <typename F>
void ExchangeImpl::post_to_io(F task) noexcept {
  try {
    boost::asio::post(
        io_, [self = shared_from_this(), task = std::move(task)]() mutable { self->contained(task); });
  } catch (...) {
    log_contained("answer");
    cut_off_.store(true, std::memory_order_relaxed);
  }
}

// Runs now when already on the I/O thread: the fast path of handlers that answer at once.
template <typename F>
void ExchangeImpl::on_io(F task) {
  if (io_.get_executor().running_in_this_thread()) {
    task();
  } else {
    post_to_io(std::move(task));
  }
}

void ExchangeImpl::dropped() noexcept {
  if (io_.get_executor().running_in_this_thread() && done_) return;
  // Posted, so that it runs after everything that other threads wrote before they dropped the exchange.
  post_to_io([this] { fail(500, "the server gave no answer to this request"); });
}

void ExchangeImpl::fail(int status, const std::string& message) noexcept {
  const auto responder = responder_.lock();
  if (done_ || closed() || responder == nullptr) return;
  if (answered_.exchange(true)) return responder->abort(*this);
  const auto answer = [&] { responder->respond(*this, responder->own_error(status, message)); };
  contained(answer);
}

bool ExchangeImpl::hold_answer(std::size_t bytes) {
  if (bytes > HeldBytes::kFree) return held_answer_.resize(answers_, *payer_, bytes);
  held_answer_.release();
  return true;
}

bool ExchangeImpl::hold_unpacked_body() {
  return held_unpacked_.resize(requests_, *payer_, request_.body.capacity());
}

// Compresses in the answering thread, so that a large answer does not hold up the I/O thread's other
// connections. The compressed bytes count against the budget; if it is exhausted, the answer goes out
// uncompressed.
void ExchangeImpl::pack_if_wanted(Response& response) {
  if (!should_pack(request_, response)) return;
  ResponsePacker packer(std::move(response), [this](std::size_t bytes) { return hold_answer(bytes); });
  while (packer.pack_slice()) continue;
  response = packer.take();
}

void ExchangeImpl::respond(Response response) {
  if (answered_.exchange(true)) return;
  pack_if_wanted(response);
  if (!hold_answer(memory_of(response.body))) {
    // A write has already been executed, so a 429 would be misleading. The answer is aborted instead. As
    // after a broken connection, the client must check whether the write took effect.
    if (request_.method != "GET" && request_.method != "HEAD") {
      return on_io([self = shared_from_this()] {
        if (auto to = self->responder_.lock()) to->abort(*self);
      });
    }
    held_answer_.release();
    response = {429, {{"Content-Type", "application/json"}, {"Retry-After", "5"}}, {}};
    response.body.push_back(Chunk::of(
        status_body(429, "unread responses use too much server memory; read pending responses, then retry")));
  }
  on_io([self = shared_from_this(), response = std::move(response)]() mutable {
    if (auto to = self->responder_.lock()) to->respond(*self, std::move(response));
  });
}

void ExchangeImpl::begin(int status, Headers headers) {
  if (answered_.exchange(true)) return;
  on_io([self = shared_from_this(), status, headers = std::move(headers)]() mutable {
    if (auto to = self->responder_.lock()) to->begin(*self, status, std::move(headers));
  });
}

void ExchangeImpl::upgrade(Headers headers, OnBytes on_bytes) {
  if (answered_.exchange(true)) return;
  on_io([self = shared_from_this(), headers = std::move(headers), on_bytes = std::move(on_bytes)]() mutable {
    if (auto to = self->responder_.lock()) to->upgrade(*self, std::move(headers), std::move(on_bytes));
  });
}

void ExchangeImpl::read_on() {
  post_to_io([this] {
    if (auto to = responder_.lock()) to->read_on(*this);
  });
}

bool ExchangeImpl::write(std::vector<Chunk> chunks) {
  if (closed_.load(std::memory_order_acquire)) return false;
  const std::size_t size = size_of(chunks);
  if (size == 0) return true;
  queued_.fetch_add(size, std::memory_order_relaxed);
  on_io([self = shared_from_this(), chunks = std::move(chunks)]() mutable {
    if (auto to = self->responder_.lock()) to->write(*self, std::move(chunks));
  });
  return true;
}

void ExchangeImpl::end() {
  on_io([self = shared_from_this()] {
    if (auto to = self->responder_.lock()) to->end(*self);
  });
}

void ExchangeImpl::on_drained(std::function<void()> writable) {
  on_io([self = shared_from_this(), writable = std::move(writable)]() mutable {
    if (self->closed()) return;
    if (self->queued_bytes() == 0) {
      self->post_to_io(std::move(writable));
    } else {
      self->drained_ = std::move(writable);
    }
  });
}

void ExchangeImpl::on_closed(std::function<void()> closed) {
  on_io([self = shared_from_this(), closed = std::move(closed)]() mutable {
    if (self->closed()) {
      self->post_to_io(std::move(closed));
    } else if (!self->done_) {
      self->when_closed_ = std::move(closed);
    }
  });
}

void ExchangeImpl::post(std::int64_t delay_ms, std::function<void()> task) {
  if (delay_ms <= 0) return post_to_io(std::move(task));
  post_to_io([this, delay_ms, task = std::move(task)]() mutable {
    if (over()) return;
    auto timer = std::make_shared<Timer>(io_, delay_ms);
    std::erase_if(timers_, [](const std::weak_ptr<Timer>& past) { return past.expired(); });
    timers_.push_back(timer);
    timer->timer.async_wait(
        [timer, weak = weak_from_this(), task = std::move(task)](const boost::system::error_code& error) {
          const auto self = weak.lock();
          if (!error && self != nullptr && !self->over()) self->contained(task);
        });
  });
}

void ExchangeImpl::take_turn(std::int64_t delay_ms, std::function<void()> task) {
  const bool added = contain("turn of a stream", [&] {
    streams_.add(
        system_clock().now_ms() + delay_ms,
        [self = shared_from_this(), token = token_.lock(), task = std::move(task)]() mutable {
          self->contained(task);
        },
        payer_->name);
  });
  if (!added) cut_off_.store(true, std::memory_order_relaxed);
}

// A delayed task may wait for a day, so it is dropped when the client leaves, with all that it refers to.
void ExchangeImpl::cancel_timers() {
  for (const std::weak_ptr<Timer>& each : std::exchange(timers_, {})) {
    if (const auto timer = each.lock()) timer->timer.cancel();
  }
}

void ExchangeImpl::sent(std::size_t bytes) {
  const std::size_t before = queued_.load(std::memory_order_relaxed);
  const std::size_t left =
      queued_.fetch_sub(std::min(bytes, before), std::memory_order_relaxed) - std::min(bytes, before);
  if (left == 0 && drained_) post_to_io(std::exchange(drained_, nullptr));
}

void ExchangeImpl::mark_done() {
  done_ = true;
  drained_ = nullptr;
  cancel_timers();
  // The callback often owns this exchange, which is still on the stack. So it is destroyed later.
  if (when_closed_ && !closed()) post_to_io([forgotten = std::exchange(when_closed_, nullptr)] {});
}

void ExchangeImpl::mark_closed() noexcept {
  closed_.store(true, std::memory_order_release);
  drained_ = nullptr;
  contain("timers", [this] { cancel_timers(); });
  if (!when_closed_) return;
  // The callback may keep this exchange alive, so it must run. If posting it fails, it runs at once.
  const auto tell = [self = shared_from_this()] {
    if (auto closed = std::exchange(self->when_closed_, nullptr)) closed();
  };
  const bool posted = contain("disconnect callback", [&] {
    boost::asio::post(io_, [tell] { contain("disconnect callback", tell); });
  });
  if (!posted) contain("disconnect callback", tell);
}

}  // namespace coxswain::http
