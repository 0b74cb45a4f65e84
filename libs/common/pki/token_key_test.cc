#include "libs/common/pki/token_key.h"

#include <catch2/catch.hpp>

using coxswain::pki::TokenKey;

TEST_CASE("a key verifies its own signatures") {
  const auto type = GENERATE(TokenKey::Type::kRsa, TokenKey::Type::kElliptic);
  const std::size_t bytes = type == TokenKey::Type::kRsa ? 256 : 64;
  const std::string pem = TokenKey::make_pem(type).value();
  const TokenKey key = TokenKey::from_pem(pem).value(), same = TokenKey::from_pem(pem).value();
  const TokenKey other = TokenKey::from_pem(TokenKey::make_pem(type).value()).value();
  for (int i = 0; i < 300; ++i) {  // enough rounds to hit signatures with leading zeros
    const std::string text = "text " + std::to_string(i);
    std::string signature = key.sign(text).value();
    REQUIRE(signature.size() == bytes);
    REQUIRE(same.has_signed(text, signature));
    REQUIRE_FALSE(same.has_signed(text + "!", signature));
    REQUIRE_FALSE(other.has_signed(text, signature));
    signature[static_cast<std::size_t>(i) % bytes] ^= 1;
    REQUIRE_FALSE(key.has_signed(text, signature));
  }
  CHECK_FALSE(key.has_signed("x", std::string(bytes, '\0')));
  CHECK_FALSE(key.has_signed("x", ""));
  CHECK(key.numbers().type == type);
  CHECK_FALSE(TokenKey::from_pem("nothing").ok());
}
