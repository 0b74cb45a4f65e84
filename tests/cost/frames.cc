// Measures the cost of the binary protocols: SPDY, WebSocket, gRPC and DNS.
#include <functional>
#include <list>
#include <string>
#include <vector>

#include "libs/common/base/check.h"
#include "libs/grpc/session.h"
#include "libs/http/http2_session.h"
#include "libs/http/spdy.h"
#include "libs/http/websocket.h"
#include "services/dns/message.h"
#include "tests/cost/requests.h"

namespace coxswain::cost {
namespace {

using std::string_literals::operator""s;

std::string big_endian(std::size_t number, int size) {
  std::string out;
  while (size-- > 0) out += static_cast<char>(number >> (8 * size));
  return out;
}

// `read` gets frames that follow each other without anything between them.
Row frames_row(std::string_view name, const Element& frame,
               const std::function<void(std::string_view)>& read) {
  return {name, [=](std::size_t bytes) {
            std::string all;
            for (std::size_t i = 0; all.size() < bytes; ++i) all += frame(i);
            return Work{all.size(), [all, read] { read(all); }};
          }};
}

Element always(const std::string& frame) {
  return [=](std::size_t) { return frame; };
}

void read_spdy(std::string_view bytes) {
  std::string answer;
  COX_CHECK(http::spdy::Session()
                .feed(
                    bytes, [](const http::spdy::Event&) {}, answer)
                .ok());
}

// Returns a frame that opens a stream, with 100 empty headers in an uncompressed zlib block.
std::string new_spdy_stream(std::size_t index) {
  const std::string headers = big_endian(100, 4) + std::string(800, '\0');
  const std::string payload = big_endian(2 * index + 1, 4) + std::string(6, '\0') +
                              (index == 0 ? "\x78\x01" : "") + "\x00\x24\x03\xdb\xfc"s + headers;
  return "\x80\x03\x00\x01"s + big_endian(payload.size(), 4) + payload;
}

void read_web_socket(std::string_view bytes) {
  std::list<std::string> pieces;
  COX_CHECK(http::websocket::FrameReader()
                .feed(
                    bytes, [](auto, const std::string&) {},
                    [&](std::string_view piece, bool) { pieces.emplace_back(piece); })
                .ok());
}

void read_http2(std::string_view bytes) {
  constexpr std::size_t kPiece = 16 * 1024;
  http::Http2Session session(1024);
  session.feed("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0"s);
  for (std::size_t at = 0; at < bytes.size(); at += kPiece) {
    for (session.feed(bytes.substr(at, kPiece)); session.has_frame(); session.take_output(kPiece))
      session.parse_frame();
  }
  COX_CHECK(!session.is_over());
}

// Feeds the reader in chunks of the size of an HTTP/2 frame.
void read_grpc(std::string_view bytes) {
  constexpr std::size_t kPiece = 16 * 1024;
  grpc::MessageReader reader(1024);
  for (std::size_t at = 0; at < bytes.size(); at += kPiece) {
    COX_CHECK(reader.append(bytes.substr(at, kPiece)).ok());
    while (reader.next()) continue;
  }
}

// A DNS message has at most 64 KiB, so the input has several messages. Each record points to a name of
// maximum length.
Work dns_answers(std::size_t bytes) {
  constexpr std::size_t kMostBytes = 48 * 1024;
  std::string name;
  for (int i = 0; i < 127; ++i) name += "a.";
  const std::string record = "\xc0\x0c\x00\x01\x00\x01\0\0\0\0\0\0"s;
  const std::size_t records = kMostBytes / record.size();
  std::string message = dns::make_query(1, {name, dns::kA});
  message.replace(6, 2, big_endian(records, 2));
  for (std::size_t i = 0; i < records; ++i) message += record;
  return {bytes, [message, bytes] {
            for (std::size_t read = 0; read < bytes; read += kMostBytes) {
              COX_CHECK(dns::parse_query(message).has_value());
              COX_CHECK(dns::parse_answer(message, dns::kA).has_value());
            }
          }};
}

}  // namespace

std::vector<Row> frame_rows() {
  const Element fragment = [](std::size_t i) { return (i == 0 ? "\x02"s : "\x00"s) + "\x81mask."; };
  return {frames_row("SPDY: new streams", new_spdy_stream, read_spdy),
          frames_row("SPDY: pings", always("\x80\x03\x00\x06\0\0\0\x04\0\0\0\x01"s), read_spdy),
          frames_row("SPDY: frames of one byte", always(http::spdy::data_frame(1, "x")), read_spdy),
          frames_row("WebSocket: a message in frames of one byte", fragment, read_web_socket),
          frames_row("WebSocket: pings", always("\x89\x80mask"), read_web_socket),
          frames_row("HTTP/2: pings", always("\0\0\x08\x06\0\0\0\0\0pingping"s), read_http2),
          frames_row("gRPC: messages of one byte", always("\0\0\0\0\x01x"s), read_grpc),
          {"DNS: records with long names", dns_answers}};
}

}  // namespace coxswain::cost
