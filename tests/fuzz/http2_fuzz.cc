// Fuzzes the frames that follow the preface of an HTTP/2 client. The session must behave the same however the
// bytes are divided. The first byte chooses the size of the pieces.
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <string>
#include <string_view>
#include <utility>

#include "libs/common/base/check.h"
#include "libs/http/http2_session.h"

namespace {

using coxswain::http::Http2Session;

std::string transcript(std::string_view bytes, std::size_t piece) {
  Http2Session session(1024);
  session.feed("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  std::string all;
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    session.feed(bytes.substr(at, piece));
    while (session.has_frame()) {
      session.parse_frame();
      for (const Http2Session::Event& event : session.take_events()) {
        std::string head = event.head.method + event.head.path;
        for (const auto& [name, value] : event.head.headers) head += name + value;
        COX_CHECK(head.size() <= 1024);
        COX_CHECK(head.find_first_of("\r\n") == std::string::npos);  // proxies pass it on over HTTP/1.1
        all += head + event.data;
        if (event.type == Http2Session::Event::Type::kEnd) session.answer(event.stream, 204, {}, nullptr);
      }
      all += session.take_output(1 << 20);
    }
  }
  return all;
}

// nghttp2 allows further stream resets whenever a new second begins. Its releases differ in the clock.
std::pair<std::time_t, std::time_t> current_seconds() {
  timespec monotonic{};
  ::clock_gettime(CLOCK_MONOTONIC, &monotonic);
  return {std::time(nullptr), monotonic.tv_sec};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  const auto began = current_seconds();
  const bool is_same = transcript(bytes, size) == transcript(bytes, 1u + data[0]);
  COX_CHECK(is_same || current_seconds() != began);
  return 0;
}
