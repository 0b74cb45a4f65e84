// One connection to etcd, with or without TLS. Its calls never block: the owner polls its descriptor. Used
// by one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/store/etcd/open.h"

namespace coxswain::store::etcd {

// The certificates, which are loaded once. Must outlive the links that use them.
class Credentials {
 public:
  virtual ~Credentials() = default;
};
// kInvalidArgument: a file is missing or cannot be used; the message names it.
Result<std::unique_ptr<Credentials>> load_credentials(const EtcdStoreOptions& options);

class Link {
 public:
  virtual ~Link() = default;
  // Continues to connect. Returns true when the link is connected and the server's certificate is verified.
  // The errors are those of open_etcd_store().
  virtual Result<bool> connect() = 0;
  // Reads up to `size` bytes, and returns 0 if none have arrived. kUnavailable: the connection has ended.
  virtual Result<std::size_t> read(char* buffer, std::size_t size) = 0;
  // Returns how many bytes were taken; 0: none can be taken now.
  virtual Result<std::size_t> write(std::string_view bytes) = 0;
  virtual int descriptor() const = 0;
  virtual short waits_for() const = 0;  // POLLIN or POLLOUT: what to wait for before the next call
};

// If `credentials` is null, TLS is not used. Blocks while the DNS resolver looks up the host name.
Result<std::unique_ptr<Link>> open_link(const EtcdEndpoint& endpoint, Credentials* credentials);

// Whether all addresses of `host` are this machine's own.
bool is_loopback(const std::string& host);

}  // namespace coxswain::store::etcd
