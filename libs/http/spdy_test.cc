#include "libs/http/spdy.h"

#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

using namespace coxswain;
using namespace coxswain::http;

namespace {

std::string from_hex(std::string_view hex) {
  std::string out;
  for (std::size_t i = 0; i + 1 < hex.size(); i += 2)
    out += static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16));
  return out;
}

// These frames were compressed by another zlib implementation. The second frame depends on the first.
const std::string kOpenError = from_hex(
    "80030001000000290000000100000000000078bbe3c6a7c202a6234650ca0a2e294a4dcc851625aca9a08006000000ffff");
const std::string kOpenData =
    from_hex("80030001000000240000000300000000000002651c70124496029532899002bb0894b8992c0c00000000ffff");

struct Client {
  spdy::Session session;
  std::string events, answer;

  Result<void> send(std::string_view bytes) {
    return session.feed(
        bytes,
        [this](const spdy::Event& event) {
          const char* kinds[] = {"open", "data", "reset", "leaving"};
          events += kinds[static_cast<int>(event.kind)] + (" " + std::to_string(event.stream));
          for (const auto& [name, value] : event.headers) events += " " + name + "=" + value;
          if (!event.bytes.empty()) events += " " + std::string(event.bytes);
          events += event.last ? " last\n" : "\n";
        },
        answer);
  }
};

}  // namespace

TEST_CASE("SPDY: streams open, carry data both ways and end") {
  Client client;
  REQUIRE(client.send(kOpenError + kOpenData).ok());
  CHECK(client.events == "open 1 streamtype=error\nopen 3 streamtype=data port=80\n");
  CHECK(client.answer.starts_with(std::string("\x80\x03\x00\x02\x00\x00", 6)));
  client.events.clear();
  REQUIRE(
      client.send(spdy::data_frame(3, "hello") + spdy::data_frame(3, "", true) + spdy::reset_frame(1)).ok());
  CHECK(client.events == "data 3 hello\ndata 3 last\nreset 1 last\n");

  client.answer.clear();
  const std::string ping("\x80\x03\x00\x06\x00\x00\x00\x04\x00\x00\x00\x01", 12);
  REQUIRE(client.send(ping).ok());
  CHECK(client.answer == ping);
}

TEST_CASE("SPDY: frames are parsed however their bytes are split") {
  const std::string all = kOpenError + kOpenData + spdy::data_frame(3, "hello", true);
  Client whole, in_pieces;
  REQUIRE(whole.send(all).ok());
  for (const char c : all) REQUIRE(in_pieces.send({&c, 1}).ok());
  CHECK(in_pieces.answer == whole.answer);
  CHECK(in_pieces.events ==
        "open 1 streamtype=error\nopen 3 streamtype=data port=80\n"
        "data 3 h\ndata 3 e\ndata 3 l\ndata 3 l\ndata 3 o last\n");
}

TEST_CASE("SPDY: invalid frames end the session") {
  // 254 bytes that unpack to 200,000.
  const std::string bomb = from_hex(
      "80030001000000f60000000100000000000078f9e3c6a7c2ecd2410d00200c00b191bde769567081fc8104fe6d720eee7eb45e"
      "3bb2fa"
      "000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000"
      "00000000"
      "000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000"
      "00000000"
      "000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000"
      "00000000"
      "000000000000000000000000000000000000000000000000000000000000000000000000df060000ffff");
  const std::string too_long("\x80\x03\x00\x01\x00\xff\xff\xff", 8);
  const std::string other_version("\x80\x02\x00\x06\x00\x00\x00\x04\x00\x00\x00\x01", 12);
  const std::string too_short("\x80\x03\x00\x01\x00\x00\x00\x04\x00\x00\x00\x01", 12);
  std::string damaged = kOpenError;
  damaged[20] = '\xff';
  for (const std::string& bytes :
       {bomb, too_long, other_version, too_short, damaged, kOpenError + kOpenError}) {
    Client client;
    CHECK_FALSE(client.send(bytes).ok());
  }
}

TEST_CASE("SPDY: many small frames cannot unpack to large headers each") {
  // Frames of the type HEADERS with 60,000 zeros. The second one can be repeated.
  const std::string first = from_hex(
      "80030008000000550000000178daecc13101000000c2a0f54f6d0d0fa0000000000000000000000000000000000000000000"
      "00000000000000000000000000000000000000000000000000000000000000000000000000be0c0000ffff");
  const std::string next = from_hex(
      "800300080000005300000001ecc13101000000c2a0f54f6d0d0fa00000000000000000000000000000000000000000000000"
      "0000000000000000000000000000000000000000000000000000000000000000000000be0c0000ffff");
  Client client;
  CHECK(client.send(first).ok());
  CHECK_FALSE(client.send(next + next).ok());
}
