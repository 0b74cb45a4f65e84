#include "libs/http/spdy.h"

#include <zlib.h>

#include <algorithm>
#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::http::spdy {
namespace {

constexpr std::size_t kHeadBytes = 8;
constexpr std::uint8_t kLast = 1;  // SPDY's FLAG_FIN
constexpr std::uint32_t kMostHeaders = 100;
constexpr std::size_t kMostGrowth = 20;  // the maximum decompression ratio of a session's headers

enum Type : std::uint16_t {
  kSynStream = 1,
  kSynReply = 2,
  kRstStream = 3,
  kPing = 6,
  kGoAway = 7,
  kHeaders = 8,
};

std::uint32_t number_at(std::string_view bytes, std::size_t at, int size = 4) {
  std::uint32_t out = 0;
  for (int i = 0; i < size; ++i)
    out = out << 8 | static_cast<std::uint8_t>(bytes[at + static_cast<std::size_t>(i)]);
  return out;
}

void append_number(std::string& out, std::uint32_t number, int size = 4) {
  for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) out += static_cast<char>(number >> shift);
}

std::string control_frame(Type type, std::string_view payload) {
  std::string out = "\x80\x03";
  append_number(out, type, 2);
  append_number(out, static_cast<std::uint32_t>(payload.size()));
  return out.append(payload);
}

// The compression dictionary that both sides start with. The specification lists these words with their
// lengths, and then a text.
std::string make_dictionary() {
  std::string out;
  for (const std::string& word : split(
           "options|head|post|put|delete|trace|accept|accept-charset|accept-encoding|accept-language|"
           "accept-ranges|age|allow|authorization|cache-control|connection|content-base|content-encoding|"
           "content-language|content-length|content-location|content-md5|content-range|content-type|date|"
           "etag|"
           "expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range|if-unmodified-since|"
           "last-modified|location|max-forwards|pragma|proxy-authenticate|proxy-authorization|range|referer|"
           "retry-after|server|te|trailer|transfer-encoding|upgrade|user-agent|vary|via|warning|"
           "www-authenticate|method|get|status|200 "
           "OK|version|HTTP/1.1|url|public|set-cookie|keep-alive|origin",
           '|')) {
    append_number(out, static_cast<std::uint32_t>(word.size()));
    out += word;
  }
  return out +
         "100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505"
         "203 Non-Authoritative Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized"
         "403 Forbidden404 Not Found500 Internal Server Error501 Not Implemented503 Service Unavailable"
         "Jan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMT"
         "chunked,text/html,image/png,image/jpg,image/gif,application/xml,application/xhtml+xml,text/plain,"
         "text/"
         "javascript,publicprivatemax-age=gzip,deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0.";
}

const std::string& dictionary() {
  static const std::string text = make_dictionary();
  return text;
}

Bytef* bytes_of(std::string_view text) { return reinterpret_cast<Bytef*>(const_cast<char*>(text.data())); }

Error broken(const char* what) {
  return make_error(ErrorCode::kInvalidArgument, std::string("SPDY: ") + what);
}

// A header block is a count followed by length-prefixed names and values.
Result<Headers> parse_headers(std::string_view block) {
  const auto take = [&block](std::string_view& out) {
    if (block.size() < 4) return false;
    const std::size_t size = number_at(block, 0);
    if (block.size() - 4 < size) return false;
    out = block.substr(4, size);
    block.remove_prefix(4 + size);
    return true;
  };
  if (block.size() < 4) return broken("the headers of a stream are cut off");
  const std::uint32_t count = number_at(block, 0);
  block.remove_prefix(4);
  if (count > kMostHeaders) return broken("a stream has too many headers");
  Headers out;
  for (std::uint32_t i = 0; i < count; ++i) {
    std::string_view name, value;
    if (!take(name) || !take(value)) return broken("the headers of a stream are cut off");
    out.emplace_back(to_lower(name), std::string(value));
  }
  return out;
}

void take_up_to(std::size_t size, std::string& out, std::string_view& bytes) {
  const std::string_view part = bytes.substr(0, size - std::min(size, out.size()));
  out += part;
  bytes.remove_prefix(part.size());
}

}  // namespace

struct Session::Packing {
  // The server sends no headers of its own, so its side needs little memory.
  Packing()
      : ok(inflateInit(&in) == Z_OK && deflateInit2(&out, Z_NO_COMPRESSION, Z_DEFLATED, 9, 1, 0) == Z_OK &&
           deflateSetDictionary(&out, bytes_of(dictionary()), static_cast<uInt>(dictionary().size())) ==
               Z_OK) {}
  ~Packing() {
    inflateEnd(&in);
    deflateEnd(&out);
  }
  Packing(const Packing&) = delete;
  Packing& operator=(const Packing&) = delete;

  Result<std::string> unpack(std::string_view packed) {
    std::string plain;
    char buffer[4096];
    in.next_in = bytes_of(packed);
    in.avail_in = static_cast<uInt>(packed.size());
    do {
      in.next_out = reinterpret_cast<Bytef*>(buffer);
      in.avail_out = sizeof buffer;
      int status = inflate(&in, Z_SYNC_FLUSH);
      if (status == Z_NEED_DICT)
        status = inflateSetDictionary(&in, bytes_of(dictionary()), static_cast<uInt>(dictionary().size()));
      if (status != Z_OK && status != Z_BUF_ERROR) return broken("the headers of a stream are damaged");
      plain.append(buffer, sizeof buffer - in.avail_out);
      if (plain.size() > kMostHeadBytes || in.total_out > kMostHeadBytes + kMostGrowth * in.total_in)
        return broken("the headers of a stream are too long");
      if (status == Z_BUF_ERROR) break;  // nothing is left to do
    } while (in.avail_in > 0 || in.avail_out == 0);
    return plain;
  }

