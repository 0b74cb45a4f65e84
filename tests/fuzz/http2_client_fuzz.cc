// Fuzzes what an HTTP/2 server sends to two requests. An answer has one head, which comes before its data and
// its end. The first byte chooses the size of the pieces.
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "libs/common/base/check.h"
#include "libs/http/http2_client_session.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using coxswain::http::Http2ClientSession;
  using Type = Http2ClientSession::Event::Type;
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  Http2ClientSession session;
  static const std::string large(70'000, 'x');  // more than the first window of flow control
  for (const std::string_view body : {std::string_view(), std::string_view(large)}) {
    const char* const method = body.empty() ? "GET" : "POST";
    session.open({{":method", method}, {":scheme", "https"}, {":authority", "h"}, {":path", "/"}}, body);
  }
  std::set<Http2ClientSession::StreamId> answered;
  for (std::size_t at = 0, piece = 1u + data[0]; at < bytes.size(); at += piece) {
    session.take_output();
    session.feed(bytes.substr(at, piece));
    for (const Http2ClientSession::Event& event : session.take_events()) {
      if (event.type == Type::kHead) COX_CHECK(answered.insert(event.stream).second);
      if (event.type != Type::kClosed) COX_CHECK(answered.contains(event.stream));
    }
  }
  return 0;
}
