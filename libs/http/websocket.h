// WebSocket (RFC 6455) without a socket: the handshake's headers, and frames as bytes. This is the server's
// side, unless a comment says otherwise. std-only header.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/server.h"

namespace coxswain::http::websocket {

enum class Opcode : std::uint8_t {
  kContinuation = 0,
  kText = 1,
  kBinary = 2,
  kClose = 8,
  kPing = 9,
  kPong = 10,
};

// The client asks for a WebSocket instead of an ordinary answer.
bool is_upgrade(const Request& request);

// Returns true if a web page of another origin sent the request. This matters because a browser presents its
// user's client certificate for the requests of any page.
bool is_foreign_page(const Request& request);

struct Handshake {
  Headers headers;       // the headers of the 101 response
  std::string protocol;  // the chosen subprotocol; empty when the client named none
};
// `supported` are the subprotocols that the handler speaks; an empty name allows clients that name none.
// kInvalidArgument: the request is not a WebSocket handshake of version 13 (answer 400). kPermissionDenied:
// none of the client's subprotocols is supported, or a web page of another site asks with a certificate that
// the browser added by itself (answer 403).
Result<Handshake> accept(const Request& request, std::span<const std::string_view> supported);

// The bytes in front of `payload_bytes` of payload. The server sends each message as one frame, unmasked.
std::string frame_head(Opcode opcode, std::size_t payload_bytes);
// A whole close frame; `code` as in RFC 6455, section 7.4.1.
std::string close_frame(std::uint16_t code, std::string_view reason = {});

// For clients: the value of Sec-WebSocket-Accept that answers `key`, and a whole message as one masked frame.
Result<std::string> accept_key(std::string_view key);
std::string masked_frame(Opcode opcode, std::string_view payload, std::uint32_t mask);

// Reads what a client sends. Messages are passed on as they arrive, so a client cannot make the server keep
// more than a control frame.
class FrameReader {
 public:
  // A whole control frame: kClose, kPing or kPong.
  using OnControl = std::function<void(Opcode, std::string payload)>;
  // A piece of a message. `begins`: it is the first one.
  using OnMessage = std::function<void(std::string_view piece, bool begins)>;

  static FrameReader for_client();  // reads what a server sends

  // After an error the connection ends, with close code 1002. Without `on_message`, messages are thrown away.
  Result<void> feed(std::string_view bytes, const OnControl& on_control,
                    const OnMessage& on_message = nullptr);

 private:
  struct Head {
    Opcode opcode = Opcode::kContinuation;
    bool final = false;
    std::uint64_t payload_bytes = 0;
    std::uint8_t mask[4] = {};
  };
  std::string unmask(std::string_view bytes) const;
  Result<bool> parse_head();
  Result<void> check_head() const;
  void finish_frame(const OnControl& on_control);

  std::string head_bytes_;  // the incomplete header of the current frame
  Head head_;
  bool in_payload_ = false;
  bool is_masked_ = true;
  std::uint64_t payload_seen_ = 0;
  std::string control_;      // payload of a control frame
  bool in_message_ = false;  // a message has begun, and its last frame has not ended
};

}  // namespace coxswain::http::websocket
