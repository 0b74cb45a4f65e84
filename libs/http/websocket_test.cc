#include "libs/http/websocket.h"

#include <vector>
#include <catch2/catch.hpp>

namespace coxswain::http::websocket {
namespace {

// Builds a client frame, which RFC 6455 requires to be masked.
std::string client_frame(std::uint8_t first_byte, std::string_view payload, std::string_view mask = "abcd") {
  std::string frame = frame_head(static_cast<Opcode>(first_byte & 0x0f), payload.size());
  frame[0] = static_cast<char>(first_byte);
  frame[1] = static_cast<char>(frame[1] | static_cast<char>(0x80));
  frame += mask;
  for (std::size_t i = 0; i < payload.size(); ++i) frame += static_cast<char>(payload[i] ^ mask[i % 4]);
  return frame;
}

struct Received {
  std::vector<std::string> controls;  // "ping:hello"
  Result<void> result;
};

Received read_in_pieces(std::string_view bytes, std::size_t piece) {
  Received received;
  FrameReader reader;
  const auto on_control = [&](Opcode opcode, std::string payload) {
    const char* name = opcode == Opcode::kPing ? "ping:" : opcode == Opcode::kPong ? "pong:" : "close:";
    received.controls.push_back(name + std::move(payload));
  };
  for (std::size_t at = 0; at < bytes.size() && received.result.ok(); at += piece)
    received.result = reader.feed(bytes.substr(at, piece), on_control);
  return received;
}

Request upgrade_request() {
  Request request;
  request.method = "GET";
  request.headers = {{"Host", "cluster.example:6443"},
                     {"Upgrade", "WebSocket"},
                     {"Connection", "keep-alive, Upgrade"},
                     {"Sec-WebSocket-Version", "13"},
                     {"Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="}};
  return request;
}

constexpr std::string_view kLogProtocols[] = {"", "binary.k8s.io", "base64.binary.k8s.io"};

}  // namespace

TEST_CASE("websocket: the handshake answers with the key of RFC 6455") {
  const Result<Handshake> handshake = accept(upgrade_request(), kLogProtocols);
  REQUIRE(handshake.ok());
  CHECK(find_header(handshake->headers, "Sec-WebSocket-Accept") == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
  CHECK(find_header(handshake->headers, "Sec-WebSocket-Protocol").empty());
  CHECK(handshake->protocol.empty());
}

TEST_CASE("websocket: the first supported subprotocol is chosen") {
  struct Case {
    std::string offered;
    bool supported;
    std::string chosen;
  };
  const Case cases[] = {
      {"binary.k8s.io", true, "binary.k8s.io"},
      {"v9.unknown , base64.binary.k8s.io,binary.k8s.io", true, "base64.binary.k8s.io"},
      {"v9.unknown", false, ""},
  };
  for (const Case& test : cases) {
    Request request = upgrade_request();
    request.headers.emplace_back("Sec-WebSocket-Protocol", test.offered);
    const Result<Handshake> handshake = accept(request, kLogProtocols);
    INFO(test.offered);
    REQUIRE(handshake.ok() == (test.supported));
    if (handshake.ok())
      CHECK(handshake->protocol == test.chosen);
    else
      CHECK(handshake.error().code == ErrorCode::kPermissionDenied);
  }
}

TEST_CASE("websocket: pages of other sites may not use a browser's client certificate") {
  struct Case {
    std::string origin;
    std::string user;
    bool allowed;
  };
  const Case cases[] = {
      {"https://evil.example", "admin", false},
      {"https://cluster.example:9999", "admin", false},
      {"https://cluster.example:6443", "admin", true},
      {"http://localhost", "admin", true},
      {"http://localhost:8080", "admin", true},
      {"http://[::1]:8080", "admin", true},
      {"http://localhost.evil.example", "admin", false},
      {"null", "admin", false},
      {"", "admin", true},
      {"https://evil.example", "", true},  // without a certificate, the page needs its own credentials
  };
  for (const Case& test : cases) {
    Request request = upgrade_request();
    request.peer.common_name = test.user;
    if (!test.origin.empty()) request.headers.emplace_back("Origin", test.origin);
    INFO(test.origin << " as " << test.user);
    CHECK(accept(request, kLogProtocols).ok() == test.allowed);
  }
}

TEST_CASE(
    "websocket: a browser's page at another port of its machine is foreign, unless a proxy passes it on") {
  Request request = upgrade_request();
  request.peer.common_name = "admin";
  request.headers.insert(request.headers.end(),
                         {{"Origin", "http://localhost:8080"}, {"User-Agent", "Mozilla/5.0"}});
  CHECK_FALSE(accept(request, kLogProtocols).ok());
  request.headers.emplace_back("X-Forwarded-For", "127.0.0.1");
  CHECK(accept(request, kLogProtocols).ok());
}

TEST_CASE("websocket: a page in plain HTTP is foreign, even at the host and port of the server") {
  for (const std::string scheme : {"http", "https"}) {
    Request request = upgrade_request();
    request.peer.common_name = "admin";
    request.headers.insert(request.headers.end(),
                           {{"Origin", scheme + "://cluster.example:6443"}, {"User-Agent", "Mozilla/5.0"}});
    CHECK(accept(request, kLogProtocols).ok() == (scheme == "https"));
  }
}

TEST_CASE("websocket: messages of every length are thrown away, and control frames after them are read") {
  for (const std::size_t size : {0u, 1u, 125u, 126u, 65'535u, 65'536u}) {
    for (const std::size_t piece : {1u, 3u, 1'000'000u}) {
      const Received received =
          read_in_pieces(client_frame(0x81, std::string(size, 'x')) + client_frame(0x89, "ping"), piece);
      REQUIRE(received.result.ok());
      REQUIRE(received.controls == std::vector<std::string>{"ping:ping"});
    }
  }
  std::string endless = client_frame(0x81, "");
  endless[1] = static_cast<char>(0xff);
  endless.insert(2, std::string(8, '\xff'));  // 2^64 - 1 bytes to come
  CHECK(read_in_pieces(endless + std::string(1'000'000, 'x'), 16'384).result.ok());
}

TEST_CASE("websocket: control frames may come between the frames of a message") {
  const std::string bytes = client_frame(0x02, "one ") + client_frame(0x89, "") + client_frame(0x00, "two ") +
                            client_frame(0x80, "three") + client_frame(0x88, "");
  const Received received = read_in_pieces(bytes, 2);
  REQUIRE(received.result.ok());
  CHECK(received.controls == std::vector<std::string>{"ping:", "close:"});
}

TEST_CASE("websocket: protocol violations are refused") {
  std::string unmasked = frame_head(Opcode::kText, 1) + "x";
  struct Case {
    const char* what;
    std::string bytes;
  };
  const Case cases[] = {
      {"not masked", unmasked},
      {"reserved bit", client_frame(0xc1, "x")},
      {"unknown opcode", client_frame(0x83, "x")},
      {"nothing to continue", client_frame(0x80, "x")},
      {"a message in a message", client_frame(0x01, "x") + client_frame(0x81, "y")},
      {"control frame in pieces", client_frame(0x09, "x")},
      {"long control frame", client_frame(0x89, std::string(126, 'x'))},
  };
  for (const Case& test : cases) {
    INFO(test.what);
    const Received received = read_in_pieces(test.bytes, 7);
    REQUIRE_FALSE(received.result.ok());
    CHECK(received.result.error().code == ErrorCode::kInvalidArgument);
  }
}

TEST_CASE("websocket: a close frame has its code and at most 125 bytes") {
  CHECK(close_frame(1000) == std::string("\x88\x02\x03\xe8", 4));
  CHECK(close_frame(1001, std::string(500, 'x')).size() == 2 + 125);
}

}  // namespace coxswain::http::websocket
