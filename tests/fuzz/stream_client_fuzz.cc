// Fuzzes what a server sends to `coxctl exec`, `port-forward` and `logs`. The streams must carry the same
// bytes however the input is divided. The first byte chooses the framing and the size of the pieces.
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "cli/streams/log_plan.h"
#include "cli/streams/wire.h"

namespace {

using namespace coxswain;
using namespace coxswain::cli::streams;

std::map<StreamId, std::string> streams_in(Wire::Framing framing, std::string_view bytes, std::size_t piece) {
  const auto masks = seeded_random(1);
  Wire wire(framing, *masks);
  std::map<StreamId, std::string> out;
  const Wire::OnBytes note = [&](StreamId stream, std::string_view data, bool last) {
    out[stream].append(data).append(last ? "<last>" : "");
  };
  for (std::size_t at = 0; at < bytes.size() && wire.feed(bytes.substr(at, piece), note).ok();) at += piece;
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  const auto framing = static_cast<Wire::Framing>(data[0] % 3);
  COX_CHECK(streams_in(framing, bytes, size) == streams_in(framing, bytes, 1u + data[0] / 3));
  if (const auto code = read_exit_code(bytes); code && code->ok()) COX_CHECK(**code >= 0 && **code < 256);
  LogCursor cursor;
  for (int request = 0; request < 2; ++request) {
    LogQuery query;
    cursor.resume(query, "run");
    LogLines().feed(
        bytes, [&](std::string_view line) { COX_CHECK(line.ends_with(cursor.take(line).value_or(""))); });
  }
  return 0;
}
