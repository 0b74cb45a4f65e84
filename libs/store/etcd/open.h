// A Store in an external etcd (v3 API, etcd 3.4 or later). Any number of processes can share it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/open.h"

namespace coxswain::store {

struct EtcdEndpoint {
  std::string host;  // a name or an address; IPv6 without brackets
  std::uint16_t port = 2379;
};

struct EtcdStoreOptions {
  std::vector<EtcdEndpoint> endpoints;  // members of one etcd; the first one that answers is used
  // If one of these is set, TLS 1.2 or later is used. If none is set, the connection is not encrypted, which
  // is allowed only for loopback addresses, or if `plain` is true.
  std::string ca_path;           // the CA of etcd's certificates; empty: the CAs of the system
  std::string certificate_path;  // the client certificate; goes with `key_path`
  std::string key_path;
  bool plain = false;
  std::string prefix = "/coxswain";  // all keys are below it; no other program may write there

  StoreLimits limits;
  Clock* clock = nullptr;                   // not owned; null: system_clock()
  std::int64_t start_timeout_ms = 30'000;   // the wait for etcd's first answer
  std::int64_t connect_timeout_ms = 3'000;  // per endpoint, including the TLS handshake
  std::int64_t request_timeout_ms = 5'000;  // per request; then the next endpoint is tried
  // The timeout for a write including its retries, for a barrier, or for a read of an old revision.
  std::int64_t write_timeout_ms = 10'000;
  // The idle time before a ping. The ping times out after half of this time.
  std::int64_t keepalive_ms = 10'000;
  // Called with one line of text when the store starts to serve, and when it stops, with the reason. Called
  // on the store's thread. May be empty.
  std::function<void(const std::string& what)> on_change;
};

// "etcd://HOST[:PORT],HOST[:PORT],..." or "etcd+plain://...": sets `endpoints` and `plain`.
Result<EtcdStoreOptions> parse_etcd_target(std::string_view target);
// "HOST:PORT", with brackets around an IPv6 address.
std::string to_string(const EtcdEndpoint& endpoint);

// Waits until etcd has answered and the copy is loaded. Errors:
//   kInvalidArgument   an option or a file is wrong, etcd is too old, or there are keys below the prefix that
//                      another program or a newer release wrote
//   kPermissionDenied  a certificate is refused, or etcd's own authentication refuses the user
//   kUnavailable       no endpoint answers
// When an endpoint fails later, the store connects to another one. Until then, reads are answered from the
// copy, barriers and writes wait, and stats() says that the store does not serve.
//
// Reads are answered from a copy in memory, which one watch of etcd keeps up to date. Revision 0 of the
// store is the revision at which the prefix was created. Revisions at which other programs wrote to the same
// etcd do not appear. compact() compacts the whole etcd. A get or range of a revision that is older than the
// history in memory asks etcd and blocks: do not call it from a callback of this store.
Result<std::unique_ptr<Store>> open_etcd_store(EtcdStoreOptions options);

}  // namespace coxswain::store
