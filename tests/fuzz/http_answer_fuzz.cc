// Fuzzes what an HTTP/1.1 server answers. The size of the pieces, which the first byte chooses, must not
// change a complete answer.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "libs/common/base/check.h"
#include "libs/http/answer_reader.h"

namespace {

using namespace coxswain;

std::optional<http::ClientResponse> read_answer(std::string_view all, std::size_t piece_bytes) {
  http::AnswerReader reader("POST");
  for (std::size_t at = 0; at < all.size(); at += piece_bytes) {
    std::string_view piece = all.substr(at, piece_bytes);
    Result<bool> is_complete = reader.take_head(piece);
    if (is_complete.ok() && *is_complete) is_complete = reader.take_body(piece, reader.response().body);
    if (!is_complete.ok()) return std::nullopt;
    if (*is_complete) return reader.response();
  }
  COX_CHECK(!reader.ends_with_connection() || !reader.keeps_connection());
  return reader.ends_with_connection() ? std::optional(reader.response()) : std::nullopt;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  const auto whole = read_answer(bytes, size), in_pieces = read_answer(bytes, 1U + data[0]);
  // The limit for the framing depends on the data so far, so it can refuse a large answer in only one form.
  if (size < 64 << 10) COX_CHECK(whole.has_value() == in_pieces.has_value());
  if (!whole || !in_pieces) return 0;
  COX_CHECK(whole->body.size() < size && whole->status >= 101 && whole->status <= 999);
  COX_CHECK(whole->status == in_pieces->status && whole->headers == in_pieces->headers &&
            whole->body == in_pieces->body);
  return 0;
}
