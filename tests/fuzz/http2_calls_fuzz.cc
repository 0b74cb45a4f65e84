// Fuzzes what an HTTP/2 server sends to two requests. An answer has one head, which comes before its data and
// its end. The first byte chooses the size of the pieces.
#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>

#include "libs/common/base/check.h"
#include "libs/http/http2_calls.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using coxswain::http::Http2Calls;
  using Type = Http2Calls::Event::Type;
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  Http2Calls calls;
  for (int i = 0; i < 2; ++i)
    calls.open({{":method", "GET"}, {":scheme", "https"}, {":authority", "h"}, {":path", "/"}});
  std::set<Http2Calls::StreamId> answered;
  for (std::size_t at = 0, piece = 1u + data[0]; at < bytes.size(); at += piece) {
    calls.take_output();
    calls.feed(bytes.substr(at, piece));
    for (const Http2Calls::Event& event : calls.take_events()) {
      if (event.type == Type::kHead) COX_CHECK(answered.insert(event.stream).second);
      if (event.type != Type::kClosed) COX_CHECK(answered.contains(event.stream));
    }
  }
  return 0;
}
