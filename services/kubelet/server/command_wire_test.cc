#include "services/kubelet/server/command_wire.h"

#include <catch2/catch.hpp>

#include "libs/http/spdy.h"
#include "services/kubelet/server/command_session.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::string from_hex(std::string_view hex) {
  std::string out;
  for (std::size_t i = 0; i + 1 < hex.size(); i += 2)
    out += static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16));
  return out;
}

// A client's frames that open streams 1, 3, 5 and 7 for errors, input, output and the terminal size.
const std::string kOpenStreams = from_hex(
    "80030001000000280000000100000000000078bbe3c6a7c202a62346703a2b294a4dcc851625aca9a08006000000ffff"
    "800300010000001700000003000000000000c22e555c02cc2e00000000ffff"
    "800300010000001900000005000000000000c22a054ce729f9a52500000000ffff"
    "800300010000001700000007000000000000c22e072c7e80f10d000000ffff");

http::Request request_of(const char* upgrade, const char* header, const char* protocols) {
  http::Request request;
  request.method = "GET";
  request.headers = {{"Upgrade", upgrade}, {"Connection", "Upgrade"}, {header, protocols}};
  if (std::string_view(upgrade) == "websocket")
    request.headers.insert(request.headers.end(), {{"Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="},
                                                   {"Sec-WebSocket-Version", "13"}});
  return request;
}

// A masked frame, as clients send them.
std::string message(const std::string& text, char opcode = 2) {
  return std::string{static_cast<char>(0x80 | opcode), static_cast<char>(0x80 | text.size()), 0, 0, 0, 0} +
         text;
}

struct Heard {
  std::string text, answer;
  Result<void> feed(CommandWire& wire, std::string_view bytes) {
    return wire.feed(
        bytes,
        [this](Channel channel, std::string_view piece, bool ended) {
          if (piece.empty() && !ended) return;
          text +=
              std::to_string(static_cast<int>(channel)) + ":" + std::string(piece) + (ended ? "|" : "") + " ";
        },
        answer);
  }
};

}  // namespace

TEST_CASE("the streams of a command over WebSocket") {
  struct Row {
    const char* protocols;
    std::string sent, heard, output;
    bool wants_status;
  };
  const std::string ends{'\xff', '\x00'};
  for (const Row& row : {
           Row{"v5.channel.k8s.io", message(std::string(1, '\0') + "hello") + message(ends), "0:hello 0:| ",
               std::string("\x82\x03\x01hi", 5), true},
           Row{"x, v4.channel.k8s.io", message(std::string(1, '\4') + "{}"), "4:{} ",
               std::string("\x82\x03\x01hi", 5), true},
           Row{"base64.channel.k8s.io", message("0aGVsbG8=", 1), "0:hello ",
               std::string("\x81\x05\x31"
                           "aGk=",
                           7),
               false},
       }) {
    CAPTURE(row.protocols);
    auto accepted = accept_command(request_of("websocket", "Sec-WebSocket-Protocol", row.protocols), {});
    REQUIRE(accepted.ok());
    Heard heard;
    REQUIRE(heard.feed(*accepted->wire, row.sent).ok());
    CHECK(heard.text == row.heard);
    CHECK(accepted->wire->is_complete());
    CHECK(accepted->wire->wants_status == row.wants_status);
    CHECK(accepted->wire->pack(Channel::kStdout, "hi").substr(0, 7) == row.output);
    CHECK_FALSE(heard.feed(*accepted->wire, message("", 8)).ok());  // a close frame
  }
  const auto unknown = accept_command(request_of("websocket", "Sec-WebSocket-Protocol", "chat"), {});
  CHECK(unknown.error().code == ErrorCode::kPermissionDenied);
}

TEST_CASE("the streams of a command over SPDY") {
  const http::Request request = request_of("SPDY/3.1", "X-Stream-Protocol-Version", "v4.channel.k8s.io");
  auto accepted = accept_command(request, {.input = true, .output = true, .errors = false, .terminal = true});
  REQUIRE(accepted.ok());
  CHECK(http::find_header(accepted->headers, "X-Stream-Protocol-Version") == "v4.channel.k8s.io");
  Heard heard;
  REQUIRE(heard.feed(*accepted->wire, kOpenStreams.substr(0, 100)).ok());
  CHECK_FALSE(accepted->wire->is_complete());
  REQUIRE(heard.feed(*accepted->wire, kOpenStreams.substr(100)).ok());
  CHECK(accepted->wire->is_complete());
  REQUIRE(heard.feed(*accepted->wire, http::spdy::data_frame(3, "ls\n") + http::spdy::data_frame(3, "", true))
              .ok());
  CHECK(heard.text == "0:ls\n 0:| ");
  CHECK(accepted->wire->pack(Channel::kStdout, "hi") == http::spdy::data_frame(5, "hi"));
  CHECK(accepted->wire->pack(Channel::kStderr, "hi").empty());  // a terminal merges stderr into stdout

  CHECK(accept_command(request_of("SPDY/3.1", "X-Stream-Protocol-Version", "v9"), {}).error().code ==
        ErrorCode::kPermissionDenied);
  CHECK(accept_command(http::Request(), {}).error().code == ErrorCode::kInvalidArgument);
}

TEST_CASE("a client receives the result of its command") {
  CHECK(command_status(0) == R"({"metadata":{},"status":"Success"})");
  CHECK(command_status(3) ==
        R"({"metadata":{},"status":"Failure","message":"command terminated with non-zero exit code: 3",)"
        R"("reason":"NonZeroExitCode","details":{"causes":[{"reason":"ExitCode","message":"3"}]}})");
  CHECK(command_status(make_error(ErrorCode::kIo, "gone")) ==
        R"({"metadata":{},"status":"Failure","message":"error executing command in container: gone",)"
        R"("reason":"InternalError","code":500})");
}
