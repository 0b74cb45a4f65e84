// The client's side of a connection with plain bytes in both directions: after the answer 101, or for a
// protocol that the caller speaks itself. upgrade.h has the server's side of an upgrade.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/client.h"
#include "libs/http/protocols.h"

namespace coxswain::http {

class CallLoop;

// Not thread-safe. No function blocks: when read() or write() can do nothing more, wait for fd() with poll().
class Tunnel {
 public:
  enum class Outcome { kSome, kNothingYet, kEnd };
  virtual ~Tunnel() = default;
  virtual int fd() const = 0;
  // Appends what has arrived to `out`, at most 64 KiB.
  virtual Outcome read(std::string& out) = 0;
  // Returns how many bytes were written. Pass the rest again in the next call; more bytes may be appended.
  virtual Result<std::size_t> write(std::string_view bytes) = 0;
  // The cause of a failed read or write, such as an alert of TLS. Empty if there is none.
  virtual std::string failure() const { return {}; }
  virtual bool speaks_http2() const { return false; }  // the server has chosen it in the TLS handshake
  // Half-closes the connection: the server reads EOF, and may still send. Only for connections without TLS.
  virtual void end_writing() = 0;
};

struct TunnelAnswer {
  ClientResponse response;
  std::unique_ptr<Tunnel>
      tunnel;  // null unless the status is 101; if null, `response` has the error and its text
};

// Waits for the answer, at most request.timeout_ms. Errors are those of Client::send().
Result<TunnelAnswer> open_tunnel(const ClientOptions& server, const ClientRequest& request,
                                 std::stop_token stop = {});

// Opens a TLS connection that offers HTTP/2, and sends nothing. The server may have chosen HTTP/1.1.
Result<std::unique_ptr<Tunnel>> connect_for_http2(const ClientOptions& server, std::stop_token stop);

// Begins to open a connection without blocking. Returns null if there is no memory. The tunnel can be used
// once `connected` has reported success, which happens after this function has returned. Destroying the
// tunnel cancels that. Call this function, and use and destroy the tunnel, only on the thread of `loop`.
std::unique_ptr<Tunnel> begin_connection(CallLoop& loop, const ClientOptions& server, Protocols offered,
                                         std::function<void(const Result<void>&)> connected);

// Percent-encodes the bytes of a request's target that are not ASCII.
std::string ascii_target(std::string_view target);

// The bytes of a request in HTTP/1.1. Call check_text() first.
std::string request_text(const ClientRequest& request, const ClientOptions& server);

}  // namespace coxswain::http
