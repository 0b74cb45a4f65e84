#include "services/kubelet/server/command_wire.h"

#include <array>
#include <map>
#include <optional>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/http/spdy.h"
#include "libs/http/websocket.h"

namespace coxswain::kubelet {
namespace {

namespace spdy = http::spdy;
namespace websocket = http::websocket;

Error client_left() { return make_error(ErrorCode::kCancelled, "the client has ended the connection"); }

std::optional<Channel> channel_of_type(std::string_view type) {
  if (type == "stdin") return Channel::kStdin;
  if (type == "stdout") return Channel::kStdout;
  if (type == "stderr") return Channel::kStderr;
  if (type == "error") return Channel::kError;
  if (type == "resize") return Channel::kResize;
  return std::nullopt;
}

// One stream for each channel. The client opens them, and says in a header which is which.
class SpdyWire final : public CommandWire {
 public:
  explicit SpdyWire(const ProcessStreams::Wanted& wanted)
      : expected_(1u + wanted.input + wanted.output + wanted.errors + wanted.terminal) {}

  Result<void> feed(std::string_view bytes, const OnInput& on_input, std::string& answer) override {
    bool leaving = false;
    COX_RETURN_IF_ERROR(session_.feed(
        bytes,
        [&](const spdy::Event& event) {
          if (event.kind == spdy::Event::Kind::kOpened) {
            const auto channel = channel_of_type(http::find_header(event.headers, "streamtype"));
            if (channel) streams_.try_emplace(*channel, event.stream);
          }
          if (event.kind == spdy::Event::Kind::kLeaving) leaving = true;
          for (const auto& [channel, stream] : streams_)
            if (stream == event.stream) on_input(channel, event.bytes, event.last);
        },
        answer));
    if (leaving) return client_left();
    return {};
  }

  bool is_complete() const override { return streams_.size() >= expected_; }

  std::string pack(Channel channel, std::string_view bytes) const override {
    const auto stream = streams_.find(channel);
    return stream == streams_.end() ? std::string() : spdy::data_frame(stream->second, bytes);
  }

  std::string finish() const override {
    std::string out;
    for (const auto& [channel, stream] : streams_) out += spdy::data_frame(stream, {}, true);
    return out;
  }

 private:
  const std::size_t expected_;
  spdy::Session session_;
  std::map<Channel, spdy::StreamId> streams_;
};

struct WebSocketProtocol {
  std::string_view name;
  bool base64 = false;        // messages are text
  bool wants_status = false;  // see CommandWire
  bool can_end = false;       // the client can end a channel
};
constexpr std::array<WebSocketProtocol, 6> kWebSocketProtocols = {{
    {"v5.channel.k8s.io", false, true, true},
    {"v4.channel.k8s.io", false, true, false},
    {"v4.base64.channel.k8s.io", true, true, false},
    {"channel.k8s.io"},
    {"base64.channel.k8s.io", true},
    {""},
}};

// The first byte of each message is the number of its channel, as a digit when messages are text.
class WebSocketWire final : public CommandWire {
 public:
  explicit WebSocketWire(const WebSocketProtocol& protocol) : protocol_(protocol) {
    wants_status = protocol.wants_status;
  }

  Result<void> feed(std::string_view bytes, const OnInput& on_input, std::string& answer) override {
    bool left = false;
    COX_RETURN_IF_ERROR(frames_.feed(
        bytes,
        [&](websocket::Opcode opcode, const std::string& payload) {
          if (opcode == websocket::Opcode::kClose) left = true;
          if (opcode != websocket::Opcode::kPing) return;
          answer += websocket::frame_head(websocket::Opcode::kPong, payload.size()) + payload;
        },
        [&](std::string_view piece, bool begins) { take(piece, begins, on_input); }));
    if (left) return client_left();
    return {};
  }

  std::string pack(Channel channel, std::string_view bytes) const override {
    const auto number = static_cast<char>(channel);
    if (!protocol_.base64)
      return websocket::frame_head(websocket::Opcode::kBinary, bytes.size() + 1) + number +
             std::string(bytes);
    const std::string text = base64_encode(bytes);
    return websocket::frame_head(websocket::Opcode::kText, text.size() + 1) +
           static_cast<char>('0' + number) + text;
  }

  std::string finish() const override {
    constexpr std::uint16_t kNormal = 1000;
    return websocket::close_frame(kNormal);
  }

 private:
  static constexpr std::uint8_t kEnds = 255;  // the next byte is the number of a channel

  void take(std::string_view piece, bool begins, const OnInput& on_input) {
    if (begins) {
      number_ = static_cast<std::uint8_t>(piece.front() - (protocol_.base64 ? '0' : 0));
      undecoded_.clear();
      piece.remove_prefix(1);
    }
    if (piece.empty()) return;
    if (number_ == kEnds && protocol_.can_end) return on_input(static_cast<Channel>(piece.front()), {}, true);
    if (!protocol_.base64) return on_input(static_cast<Channel>(number_), piece, false);
    undecoded_ += piece;
    const std::size_t whole = undecoded_.size() / 4 * 4;
    if (const auto bytes = base64_decode(std::string_view(undecoded_).substr(0, whole)))
      on_input(static_cast<Channel>(number_), *bytes, false);
    undecoded_.erase(0, whole);
  }

  const WebSocketProtocol& protocol_;
  websocket::FrameReader frames_;
  std::uint8_t number_ = 0;  // the channel number of the current message
  std::string undecoded_;    // an incomplete base64 group
};

Result<AcceptedWire> accept_web_socket(const http::Request& request) {
  std::array<std::string_view, kWebSocketProtocols.size()> names;
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = kWebSocketProtocols[i].name;
  COX_ASSIGN_OR_RETURN(websocket::Handshake handshake, websocket::accept(request, names));
  AcceptedWire out;
  out.headers = std::move(handshake.headers);
  for (const WebSocketProtocol& protocol : kWebSocketProtocols)
    if (protocol.name == handshake.protocol) out.wire = std::make_unique<WebSocketWire>(protocol);
  return out;
}

}  // namespace

Result<http::Headers> accept_spdy(const http::Request& request, std::string_view supported) {
  constexpr const char* kVersions = "X-Stream-Protocol-Version";
  if (!iequals(http::find_header(request.headers, "Upgrade"), spdy::kProtocol))
    return make_error(ErrorCode::kInvalidArgument, "unable to upgrade: missing upgrade headers in request");
  std::string offered;
  for (const auto& [name, value] : request.headers) {
    if (!iequals(name, kVersions)) continue;
    for (const std::string& version : split(value, ',')) {
      if (trim(version) == supported)
        return http::Headers{{"Connection", "Upgrade"},
                             {"Upgrade", std::string(spdy::kProtocol)},
                             {kVersions, std::string(supported)}};
    }
    offered += (offered.empty() ? "" : " ") + value;
  }
  return make_error(ErrorCode::kPermissionDenied,
                    "unable to upgrade: unable to negotiate protocol: client supports [" + offered +
                        "], server accepts [" + std::string(supported) + "]");
}

Result<AcceptedWire> accept_command(const http::Request& request, const ProcessStreams::Wanted& wanted) {
  if (websocket::is_upgrade(request)) return accept_web_socket(request);
  AcceptedWire out;
  COX_ASSIGN_OR_RETURN(out.headers, accept_spdy(request, "v4.channel.k8s.io"));
  out.wire = std::make_unique<SpdyWire>(wanted);
  return out;
}

}  // namespace coxswain::kubelet
