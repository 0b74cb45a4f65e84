#include "libs/http/answer_reader.h"

#include "libs/common/base/strings.h"

namespace coxswain::http {
namespace {

Error malformed(const char* how) { return make_error(ErrorCode::kIo, how); }
Error too_large() { return make_error(ErrorCode::kResourceExhausted, "is too large"); }

// Reads "HTTP/1.1 200 OK". Returns 0 for any other form.
int status_of(std::string_view line) {
  const std::size_t space = line.find(' ');
  if (!line.starts_with("HTTP/1.") || space == std::string_view::npos) return 0;
  const std::string_view rest = trim(line.substr(space)), digits = rest.substr(0, rest.find(' '));
  const std::uint64_t status = digits.size() == 3 ? parse_uint64(digits).value_or(0) : 0;
  return status >= 100 ? static_cast<int>(status) : 0;
}

}  // namespace

Result<bool> AnswerReader::take_head(std::string_view& bytes) {
  while (!body_ && !bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    const bool ends_line = end != std::string_view::npos;
    const std::string_view part = bytes.substr(0, ends_line ? end + 1 : end);
    head_bytes_ += part.size() + (ends_line ? kBytesPerLine : 0);
    if (head_bytes_ > kMostHeadBytes) return too_large();
    line_ += part;
    bytes.remove_prefix(part.size());
    if (!ends_line) break;
    COX_RETURN_IF_ERROR(take_line(line_));
    line_.clear();
  }
  return body_.has_value();
}

Result<void> AnswerReader::take_line(std::string_view line) {
  const std::string_view text = trim(line);
  Headers& headers = response_.headers;
  if (response_.status == 0) {
    response_.status = status_of(text);
    if (response_.status == 0) return malformed("is not HTTP/1.1");
    keeps_connection_ = text.starts_with("HTTP/1.1");
  } else if (line.starts_with(' ') || line.starts_with('\t')) {
    // A folded line continues the previous header.
    if (!headers.empty() && !text.empty()) headers.back().second.append(" ").append(text);
  } else if (const std::size_t colon = text.find(':'); colon != std::string_view::npos) {
    headers.emplace_back(std::string(text.substr(0, colon)), std::string(trim(text.substr(colon + 1))));
  } else if (text.empty()) {
    if (response_.status >= 200 || response_.status == 101) return begin_body();
    response_ = {};
  }
  return {};
}

Result<void> AnswerReader::begin_body() {
  for (const auto& [name, value] : response_.headers) {
    if (iequals(name, "Transfer-Encoding")) {
      if (!iequals(value, "chunked")) return malformed("has an unsupported Transfer-Encoding");
    } else if (iequals(name, "Content-Length")) {
      const std::optional<std::uint64_t> length = parse_uint64(value);
      if (!length || bytes_left_.value_or(*length) != *length)
        return malformed("has an invalid Content-Length");
      bytes_left_ = length;
    } else if (iequals(name, "Connection") && to_lower(value).contains("close")) {
      keeps_connection_ = false;
    }
  }
  const int status = response_.status;
  if (status == 101 || status == 204 || status == 304) has_body_ = false;
  body_.emplace(has_body_ ? AnswerBody(response_.headers) : AnswerBody(Headers()));
  if (!has_body_) bytes_left_ = 0;
  if (body_->is_chunked()) bytes_left_.reset();
  if (status == 101 || ends_with_connection()) keeps_connection_ = false;
  return {};
}

Result<bool> AnswerReader::take_body(std::string_view bytes, std::string& out) {
  if (bytes_left_) {
    // Bytes after the end show that the server counts differently, so its next answer could not be found.
    if (bytes.size() > *bytes_left_) keeps_connection_ = false;
    bytes = bytes.substr(0, *bytes_left_);
    *bytes_left_ -= bytes.size();
  }
  if (!body_->take(bytes, out))
    return body_->is_malformed() ? malformed("has malformed chunks") : too_large();
  if (body_->has_surplus()) keeps_connection_ = false;
  return body_->has_last_chunk() || bytes_left_ == 0U;
}

}  // namespace coxswain::http
