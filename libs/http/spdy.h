// SPDY/3.1, the server's side, without a socket. Kubernetes' clients use it for the streams of `kubectl
// exec`, `attach` and `port-forward`: each connection has several streams, and both sides send on each of
// them. They ignore its flow control.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/server.h"

namespace coxswain::http::spdy {

inline constexpr std::string_view kProtocol = "SPDY/3.1";  // the value of the Upgrade header

using StreamId = std::uint32_t;

struct Event {
  enum class Kind {
    kOpened,  // the event has headers, with lower-case names
    kData,    // bytes, and `last` when the client sends no more on this stream
    kReset,   // the client has aborted the stream
    kLeaving  // the client opens no more streams
  };
  Kind kind = Kind::kData;
  StreamId stream = 0;
  Headers headers;
  std::string_view bytes;  // valid during the call
  bool last = false;
};

class Session {
 public:
  using OnEvent = std::function<void(const Event&)>;

  Session();
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Data that has to be sent back, such as the confirmation of a stream, is appended to `answer`. After an
  // error, the connection has to end. The memory that a client can take here is bounded by kMostHeadBytes.
  Result<void> feed(std::string_view bytes, const OnEvent& on_event, std::string& answer);

  // Used when the session acts as a client. Returns the frame that opens a stream, whose number is odd and
  // higher than all before. `headers` have 200 bytes at most.
  std::string request_stream(StreamId stream, const Headers& headers);

  // The limit for a stream's headers, both compressed and decompressed.
  static constexpr std::size_t kMostHeadBytes = 64 * 1024;

 private:
  struct Packing;
  Result<void> take_control(std::string_view frame, const OnEvent& on_event, std::string& answer);
  Result<void> open_stream(std::string_view payload, bool last, const OnEvent& on_event, std::string& answer);

  const std::unique_ptr<Packing> packing_;  // header compression, whose state spans all frames
  std::string frame_;                       // an incomplete control frame or frame header
  StreamId stream_ = 0;                     // the stream whose data is arriving
  std::uint32_t data_left_ = 0;
  bool data_is_last_ = false;
  StreamId newest_ = 0;
};

// Frames of the server. `last`: it sends no more on this stream.
std::string data_frame(StreamId stream, std::string_view bytes, bool last = false);
std::string reset_frame(StreamId stream);

}  // namespace coxswain::http::spdy
