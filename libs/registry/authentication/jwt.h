// JSON Web Tokens (RFC 7519) and the key sets that verify them (RFC 7517). Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/common/pki/public_key.h"

namespace coxswain::registry {

// A parsed token. None of it can be trusted before its signature is verified.
struct Jwt {
  static std::optional<Jwt> parse(std::string_view token);

  std::string algorithm, key_id;
  json::Value claims;
  std::string_view signed_text;  // a part of the token
  std::string signature;
};

class JwtKeys {
 public:
  // Skips keys that cannot verify signatures. Fails if no key is left.
  static Result<JwtKeys> parse(const json::Value& key_set);
  bool empty() const { return by_id_.empty(); }
  bool have_signed(const Jwt& token) const;

 private:
  std::vector<std::pair<std::string, pki::PublicKey>> by_id_;
};

}  // namespace coxswain::registry
