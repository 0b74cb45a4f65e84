#include "libs/http/answer_body.h"

#include "libs/common/base/strings.h"

namespace coxswain::http {

AnswerBody::AnswerBody(const Headers& headers)
    : is_chunked_(iequals(find_header(headers, "Transfer-Encoding"), "chunked")) {}

bool AnswerBody::take(std::string_view bytes, std::string& out) {
  constexpr std::size_t kLineBytes = 16 << 10, kFreeBytes = 64 << 10;
  constexpr std::size_t kMostFactor = 16;  // chunks of one byte have a factor of 6
  if (!is_chunked_) {
    out += bytes;
    return true;
  }
  const std::size_t before = out.size();
  all_bytes_ += bytes.size();
  if (state_ == ChunkedBody::State::kNeedMore)
    state_ = chunks_.take(bytes, {SIZE_MAX, kLineBytes, /*allows_padding=*/true}, out);
  if (!bytes.empty()) has_surplus_ = true;
  data_bytes_ += out.size() - before;
  return (state_ == ChunkedBody::State::kNeedMore || has_last_chunk()) &&
         all_bytes_ <= kFreeBytes + kMostFactor * data_bytes_;
}

}  // namespace coxswain::http
