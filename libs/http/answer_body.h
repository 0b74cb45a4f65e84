// Removes the chunk framing from the answer of a server that is not trusted. libcurl would read endless chunk
// extensions, and make a call for each tiny chunk. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/http/chunked_body.h"
#include "libs/http/client.h"

namespace coxswain::http {

class AnswerBody {
 public:
  explicit AnswerBody(const Headers& headers);

  // Appends the data in `bytes` to `out`. Returns false if the framing is malformed, or far larger than the
  // data.
  bool take(std::string_view bytes, std::string& out);
  bool is_chunked() const { return is_chunked_; }
  bool is_malformed() const { return state_ == ChunkedBody::State::kMalformed; }
  bool has_last_chunk() const { return state_ == ChunkedBody::State::kDone; }
  bool has_surplus() const { return has_surplus_; }  // bytes have followed the last chunk

 private:
  bool is_chunked_;
  bool has_surplus_ = false;
  ChunkedBody chunks_;
  ChunkedBody::State state_ = ChunkedBody::State::kNeedMore;
  std::uint64_t all_bytes_ = 0, data_bytes_ = 0;
};

}  // namespace coxswain::http
