// A connection through the api-server to a pod. It is a WebSocket, or SPDY if the server refuses that.
#pragma once

#include <poll.h>

#include <memory>
#include <string>

#include "cli/session.h"
#include "cli/streams/failure.h"
#include "cli/streams/wire.h"
#include "libs/http/tunnel.h"

namespace coxswain::cli::streams {

// Sends a request that asks for an upgrade, with the identity of the session.
Result<http::TunnelAnswer> open_upgrade(const Session& session, http::ClientRequest request,
                                        std::stop_token stop = {});

// Not thread-safe. No function but open() waits.
class PodLink {
 public:
  enum class Purpose { kCommand, kPorts };
  // The owner calls pump() at least this often.
  static constexpr int kKeepAliveMs = 10'000;

  // `target` is the path of a subresource of a pod, with its query.
  static Outcome<std::unique_ptr<PodLink>> open(const Session& session, const std::string& target,
                                                Purpose purpose, std::stop_token stop = {});
  PodLink(std::unique_ptr<http::Tunnel> tunnel, Wire::Framing framing);

  // Writes what the server accepts, and, if `reads`, passes on a piece of what it has sent. Returns true if
  // more may have arrived, so that the owner must not wait. An error (kUnavailable) is the end of the link.
  Result<bool> pump(const Wire::OnBytes& on_bytes, bool reads = true);
  pollfd awaited(bool reads = true) const;

  Wire wire;

 private:
  const std::unique_ptr<http::Tunnel> tunnel_;
  std::int64_t written_ms_;
};

}  // namespace coxswain::cli::streams
