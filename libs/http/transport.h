// Non-blocking bytes over a connected socket, plain or TLS. OpenSSL works on the descriptor itself: no
// copies through memory buffers, and an idle TLS connection holds a few kilobytes.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/certificate_digest.h"
#include "libs/http/protocols.h"
#include "libs/http/server.h"

namespace coxswain::http {

class Transport {
 public:
  // kEnd: the peer will send no more, but may still read; kClosed: the connection is of no more use.
  enum class Status { kOk, kWantRead, kWantWrite, kEnd, kClosed };
  virtual ~Transport() = default;
  // Call it until it returns kOk. Only then may read() and write() be called.
  virtual Status handshake() = 0;
  virtual Status read(char* buffer, std::size_t size, std::size_t& taken) = 0;
  virtual Status write(std::string_view bytes, std::size_t& taken) = 0;
  // Like write(), but with fewer system calls. If the socket is full, it keeps an encrypted copy of `bytes`
  // until they have been passed again and sent, by either function.
  virtual Status write_at_once(std::string_view bytes, std::size_t& taken) { return write(bytes, taken); }
  virtual bool pending() const = 0;       // buffered bytes are ready, which polling would not report
  virtual void close_notify() = 0;        // best effort
  virtual PeerIdentity peer() const = 0;  // valid after the handshake
  virtual CertificateDigest peer_digest() const { return {}; }  // valid if peer() has a name
  virtual bool uses_http2() const { return false; }             // valid after the handshake
  // Whether the peer's certificate has expired since the handshake.
  virtual bool peer_has_expired() const { return false; }
  virtual bool has_answered() const = 0;  // the server has answered the peer's whole first message
  // A number that grows whenever bytes move, to or from the socket or out of read().
  virtual std::uint64_t moved_bytes() const = 0;
};

// Shared by all connections of a server. Reads its files once; renewing_tls.h creates a new context when they
// change.
class TlsContext {
 public:
  virtual ~TlsContext() = default;
  virtual std::unique_ptr<Transport> accept(int fd) = 0;
};

Result<std::shared_ptr<TlsContext>> make_tls_context(const TlsConfig& config,
                                                     Protocols protocols = Protocols::kHttp1);
std::unique_ptr<Transport> plain_transport(int fd);

}  // namespace coxswain::http
