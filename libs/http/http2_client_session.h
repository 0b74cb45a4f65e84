// The client side of one HTTP/2 connection (RFC 9113), without a socket or a clock. It turns requests
// into bytes, and bytes into events. nghttp2 validates frames and headers, and does the flow control.
// Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/http/server.h"  // Headers

struct nghttp2_session;

namespace coxswain::http {

class Http2ClientSession {
 public:
  using StreamId = std::int32_t;

  struct Event {
    enum class Type { kHead, kData, kEnd, kClosed };  // kClosed without kEnd: the answer is incomplete
    Type type = Type::kClosed;
    StreamId stream = 0;
    int status = 0;      // kHead
    Headers headers{};   // kHead
    std::string data{};  // kData
  };
  // The limit on the total size of decoded headers that wait for take_events(). Without it, HPACK would let a
  // few bytes of input take much memory.
  static constexpr std::size_t kMostHeaderBytes = 1 << 20;

  Http2ClientSession();
  ~Http2ClientSession();
  Http2ClientSession(const Http2ClientSession&) = delete;
  Http2ClientSession& operator=(const Http2ClientSession&) = delete;

  // `fields` begin with the pseudo-headers. Returns nothing if the server accepts no further stream.
  // `body` must stay valid until the stream is closed or cancelled.
  std::optional<StreamId> open(const Headers& fields, std::string_view body = {});
  void cancel(StreamId stream);  // does nothing unless the stream is open
  void ping();

  void feed(std::string_view bytes);
  std::string take_output();  // call it until it returns nothing
  // feed() and take_output() add events.
  std::vector<Event> take_events();

  bool has_settings() const { return has_settings_; }  // the server has shown that it speaks HTTP/2
  std::size_t most_streams() const;                    // 0 if no stream will be accepted any more
  bool is_over() const;                                // nothing more will be read

 private:
  struct Callbacks;
  void check(long result);

  nghttp2_session* const session_;
  bool is_broken_;  // nghttp2 has reported a fatal error, and may not be called again
  bool has_settings_ = false;
  std::map<StreamId, std::string_view> open_streams_;  // each with the unsent part of its body
  std::size_t header_bytes_ = 0;
  Event head_;  // the header block that is being received
  std::vector<Event> events_;
};

}  // namespace coxswain::http
