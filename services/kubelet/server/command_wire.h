// Multiplexes the streams of a command over the client's connection: in SPDY's streams or in the messages of
// a WebSocket. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/server.h"
#include "services/kubelet/runtime/process_streams.h"

namespace coxswain::kubelet {

// The numbers are those of the WebSocket protocols.
enum class Channel : std::uint8_t { kStdin = 0, kStdout = 1, kStderr = 2, kError = 3, kResize = 4 };

class CommandWire {
 public:
  // `ended`: the client sends no more on this channel.
  using OnInput = std::function<void(Channel channel, std::string_view bytes, bool ended)>;

  virtual ~CommandWire() = default;
  // Appends the bytes for the client to `answer`. After an error the connection has to end; a close by the
  // client also counts as an error.
  virtual Result<void> feed(std::string_view bytes, const OnInput& on_input, std::string& answer) = 0;
  virtual bool is_complete() const { return true; }  // the client has opened all of its channels
  virtual std::string pack(Channel channel, std::string_view bytes) const = 0;
  virtual std::string finish() const = 0;  // nothing follows on any channel

  // How the client learns the result of its command: from a Status object, or only from the text of an error.
  bool wants_status = true;
};

struct AcceptedWire {
  http::Headers headers;  // the headers of the 101 response
  std::unique_ptr<CommandWire> wire;
};

// kInvalidArgument: the client asks for no protocol of this kind (400). kPermissionDenied: it asks only for
// protocols that are not supported here (403).
Result<AcceptedWire> accept_command(const http::Request& request, const ProcessStreams::Wanted& wanted);

// Chooses the first of the client's protocols for streams over SPDY that is in `supported`, and returns the
// response headers.
Result<http::Headers> accept_spdy(const http::Request& request, std::string_view supported);

}  // namespace coxswain::kubelet
