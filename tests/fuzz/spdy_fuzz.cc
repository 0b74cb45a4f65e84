// Fuzzes the input from a client of `kubectl exec` or `port-forward`. The session must behave the same
// however the bytes are divided. The first byte chooses the size of the pieces.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/base/check.h"
#include "libs/http/spdy.h"

namespace {

namespace spdy = coxswain::http::spdy;

std::string transcript(std::string_view bytes, std::size_t piece) {
  spdy::Session session;
  std::string events, answer;
  spdy::StreamId current = 0;
  const spdy::Session::OnEvent note = [&](const spdy::Event& event) {
    if (event.kind != spdy::Event::Kind::kData || event.stream != current)
      events += "<" + std::to_string(static_cast<int>(event.kind)) + " " + std::to_string(event.stream) + ">";
    current = event.stream;
    std::size_t header_bytes = 0;
    for (const auto& [name, value] : event.headers) header_bytes += name.size() + value.size();
    COX_CHECK(header_bytes <= spdy::Session::kMostHeadBytes);
    events.append(event.bytes).append(event.last ? "<last>" : "");
  };
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    if (const auto fed = session.feed(bytes.substr(at, piece), note, answer); !fed.ok())
      return events + answer + fed.error().message;
  }
  return events + answer;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  COX_CHECK(transcript(bytes, size) == transcript(bytes, 1u + data[0]));
  return 0;
}