  std::string pack(std::string_view plain) {
    char buffer[256];
    out.next_in = bytes_of(plain);
    out.avail_in = static_cast<uInt>(plain.size());
    out.next_out = reinterpret_cast<Bytef*>(buffer);
    out.avail_out = sizeof buffer;
    deflate(&out, Z_SYNC_FLUSH);
    return std::string(buffer, sizeof buffer - out.avail_out);
  }

  z_stream in{};
  z_stream out{};
  const bool ok;
};

Session::Session() : packing_(std::make_unique<Packing>()) {}
Session::~Session() = default;

Result<void> Session::feed(std::string_view bytes, const OnEvent& on_event, std::string& answer) {
  if (!packing_->ok) return make_error(ErrorCode::kResourceExhausted, "out of memory for a SPDY session");
  while (true) {
    if (data_left_ > 0) {
      if (bytes.empty()) return {};
      const std::string_view piece = bytes.substr(0, data_left_);
      bytes.remove_prefix(piece.size());
      data_left_ -= static_cast<std::uint32_t>(piece.size());
      on_event({Event::Kind::kData, stream_, {}, piece, data_is_last_ && data_left_ == 0});
      continue;
    }
    take_up_to(kHeadBytes, frame_, bytes);
    if (frame_.size() < kHeadBytes) return {};
    const std::uint32_t length = number_at(frame_, 5, 3);
    const bool last = (static_cast<std::uint8_t>(frame_[4]) & kLast) != 0;
    if ((static_cast<std::uint8_t>(frame_[0]) & 0x80) == 0) {
      stream_ = number_at(frame_, 0);
      data_left_ = length;
      data_is_last_ = last;
      frame_.clear();
      if (length == 0) on_event({Event::Kind::kData, stream_, {}, {}, last});
      continue;
    }
    if (length > kMostHeadBytes) return broken("a frame is too long");
    take_up_to(kHeadBytes + length, frame_, bytes);
    if (frame_.size() < kHeadBytes + length) return {};
    const std::string frame = std::exchange(frame_, {});
    COX_RETURN_IF_ERROR(take_control(frame, on_event, answer));
  }
}

Result<void> Session::take_control(std::string_view frame, const OnEvent& on_event, std::string& answer) {
  const std::string_view payload = frame.substr(kHeadBytes);
  const std::uint32_t type = number_at(frame, 2, 2);
  if (number_at(frame, 0, 2) != 0x8003) return broken("only version 3 is supported");
  if (type != kSynStream && type != kSynReply && type != kRstStream && type != kPing && type != kGoAway &&
      type != kHeaders)
    return {};  // settings and window updates are ignored
  if (payload.size() < 4) return broken("a frame is too short");
  switch (type) {
    case kSynStream:
      return open_stream(payload, (static_cast<std::uint8_t>(frame[4]) & kLast) != 0, on_event, answer);
    case kPing:
      answer += frame;
      return {};
    case kRstStream:
      on_event({Event::Kind::kReset, number_at(payload, 0), {}, {}, true});
      return {};
    case kGoAway:
      on_event({Event::Kind::kLeaving, 0, {}, {}, true});
      return {};
    default: {  // these headers are ignored, but must be decompressed to keep zlib's state in sync
      const Result<std::string> unpacked = packing_->unpack(payload.substr(4));
      return unpacked.ok() ? Result<void>() : unpacked.error();
    }
  }
}

Result<void> Session::open_stream(std::string_view payload, bool last, const OnEvent& on_event,
                                  std::string& answer) {
  constexpr std::size_t kFixedBytes = 10;  // stream id, associated stream id, priority
  if (payload.size() < kFixedBytes) return broken("a frame is too short");
  const StreamId stream = number_at(payload, 0) & 0x7fffffff;
  if (stream % 2 == 0 || stream <= newest_) return broken("a new stream has an invalid id");
  newest_ = stream;
  COX_ASSIGN_OR_RETURN(const std::string block, packing_->unpack(payload.substr(kFixedBytes)));
  COX_ASSIGN_OR_RETURN(Headers headers, parse_headers(block));
  std::string reply;
  append_number(reply, stream);
  answer += control_frame(kSynReply, reply + packing_->pack(std::string(4, '\0')));  // an empty header block
  on_event({Event::Kind::kOpened, stream, std::move(headers), {}, last});
  return {};
}

std::string Session::request_stream(StreamId stream, const Headers& headers) {
  std::string block, payload;
  append_number(block, static_cast<std::uint32_t>(headers.size()));
  for (const auto& [name, value] : headers) {
    for (const std::string& text : {to_lower(name), value}) {
      append_number(block, static_cast<std::uint32_t>(text.size()));
      block += text;
    }
  }
  append_number(payload, stream);
  payload.append(6, '\0');  // no associated stream, and priority 0
  return control_frame(kSynStream, payload + packing_->pack(block));
}

std::string data_frame(StreamId stream, std::string_view bytes, bool last) {
  std::string out;
  out.reserve(kHeadBytes + bytes.size());
  append_number(out, stream);
  out += static_cast<char>(last ? kLast : 0);
  append_number(out, static_cast<std::uint32_t>(bytes.size()), 3);
  return out.append(bytes);
}

std::string reset_frame(StreamId stream) {
  constexpr std::uint32_t kCancel = 5;
  std::string payload;
  append_number(payload, stream);
  append_number(payload, kCancel);
  return control_frame(kRstStream, payload);
}

}  // namespace coxswain::http::spdy
