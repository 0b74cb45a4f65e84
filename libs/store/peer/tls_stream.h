// A connection between two members: TLS 1.3, where both sides have a certificate of the cluster's CA. Calls
// block, but no longer than their time-out. Only one thread may read or write at a time; any thread may call
// shut(). The process must ignore SIGPIPE.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::store {

struct PeerTls {
  std::string ca_path;
  std::string certificate_path;
  std::string key_path;
};

class TlsStream {
 public:
  virtual ~TlsStream() = default;
  // Must be the first call on an incoming connection. Until it succeeds, nothing is known of the other side.
  virtual Result<void> accept_handshake() = 0;
  // Writes all bytes. kDeadlineExceeded: the other side took nothing for the time-out of the connection.
  virtual Result<void> write(std::string_view bytes) = 0;
  // Reads exactly `size` bytes. `timeout_ms` 0: waits without a limit.
  virtual Result<std::string> read(std::size_t size, std::int64_t timeout_ms) = 0;
  // Returns false if the other side has closed the connection, so that writes would be lost. Call it before
  // writing after a pause.
  virtual bool alive() const = 0;
  // Whether the other side has sent something since the last read. Discards those bytes, and does not wait.
  virtual bool heard() = 0;
  // From now on, the connection ends when the other machine acknowledges nothing for about `ms`.
  virtual void set_silence(std::int64_t ms) = 0;
  virtual void shut() = 0;  // calls that wait, and all later ones, get kUnavailable
  virtual const std::string& common_name() const = 0;  // the peer's verified common name
  virtual const std::vector<std::string>& organizations() const = 0;
};

// Creates connections with the certificates of this member. New connections use certificates that were
// renewed on disk.
class TlsPeers {
 public:
  virtual ~TlsPeers() = default;
  // `silence_ms`: the connection ends when the other machine acknowledges nothing for this time. TCP alone
  // would wait longer after each attempt, and notice late that a broken network works again.
  virtual Result<std::unique_ptr<TlsStream>> connect(const std::string& host, std::uint16_t port,
                                                     std::int64_t timeout_ms, std::int64_t silence_ms) = 0;
  // Takes `fd`, an incoming connection. The caller must call accept_handshake() next.
  virtual std::unique_ptr<TlsStream> incoming(int fd, std::int64_t timeout_ms) = 0;
};

Result<std::unique_ptr<TlsPeers>> load_peer_tls(const PeerTls& files);

}  // namespace coxswain::store
