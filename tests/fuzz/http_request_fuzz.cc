// Reads HTTP requests that arrive in pieces. The reader may not crash, must keep its limits, and must find
// the same requests however the bytes are divided. (Only the moment at which it refuses a bad request may
// differ.) The first byte of the input chooses the size of the pieces, and small limits or those of a server.
// Each byte from 0xF8 on stands for 1 to 128 KiB of the letter a, because inputs of a fuzzer are too short to
// exceed the limits of a library.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "libs/http/request_reader.h"

using coxswain::http::ReaderLimits;
using coxswain::http::RequestReader;
using State = RequestReader::State;

namespace {

constexpr ReaderLimits kSmall{1024, 256};
constexpr ReaderLimits kServer{64 * 1024, 256 * 1024};
constexpr std::size_t kMaxBytes = 512 * 1024;  // the limit for the whole stream

void require(bool condition) {
  if (!condition) std::abort();
}

// False when the stream has ended in an error.
bool take(RequestReader& reader, State state, const ReaderLimits& limits, std::string& out) {
  while (state == State::kHead || state == State::kRequest || state == State::kContinue) {
    if (state != State::kRequest) {
      state = reader.step();
      continue;
    }
    const auto request = reader.take_request();
    require(request.body.size() <= limits.max_body_bytes);
    require(!request.path.empty() && request.path[0] == '/' && !request.method.empty());
    out += request.method + ' ' + request.path + '\n';
    for (const auto& [name, value] : request.query) out += '?' + name + '=' + value + '\n';
    for (const auto& [name, value] : request.headers) out += name + ':' + value + '\n';
    out += request.body + (reader.keep_alive() ? "\nkeep\n" : "\nclose\n");
    reader.next();
    state = reader.buffered() > 0 ? reader.step() : State::kNeedMore;
  }
  if (state == State::kError) {
    require(reader.error_status() >= 400 && reader.error_status() < 600 && !reader.keep_alive());
    return false;
  }
  return true;
}

std::string read(std::string_view bytes, std::size_t step, const ReaderLimits& limits) {
  RequestReader reader(limits);
  std::string out;
  for (std::size_t at = 0; at < bytes.size(); at += step) {
    if (!take(reader, reader.feed(bytes.substr(at, step)), limits, out)) break;
  }
  return out;
}

std::string written_out(std::string_view bytes) {
  std::string out;
  for (const char c : bytes) {
    const auto byte = static_cast<std::uint8_t>(c);
    if (byte < 0xF8)
      out += c;
    else
      out.append(std::size_t{1024} << (byte - 0xF8), 'a');
    if (out.size() > kMaxBytes) break;
  }
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string bytes = written_out({reinterpret_cast<const char*>(data + 1), size - 1});
  const ReaderLimits& limits = data[0] < 128 ? kSmall : kServer;
  // Long streams arrive in larger pieces, so that an input does not take a second.
  const std::size_t step = (1 + data[0] % 64) * (bytes.size() > 16 * 1024 ? 256 : 1);
  require(read(bytes, step, limits) == read(bytes, bytes.size() + 1, limits));
  return 0;
}
