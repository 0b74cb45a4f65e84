// The TLS sessions that clients may resume (decision 0072). A ticket is only a random key of this table. The
// table belongs to one TlsContext, so a new CA or serving certificate ends all sessions. Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <ctime>
#include <limits>
#include <list>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/base/text_map.h"
#include "libs/http/certificate_digest.h"
#include "libs/http/server.h"

namespace coxswain::http {

// What a full handshake has proved. A resumed handshake inherits it unchanged.
struct VerifiedClient {
  PeerIdentity identity;
  std::time_t verified_at = 0;
  std::time_t expires_at = std::numeric_limits<std::time_t>::max();  // the earliest end in its chain
  CertificateDigest digest{};
};

struct TlsSession {
  std::string ticket, secret;
  std::uint16_t cipher = 0;
  VerifiedClient client;
};

class TlsSessions {
 public:
  // Clients with and without a certificate have kMostSessions each, so strangers cannot displace the former.
  static constexpr std::size_t kMostSessions = 2048, kMostIdentityBytes = 1024;
  static constexpr std::time_t kLifetimeSeconds = 3600;  // counted from the full handshake

  // Displaces the oldest session if there is no room. Ignores a session with a larger identity.
  void add(TlsSession session);
  // Returns nothing if the ticket is unknown or too old, or if a certificate of its client has expired.
  std::optional<TlsSession> find(std::string_view ticket, std::time_t now) const;
  void remove(std::string_view ticket);

 private:
  using Queue = std::list<TlsSession>;  // the oldest session comes first
  Queue& queue_of(const TlsSession& session) { return queues_[session.client.identity.common_name.empty()]; }

  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::array<Queue, 2> queues_;
  TextViewMap<Queue::iterator> by_ticket_;
};

}  // namespace coxswain::http
