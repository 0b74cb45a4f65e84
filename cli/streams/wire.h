// The client's side of the streams of exec, attach and port-forward, without a socket (decision 0089). Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/base/clock.h"
#include "libs/http/spdy.h"
#include "libs/http/websocket.h"

namespace coxswain::cli::streams {

using http::spdy::StreamId;

class Wire {
 public:
  enum class Framing : std::uint8_t {
    kChannels,  // v5.channel.k8s.io: the first byte of a WebSocket message names its stream
    kSpdy,
    kSpdyInWebSocket,
  };
  // `last`: the server sends no more on this stream.
  using OnBytes = std::function<void(StreamId stream, std::string_view bytes, bool last)>;

  Wire(Framing framing, Random& masks) : framing_(framing), masks_(masks) {}

  // `type` is "error", "stdin", "stdout", "stderr", "resize" or "data".
  StreamId open(std::string_view type, http::Headers more = {});
  void send(StreamId stream, std::string_view bytes);
  void finish(StreamId stream);  // the server reads the end of the stream
  void reset(StreamId stream);   // only with SPDY
  void keep_alive();             // load balancers close connections that are silent for a minute

  // Takes the bytes of the server. After an error, the connection has to end.
  Result<void> feed(std::string_view bytes, const OnBytes& on_bytes);
  bool server_has_closed() const { return server_has_closed_; }

  std::string unsent;  // the bytes for the server; the owner removes those that it has written

 private:
  void queue(std::string_view bytes);
  void queue_frame(http::websocket::Opcode opcode, std::string_view payload);
  Result<void> feed_spdy(std::string_view bytes, const OnBytes& on_bytes);

  const Framing framing_;
  Random& masks_;
  http::spdy::Session spdy_;
  http::websocket::FrameReader frames_ = http::websocket::FrameReader::for_client();
  StreamId next_ = 1;
  StreamId arriving_ = 0;  // the channel of the current message
  bool server_has_closed_ = false;
};

// The exit code in the Status that the server sends after a command. Nothing: the text is not complete yet.
std::optional<Result<int>> read_exit_code(std::string_view status);

}  // namespace coxswain::cli::streams
