// A key that signs tokens: ECDSA with P-256 and SHA-256, which JSON Web Tokens call ES256 (RFC 7518).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/pki/public_key.h"

namespace coxswain::pki {

// A copy refers to the same key. Thread-safe.
class TokenKey {
 public:
  static Result<std::string> make_pem();
  static Result<TokenKey> from_pem(std::string_view pem);

  Result<std::string> sign(std::string_view text) const;  // 64 bytes
  bool has_signed(std::string_view text, std::string_view signature) const;
  // The public key's coordinates, 32 bytes each.
  struct Point {
    std::string x, y;
  };
  Result<Point> public_point() const;

 private:
  explicit TokenKey(std::shared_ptr<void> key) : key_(std::move(key)) {}
  std::shared_ptr<void> key_;  // OpenSSL's EVP_PKEY
  PublicKey public_;
};

}  // namespace coxswain::pki
