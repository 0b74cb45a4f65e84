// Makes large inputs from small ones. A fuzzer finds good inputs of a few hundred bytes, but slow code shows
// only with large ones.
#pragma once

#include <cstdlib>
#include <string>
#include <string_view>

// In an input of the form `HEAD \1 PART \1 TAIL`, PART is repeated until the text has more than 64 KiB. \2 in
// PART is replaced by a running number. Any other input stays as it is.
//
// A large input takes about a thousand times as long as a small one. So the fuzzer first searches with
// COXSWAIN_FUZZ_SMALL set, which leaves all inputs as they are.
inline std::string grow(std::string_view input) {
  constexpr std::size_t kBytes = 70 * 1024;
  static const bool small = std::getenv("COXSWAIN_FUZZ_SMALL") != nullptr;
  if (small) return std::string(input);
  const std::size_t first = input.find('\1');
  const std::size_t second = first == std::string_view::npos ? first : input.find('\1', first + 1);
  if (second == std::string_view::npos || second == first + 1) return std::string(input);
  const std::string_view part = input.substr(first + 1, second - first - 1);
  std::string out(input.substr(0, first));
  for (std::size_t number = 0; out.size() < kBytes; ++number) {
    for (const char c : part) {
      if (c == '\2')
        out += std::to_string(number);
      else
        out += c;
    }
  }
  return out.append(input.substr(second + 1));
}
