#include "libs/common/pki/token_key.h"

#include <catch2/catch.hpp>

using coxswain::pki::TokenKey;

TEST_CASE("a key verifies its own signatures") {
  const std::string pem = TokenKey::make_pem().value();
  const TokenKey key = TokenKey::from_pem(pem).value(), same = TokenKey::from_pem(pem).value();
  const TokenKey other = TokenKey::from_pem(TokenKey::make_pem().value()).value();
  for (int i = 0; i < 300; ++i) {  // enough rounds to hit signatures with leading zeros
    const std::string text = "text " + std::to_string(i);
    std::string signature = key.sign(text).value();
    REQUIRE(signature.size() == 64);
    REQUIRE(same.has_signed(text, signature));
    REQUIRE_FALSE(same.has_signed(text + "!", signature));
    REQUIRE_FALSE(other.has_signed(text, signature));
    signature[static_cast<std::size_t>(i) % 64] ^= 1;
    REQUIRE_FALSE(key.has_signed(text, signature));
  }
  CHECK_FALSE(key.has_signed("x", std::string(64, '\0')));
  CHECK_FALSE(key.has_signed("x", ""));
  CHECK(key.public_point()->x.size() == 32);
  CHECK_FALSE(TokenKey::from_pem("nothing").ok());
}
