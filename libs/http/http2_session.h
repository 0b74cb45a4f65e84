// The server side of one HTTP/2 connection (RFC 9113), without a socket or a clock. It turns bytes into
// events, and answers into bytes. nghttp2 validates frames and headers, and does the flow control.
//
// Input is parsed one frame at a time, so that the caller can serve other connections in between. Not
// thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/http/server.h"

struct nghttp2_session;

namespace coxswain::http {

class Http2Session {
 public:
  using StreamId = std::int32_t;
  static constexpr std::uint32_t kMostStreams = 250;  // clients open another connection for more

  struct Event {
    enum class Type { kHead, kData, kEnd, kClosed };  // kEnd: the request is complete
    Type type = Type::kClosed;
    StreamId stream = 0;
    Request head{};              // kHead; its path is empty if the target is malformed
    std::size_t head_bytes = 0;  // kHead: see cost_of_head()
    std::string data{};          // kData
  };

  // The body of an answer. It must live until the event kClosed of its stream.
  class Body {
   public:
    // Returns the number of bytes copied. After 0, the session waits for resume(), unless the body has ended.
    virtual std::size_t read(std::span<char> into) noexcept = 0;
    virtual bool has_ended() const noexcept = 0;

   protected:
    ~Body() = default;
  };

  explicit Http2Session(std::size_t max_header_bytes);
  ~Http2Session();
  Http2Session(const Http2Session&) = delete;
  Http2Session& operator=(const Http2Session&) = delete;

  void feed(std::string_view bytes);
  bool has_frame() const;  // a complete frame is buffered
  void parse_frame();      // requires has_frame()
  // parse_frame() and take_output() add events.
  std::vector<Event> take_events() { return std::exchange(events_, {}); }
  // The memory of a header block that is not complete yet, or 0.
  std::size_t open_header_bytes() const;
  std::size_t held_bytes() const;                                 // all memory beyond that of an idle session
  std::size_t received_bytes() const { return received_bytes_; }  // since the start
  std::size_t decoded_header_bytes() const { return decoded_header_bytes_; }  // since the start

  void send_continue(StreamId stream);
  void answer(StreamId stream, int status, const Headers& headers, Body* body);  // null: no body
  void resume(StreamId stream);
  void reset(StreamId stream);
  void refuse(StreamId stream);  // tells the client that it can safely repeat the request
  void go_away();                // the open streams go on, but no new ones are accepted
  // If the whole answer is sent, tells the client to stop sending its body (RFC 9113, section 8.1).
  bool stop_body_if_answered(StreamId stream);

  // Returns whole frames, and stops when it has at least `bytes`.
  std::string take_output(std::size_t bytes);
  std::size_t queued_frames() const;  // the frames other than DATA that wait for take_output()
  bool is_over() const;               // nothing more will be read or written

 private:
  struct Callbacks;
  std::size_t next_frame_bytes() const;
  bool add_field(std::string_view name, std::string_view value);
  void end_head(StreamId stream);
  void terminate(std::uint32_t error_code);
  void check(long result);

  const std::size_t max_header_bytes_;
  std::size_t library_bytes_ = 0;  // the memory that nghttp2 has allocated
  std::size_t received_bytes_ = 0;
  nghttp2_session* session_ = nullptr;
  std::string input_;
  std::size_t parsed_ = 0;  // the offset of the next frame in input_
  bool has_preface_ = false;
  std::optional<StreamId> last_stream_;  // set by go_away(): later streams are not handled
  std::size_t decoded_header_bytes_ = 0;
  bool is_terminated_ = false;  // input is ignored, and only a GOAWAY is left to send
  bool is_broken_ = false;      // nghttp2 has reported a fatal error, and may not be called again
  std::vector<Event> events_;

  // The header block that is being received.
  struct Block {
    Request head;
    std::string cookies;
    std::size_t packed_bytes = 0, bytes = 0, fields = 0, library_bytes_before = 0;
  } block_;
};

}  // namespace coxswain::http
