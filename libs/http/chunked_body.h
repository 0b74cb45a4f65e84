// Reads a chunked body (RFC 9112, section 7.1) as its bytes arrive, in pieces of any size. Each byte is
// looked at once. Extensions and trailer fields are skipped. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace coxswain::http {

class ChunkedBody {
 public:
  enum class State {
    kNeedMore,
    kDone,
    kMalformed,
    kBodyTooLarge,
    kLineTooLarge,  // a chunk-size line or the whole trailer is too long
  };
  struct Limits {
    std::size_t body_bytes;
    std::size_t line_bytes;
    bool allows_padding =
        false;  // sizes with 16 digits or trailing blanks, which some servers send and Go accepts
  };

  // Takes bytes from the front of `bytes` and appends the decoded data to `body`. What is left of `bytes`
  // after kDone belongs to the next request.
  State take(std::string_view& bytes, const Limits& limits, std::string& body);

 private:
  enum class At {
    kSize,      // the first digit
    kMoreSize,  // further digits
    kSpace,     // between size and extension
    kExtension,
    kSizeEnd,  // the LF that ends the size line
    kData,
    kDataCr,
    kDataLf,
    kTrailer,  // the start of a line
    kTrailerLine,
    kTrailerLf,
    kEnd,  // the last LF
  };
  bool step(char c, bool allows_padding);
  bool end_of_size(char c);

  At at_ = At::kSize;
  std::uint64_t chunk_ = 0;  // the remaining bytes of the current chunk
  int digits_ = 0;
  std::size_t line_ = 0;
};

}  // namespace coxswain::http
