#include "libs/http/gzip.h"

#include <zlib.h>

#include <utility>

#include "libs/http/chunks.h"

namespace coxswain::http {
namespace {

constexpr int kGzipWindow = 15 + 16;  // zlib: 15 bits, plus 16 for the gzip wrapper

}  // namespace

class Packer {
 public:
  explicit Packer(int level)
      : started_(deflateInit2(&stream_, level, Z_DEFLATED, kGzipWindow, 8, Z_DEFAULT_STRATEGY) == Z_OK) {}
  ~Packer() {
    if (started_) deflateEnd(&stream_);
  }
  Packer(const Packer&) = delete;
  Packer& operator=(const Packer&) = delete;

  // Both functions append the available output to `out`, and return false if memory runs out.
  bool write(std::string_view bytes, std::string& out) { return started_ && run(bytes, Z_NO_FLUSH, out); }
  bool finish(std::string& out) { return started_ && run({}, Z_FINISH, out); }

 private:
  bool run(std::string_view bytes, int flush, std::string& out) {
    char buffer[16384];
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    int status = Z_OK;
    do {
      stream_.next_out = reinterpret_cast<Bytef*>(buffer);
      stream_.avail_out = sizeof(buffer);
      status = deflate(&stream_, flush);
      out.append(buffer, sizeof(buffer) - stream_.avail_out);
    } while (stream_.avail_out == 0 && status != Z_STREAM_END);
    return flush == Z_FINISH ? status == Z_STREAM_END : stream_.avail_in == 0;
  }

  z_stream stream_{};
  const bool started_;
};

Result<std::string> gunzip(std::string_view bytes, std::size_t max_bytes) {
  z_stream stream{};
  if (inflateInit2(&stream, kGzipWindow) != Z_OK)
    return make_error(ErrorCode::kInternal, "zlib: cannot start");
  std::string out;
  char buffer[16384];
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream.avail_in = static_cast<uInt>(bytes.size());
  int status = Z_OK;
  while (status == Z_OK && out.size() <= max_bytes) {
    stream.next_out = reinterpret_cast<Bytef*>(buffer);
    stream.avail_out = sizeof(buffer);
    status = inflate(&stream, Z_NO_FLUSH);
    out.append(buffer, sizeof(buffer) - stream.avail_out);
    if (status == Z_OK && stream.avail_in == 0 && stream.avail_out != 0) break;  // the input is truncated
  }
  inflateEnd(&stream);
  if (out.size() > max_bytes) {
    return make_error(ErrorCode::kResourceExhausted,
                      "Request entity too large: limit is " + std::to_string(max_bytes) + " bytes");
  }
  if (status != Z_STREAM_END) return make_error(ErrorCode::kInvalidArgument, "the gzip body is damaged");
  return out;
}

std::string gzip(std::string_view bytes, int level) {
  std::string out;
  Packer packer(level);
  return packer.write(bytes, out) && packer.finish(out) ? out : std::string();
}

bool should_pack(const Request& request, const Response& response) {
  return response.may_pack && will_pack(request, size_of(response.body)) &&
         find_header(response.headers, "Content-Encoding").empty();
}

ResponsePacker::ResponsePacker(Response response, std::function<bool(std::size_t)> has_room)
    : response_(std::move(response)),
      has_room_(std::move(has_room)),
      held_bytes_(memory_of(response_.body)) {}

ResponsePacker::~ResponsePacker() = default;

bool ResponsePacker::pack_slice(const std::function<void()>& give_way) {
  if (packer_ == nullptr) packer_ = std::make_unique<Packer>(1);
  std::vector<Chunk>& body = response_.body;
  std::string piece;
  for (std::size_t left = kSliceBytes; left > 0 && chunk_ < body.size();) {
    const std::string_view part = body[chunk_].bytes.substr(offset_, 1 + (left - 1) % kStepBytes);
    if (!packer_->write(part, piece)) return false;
    left -= part.size();
    offset_ += part.size();
    if (!part.empty() && left % kStepBytes == 0) give_way();
    if (offset_ < body[chunk_].bytes.size()) continue;
    ++chunk_;
    offset_ = 0;
  }
  const bool is_last = chunk_ == body.size();
  if (is_last && !packer_->finish(piece)) return false;
  held_bytes_ += piece.size();
  if (!has_room_(held_bytes_)) return false;
  if (!piece.empty()) packed_.push_back(Chunk::of(std::move(piece)));
  if (!is_last) return true;
  body = std::move(packed_);
  response_.headers.emplace_back("Content-Encoding", "gzip");
  response_.headers.emplace_back("Vary", "Accept-Encoding");
  return false;
}

Response ResponsePacker::take() {
  response_.may_pack = false;
  return std::move(response_);
}

}  // namespace coxswain::http
