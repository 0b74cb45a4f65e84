// Splits an expression into tokens.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coxswain::api::cel {

struct Token {
  enum class Kind : std::uint8_t { kEnd, kName, kSymbol, kInt, kUint, kDouble, kString, kBytes, kUnknown };
  Kind kind = Kind::kEnd;
  std::uint32_t position = 0;
  std::string_view text;  // the token's source text

  std::size_t end() const { return position + text.size(); }
};

// The first token at `from` or later.
Token token_at(std::string_view source, std::size_t from);
// The value of a kString or kBytes token, or nullopt if it has an invalid escape.
std::optional<std::string> unquote(const Token& token);

}  // namespace coxswain::api::cel
