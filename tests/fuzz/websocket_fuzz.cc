// Fuzzes the input from a WebSocket client. The reader must give the same result however the bytes are
// divided. The first byte chooses the size of the pieces.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/base/check.h"
#include "libs/http/protocol_token.h"
#include "libs/http/websocket.h"

namespace {

namespace websocket = coxswain::http::websocket;

std::string transcript(std::string_view bytes, std::size_t piece) {
  websocket::FrameReader reader;
  std::string seen;
  const websocket::FrameReader::OnControl on_control = [&](websocket::Opcode opcode,
                                                           const std::string& payload) {
    COX_CHECK(payload.size() <= 125);
    seen += "<" + std::to_string(static_cast<int>(opcode)) + " " + payload + ">";
  };
  const websocket::FrameReader::OnMessage on_message = [&](std::string_view part, bool begins) {
    COX_CHECK(!part.empty());  // the kubelet reads the first byte of a message without a check
    seen.append(begins ? "<message>" : "").append(part);
  };
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    if (const auto fed = reader.feed(bytes.substr(at, piece), on_control, on_message); !fed.ok())
      return seen + fed.error().message;
  }
  return seen;
}

// A token among the protocols must never replace the header Authorization.
void check_protocol_token(std::string_view protocols) {
  namespace http = coxswain::http;
  http::Request head{
      .headers = {{"Connection", "Upgrade"}, {"Upgrade", "websocket"}, {"Authorization", "own"}}};
  head.headers.emplace_back("Sec-WebSocket-Protocol",
                            "base64url.bearer.authorization.k8s.io." + std::string(protocols));
  http::move_protocol_token(head);
  COX_CHECK(head.headers.size() == 4 && head.headers[2].second == "own");
  COX_CHECK(!head.headers[3].second.starts_with("base64url.bearer.authorization.k8s.io."));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  COX_CHECK(transcript(bytes, size) == transcript(bytes, 1u + data[0]));
  check_protocol_token(bytes);
  return 0;
}
