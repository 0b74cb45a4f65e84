// Downloads the public keys of an issuer through OpenID Connect Discovery, and keeps them current. Each
// issuer has its own thread, so one that hangs delays no other.
#pragma once

#include <mutex>
#include <thread>

#include "libs/registry/authentication/jwt.h"
#include "libs/registry/authentication/jwt_issuer.h"
#include "libs/registry/system/wake.h"

namespace coxswain::registry {

// Thread-safe.
class IssuerKeys {
 public:
  explicit IssuerKeys(const JwtIssuer& issuer);
  bool belong_to(const JwtIssuer& issuer) const;
  bool has_keys();

  // Never waits. If no known key has signed the token, the issuer may have a new one: then the keys are
  // downloaded again, and the result is kUnavailable until that has been tried. After that it is
  // kUnauthenticated.
  Result<void> verify(const Jwt& token);

 private:
  Result<JwtKeys> download(const std::stop_token& stop) const;
  void run(const std::stop_token& stop);

  const std::string url_, discovery_url_, ca_pem_;
  Wake wake_;
  std::mutex mutex_;
  // Guarded by mutex_.
  std::shared_ptr<const JwtKeys> keys_ = std::make_shared<JwtKeys>();
  bool is_downloading_ = true;
  std::int64_t tried_ms_ = 0;

  std::jthread thread_;  // last, because it uses the other members
};

}  // namespace coxswain::registry
