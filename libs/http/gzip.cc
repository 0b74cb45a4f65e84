#include "libs/http/gzip.h"

#include <zlib.h>

#include <utility>

namespace coxswain::http {
namespace {

constexpr int kGzipWindow = 15 + 16;  // zlib: 15 bits, plus 16 for the gzip wrapper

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

}  // namespace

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
                      "request body too large: the limit is " + std::to_string(max_bytes) + " bytes");
  }
  if (status != Z_STREAM_END) return make_error(ErrorCode::kInvalidArgument, "the gzip body is damaged");
  return out;
}

std::string gzip(std::string_view bytes, int level) {
  std::string out;
  Packer packer(level);
  return packer.write(bytes, out) && packer.finish(out) ? out : std::string();
}

std::optional<std::vector<Chunk>> gzip(const std::vector<Chunk>& body,
                                       const std::function<bool(std::size_t)>& has_room) {
  constexpr std::size_t kPieceBytes = 256 * 1024;
  std::vector<Chunk> out;
  std::string piece;
  std::size_t bytes = 0;
  const auto end_piece = [&] {
    bytes += piece.size();
    out.push_back(Chunk::of(std::exchange(piece, {})));
    return has_room(bytes);
  };
  Packer packer(1);
  for (const Chunk& chunk : body) {
    if (!packer.write(chunk.bytes, piece)) return std::nullopt;
    if (piece.size() >= kPieceBytes && !end_piece()) return std::nullopt;
  }
  if (!packer.finish(piece) || !end_piece()) return std::nullopt;
  return out;
}

}  // namespace coxswain::http
