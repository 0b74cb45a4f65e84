// Quotes the words of a command that is suggested to a user. Pure.
#pragma once

#include <string>
#include <string_view>

namespace coxswain {

// Returns the word in a form that bash, zsh and fish all read as this word.
inline std::string shell_word(std::string_view word) {
  constexpr std::string_view kSafe = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./=:,@";
  // zsh replaces =name with the path of that program.
  if (!word.empty() && word[0] != '=' && word.find_first_not_of(kSafe) == std::string_view::npos)
    return std::string(word);
  std::string out = "'";
  // In fish, a backslash is special even between single quotes.
  for (const char c : word)
    out += c == '\'' || c == '\\' ? std::string{'\'', '\\', c, '\''} : std::string(1, c);
  return out + "'";
}

}  // namespace coxswain
