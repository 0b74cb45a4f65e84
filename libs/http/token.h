// Names of methods and header fields: "token" in RFC 9110, section 5.6.2.
#pragma once

#include <algorithm>
#include <string_view>

namespace coxswain::http {

inline bool is_token_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("!#$%&'*+-.^_`|~").contains(c);
}

inline bool is_token(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_token_character);
}

}  // namespace coxswain::http
