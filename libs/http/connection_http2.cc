// The part of Connection that moves the bytes of HTTP/2. http2_streams.h has the requests.
#include "libs/http/connection.h"
#include "libs/http/http2_streams.h"

namespace coxswain::http {
namespace {

// Frames are generated only after the socket has accepted the earlier ones. No budget counts this memory, so
// these limits are small.
constexpr std::size_t kOutputBytes = 16 * 1024;
constexpr int kOutputsPerTurn = 2;  // other requests wait for about 0.05 ms behind a large answer
constexpr std::size_t kMostQueuedFrames = 32;

}  // namespace

// Deferring the output lets the answers of several streams share one write.
void Connection::send_soon() {
  if (!driving_ && !closed_ && !write_blocked_) drive_later();
}

// Up to kUsualBytes, an authenticated client is charged only for an incomplete header here. Otherwise it
// would lose all of its watches when its uploads have used up its memory budget.
bool Connection::hold_frames() {
  const Http2Session& session = streams_->session();
  constexpr std::size_t kUsualBytes = 192 * 1024;  // enough for kMostStreams streams and two frames
  if (payer_->rank != Rank::kStranger && session.held_bytes() <= kUsualBytes)
    return held_request_.resize(loop_.shared.requests, *payer_, session.open_header_bytes());
  // Until the first request limits the receive buffer, the kernel enlarges it for a client that sends much.
  if (!has_asked_ && session.received_bytes() > loop_.options.max_header_bytes + 2 * kOutputBytes)
    return false;
  return held_request_.resize(loop_.shared.requests, *payer_, session.held_bytes());
}

void Connection::drive_streams() {
  Http2Session& session = streams_->session();
  // Go's client may not read until its upload makes progress, so incoming frames are parsed even while writes
  // to the socket are blocked. Parsing pauses if too many outgoing frames, such as ping replies, are queued.
  const auto parses_while_blocked = [&] {
    return !closed_ && payer_->rank != Rank::kStranger && session.has_frame() &&
           session.queued_frames() < kMostQueuedFrames;
  };
  if (!flush() && !parses_while_blocked()) return;
  if (!has_turn_) return drive_later();
  streams_->read_requests();
  if (!hold_frames()) return close();
  bool has_more = true;
  for (int round = 0; round < kOutputsPerTurn && has_more && !closed_ && !write_blocked_; ++round) {
    std::string output = streams_->take_output(kOutputBytes);
    has_more = output.size() >= kOutputBytes;
    more_frames_follow_ = has_more;
    if (output.empty()) break;
    answers_payer_ = payer_;
    queue(Chunk::of(std::move(output)));
    flush();
  }
  if (!has_more) set_corked(false);
  if (has_more)
    loop_.connections.end_batch(*payer_, is_in_flood_);
  else if (is_in_flood_)
    is_in_flood_ = streams_->has_unsent_flood();  // the answer may only wait for the client's window
  if (write_blocked_ && parses_while_blocked()) drive_later();
  if (closed_ || write_blocked_) return;
  if (session.is_over()) {
    streams_->close();
    return linger();
  }
  if (has_more || session.has_frame()) drive_later();
}

void Connection::check_streams(std::int64_t now_ms) {
  longest_pause_ms_ = streams_->longest_pause_ms();
  if (!streams_->check(now_ms, idle_timeout_ms()) || !hold_frames()) close();
}

}  // namespace coxswain::http
