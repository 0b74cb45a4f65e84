// A public key that verifies JSON Web Signatures (RFC 7518).
#pragma once

#include <memory>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::pki {

// Whether `algorithm` is RS, PS or ES, followed by 256, 384 or 512.
bool is_signature_algorithm(std::string_view algorithm);

// A copy refers to the same key. Numbers are big-endian bytes. Thread-safe.
class PublicKey {
 public:
  // Accepts 2,048 to 8,192 bits. Smaller keys are weak, and larger ones make forged tokens expensive to
  // refuse.
  static Result<PublicKey> rsa(std::string_view modulus, std::string_view exponent);
  static Result<PublicKey> elliptic(std::string_view curve, std::string_view x, std::string_view y);

  // Also returns false if the algorithm does not fit the key.
  bool has_signed(std::string_view algorithm, std::string_view text, std::string_view signature) const;

 private:
  std::shared_ptr<void> key_;         // OpenSSL's EVP_PKEY
  std::string_view curve_algorithm_;  // empty for RSA
  std::size_t signature_bytes_ = 0;
};

}  // namespace coxswain::pki
