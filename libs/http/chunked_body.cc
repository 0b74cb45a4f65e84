#include "libs/http/chunked_body.h"

#include <algorithm>

namespace coxswain::http {
namespace {

constexpr int kMaxDigits = 15;  // enough for any allowed chunk size, and cannot overflow

int hex_digit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// Lines end in CR LF only. A lone CR or LF, which other parsers may take for the end of a line, is refused.
bool is_text(char c) { return c == '\t' || (static_cast<unsigned char>(c) >= 0x20 && c != 0x7f); }

}  // namespace

bool ChunkedBody::end_of_size(char c) {
  if (c == '\r') {
    at_ = At::kSizeEnd;
    return true;
  }
  at_ = c == ';' ? At::kExtension : At::kSpace;
  return c == ';' || c == ' ' || c == '\t';
}

// Handles one byte that is not data. Returns false if the body is malformed.
bool ChunkedBody::step(char c, bool allows_padding) {
  const int digit = hex_digit(c);
  switch (at_) {
    case At::kSize:
      if (digit < 0) return false;
      line_ = 0;
      chunk_ = static_cast<std::uint64_t>(digit);
      digits_ = 1;
      at_ = At::kMoreSize;
      return true;
    case At::kMoreSize:
      if (digit < 0) return end_of_size(c);
      chunk_ = chunk_ << 4 | static_cast<std::uint64_t>(digit);
      return ++digits_ <= kMaxDigits + (allows_padding ? 1 : 0);
    case At::kSpace:
      return (c != '\r' || allows_padding) && end_of_size(c);
    case At::kExtension:
      return c == '\r' ? end_of_size(c) : is_text(c);
    case At::kSizeEnd:
      at_ = chunk_ == 0 ? At::kTrailer : At::kData;
      line_ = 0;
      return c == '\n';
    case At::kData:
      return false;
    case At::kDataCr:
      at_ = At::kDataLf;
      return c == '\r';
    case At::kDataLf:
      at_ = At::kSize;
      return c == '\n';
    case At::kTrailer:
      at_ = c == '\r' ? At::kEnd : At::kTrailerLine;
      return c == '\r' || (is_text(c) && c != ' ' && c != '\t');
    case At::kTrailerLine:
      if (c == '\r') at_ = At::kTrailerLf;
      return c == '\r' || is_text(c);
    case At::kTrailerLf:
      at_ = At::kTrailer;
      return c == '\n';
    case At::kEnd:
      return c == '\n';
  }
  return false;
}

ChunkedBody::State ChunkedBody::take(std::string_view& bytes, const Limits& limits, std::string& body) {
  while (!bytes.empty()) {
    if (at_ == At::kData) {
      if (chunk_ > limits.body_bytes - std::min(body.size(), limits.body_bytes)) return State::kBodyTooLarge;
      const auto count = static_cast<std::size_t>(std::min<std::uint64_t>(chunk_, bytes.size()));
      body.append(bytes.substr(0, count));
      bytes.remove_prefix(count);
      chunk_ -= count;
      if (chunk_ == 0) at_ = At::kDataCr;
      continue;
    }
    const bool last = at_ == At::kEnd;
    if (!step(bytes.front(), limits.allows_padding)) return State::kMalformed;
    bytes.remove_prefix(1);
    if (last) return State::kDone;
    if (++line_ > limits.line_bytes) return State::kLineTooLarge;
  }
  return State::kNeedMore;
}

}  // namespace coxswain::http
