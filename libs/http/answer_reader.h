// Reads one HTTP/1.1 answer of a server that is not trusted, as its bytes arrive, in pieces of any size.
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/answer_body.h"
#include "libs/http/client.h"

namespace coxswain::http {

// The limit for all headers of an answer together, including those of interim answers such as 103. Each line
// counts with the memory that a header takes besides its text.
constexpr std::size_t kMostHeadBytes = 256 * 1024, kBytesPerLine = 200;

// Errors are kIo for a malformed answer, and kResourceExhausted for one whose head or framing is too large.
// Their messages continue the words "the answer of the server". The reader is useless after an error.
class AnswerReader {
 public:
  // `method` is that of the request.
  explicit AnswerReader(std::string_view method) : has_body_(method != "HEAD") {}

  // Takes the head from the front of `bytes`, and returns whether it is complete. Skips interim answers, but
  // not 101.
  Result<bool> take_head(std::string_view& bytes);
  // The status and the headers.
  ClientResponse& response() { return response_; }

  // Call it once the head is complete, even without bytes. Appends the data in `bytes` to `out`, and returns
  // whether the body is complete.
  Result<bool> take_body(std::string_view bytes, std::string& out);
  // Whether the end of the connection completes the answer.
  bool ends_with_connection() const { return body_.has_value() && !body_->is_chunked() && !bytes_left_; }
  // After a complete answer: whether the connection can carry another request.
  bool keeps_connection() const { return keeps_connection_; }

 private:
  Result<void> take_line(std::string_view line);
  Result<void> begin_body();

  bool has_body_;
  bool keeps_connection_ = false;
  std::string line_;
  std::size_t head_bytes_ = 0;
  ClientResponse response_;
  std::optional<AnswerBody> body_;           // empty until the head is complete
  std::optional<std::uint64_t> bytes_left_;  // empty if the body has no known length
};

}  // namespace coxswain::http
