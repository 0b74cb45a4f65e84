// A key that signs JSON Web Tokens (RFC 7518): RSA-2048 for RS256, or P-256 for ES256.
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
  enum class Type { kRsa, kElliptic };
  // The public key, as big-endian numbers.
  struct Numbers {
    Type type = Type::kRsa;
    std::string modulus, exponent;  // for kRsa
    std::string x, y;               // for kElliptic
  };

  // An RSA key takes about 100 ms, and a signature with it about 1 ms.
  static Result<std::string> make_pem(Type type);
  static Result<TokenKey> from_pem(std::string_view pem);
  static const char* algorithm_of(Type type) { return type == Type::kRsa ? "RS256" : "ES256"; }
  static Result<PublicKey> public_key_of(const Numbers& numbers);

  Result<std::string> sign(std::string_view text) const;
  bool has_signed(std::string_view text, std::string_view signature) const;
  const Numbers& numbers() const { return numbers_; }

 private:
  explicit TokenKey(std::shared_ptr<void> key) : key_(std::move(key)) {}
  std::shared_ptr<void> key_;  // OpenSSL's EVP_PKEY
  Numbers numbers_;
  PublicKey public_;
  std::shared_ptr<const void> rsa_verifier_;  // OpenSSL's EVP_PKEY_CTX; may be null
};

}  // namespace coxswain::pki
