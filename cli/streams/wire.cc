#include "cli/streams/wire.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::streams {
namespace {

using http::websocket::Opcode;

constexpr std::string_view kChannelTypes[] = {"stdin", "stdout", "stderr", "error", "resize"};
constexpr char kEndOfChannel = '\xff';
constexpr std::size_t kFrameBytes = 32 * 1024;
// A server that sends pings and reads nothing must not fill the memory with answers.
constexpr std::size_t kMostUnsentForAnswers = 1024 * 1024;

}  // namespace

void Wire::queue_frame(Opcode opcode, std::string_view payload) {
  unsent += http::websocket::masked_frame(opcode, payload, static_cast<std::uint32_t>(masks_.next()));
}

void Wire::queue(std::string_view bytes) {
  if (framing_ == Framing::kSpdy)
    unsent += bytes;
  else
    queue_frame(Opcode::kBinary, bytes);
}

StreamId Wire::open(std::string_view type, http::Headers more) {
  if (framing_ == Framing::kChannels)
    return static_cast<StreamId>(std::ranges::find(kChannelTypes, type) - kChannelTypes);
  more.emplace_back("streamType", type);
  queue(spdy_.request_stream(next_, more));
  next_ += 2;
  return next_ - 2;
}

void Wire::send(StreamId stream, std::string_view bytes) {
  for (std::size_t at = 0; at < bytes.size(); at += kFrameBytes) {
    const std::string_view piece = bytes.substr(at, kFrameBytes);
    queue(framing_ == Framing::kChannels ? std::string(1, static_cast<char>(stream)).append(piece)
                                         : http::spdy::data_frame(stream, piece));
  }
}

void Wire::finish(StreamId stream) {
  queue(framing_ == Framing::kChannels ? std::string{kEndOfChannel, static_cast<char>(stream)}
                                       : http::spdy::data_frame(stream, {}, /*last=*/true));
}

void Wire::reset(StreamId stream) { queue(http::spdy::reset_frame(stream)); }

void Wire::keep_alive() {
  // spdy::Session answers every ping, also the answer to a ping. So SPDY gets an empty frame instead.
  if (framing_ == Framing::kSpdy)
    queue(http::spdy::data_frame(1, {}));
  else
    queue_frame(Opcode::kPing, {});
}

Result<void> Wire::feed_spdy(std::string_view bytes, const OnBytes& on_bytes) {
  using Kind = http::spdy::Event::Kind;
  std::string answer;
  const auto take = [&](const http::spdy::Event& event) {
    if (event.kind == Kind::kData || event.kind == Kind::kReset)
      on_bytes(event.stream, event.bytes, event.last);
  };
  const Result<void> fed = spdy_.feed(bytes, take, answer);
  if (!answer.empty() && unsent.size() < kMostUnsentForAnswers) queue(answer);
  return fed;
}

Result<void> Wire::feed(std::string_view bytes, const OnBytes& on_bytes) {
  if (framing_ == Framing::kSpdy) return feed_spdy(bytes, on_bytes);
  Result<void> inner;
  const auto on_control = [&](Opcode opcode, const std::string& payload) {
    if (opcode == Opcode::kClose) server_has_closed_ = true;
    if (opcode == Opcode::kPing && unsent.size() < kMostUnsentForAnswers) queue_frame(Opcode::kPong, payload);
  };
  const auto on_message = [&](std::string_view piece, bool begins) {
    if (framing_ == Framing::kSpdyInWebSocket) {
      if (inner.ok()) inner = feed_spdy(piece, on_bytes);
      return;
    }
    if (begins) arriving_ = static_cast<unsigned char>(piece.front());
    if (piece.size() > (begins ? 1u : 0u)) on_bytes(arriving_, piece.substr(begins ? 1 : 0), false);
  };
  const Result<void> outer = frames_.feed(bytes, on_control, on_message);
  return inner.ok() ? outer : inner;
}

std::optional<Result<int>> read_exit_code(std::string_view text) {
  const Result<json::Value> status = json::parse(text);
  if (!status.ok()) return std::nullopt;
  if (status->get_string("status") == "Success") return Result<int>(0);
  for (const json::Value& cause : json::list_at_path(*status, {"details", "causes"})) {
    const std::int64_t code = parse_int64(cause.get_string("message")).value_or(0);
    // A code such as 256 must not become the exit code 0 of coxctl.
    if (cause.get_string("reason") == "ExitCode" && code != 0)
      return Result<int>(code > 0 && code < 256 ? static_cast<int>(code) : 255);
  }
  return Result<int>(make_error(
      ErrorCode::kInternal, status->get_string("message", "the server reports a failure without a reason")));
}

}  // namespace coxswain::cli::streams
