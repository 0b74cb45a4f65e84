#include "libs/common/base/text_map.h"

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

#include "libs/common/base/clock.h"

namespace coxswain {
namespace {

template <typename Word>
Word load(const char* at) {
  Word word = 0;
  std::memcpy(&word, at, sizeof(word));
  return word;
}

}  // namespace

std::size_t hash_text(std::string_view text) {
  static const std::array<std::uint64_t, 2> secret = {system_random().next(), system_random().next()};
  std::uint64_t a = secret[0] ^ 0x736f6d6570736575u, b = secret[1] ^ 0x646f72616e646f6du;
  std::uint64_t c = secret[0] ^ 0x6c7967656e657261u, d = secret[1] ^ 0x7465646279746573u;
  const auto round = [&] {
    a += b, b = std::rotl(b, 13) ^ a, a = std::rotl(a, 32);
    c += d, d = std::rotl(d, 16) ^ c;
    a += d, d = std::rotl(d, 21) ^ a;
    c += b, b = std::rotl(b, 17) ^ c, c = std::rotl(c, 32);
  };
  const auto mix = [&](std::uint64_t word) {
    d ^= word;
    round();
    a ^= word;
  };
  const char* at = text.data();
  const char* const end = at + text.size();
  for (; end - at >= 8; at += 8) mix(load<std::uint64_t>(at));
  // The final word holds the remaining bytes and the length.
  const std::size_t left = text.size() % 8;
  std::uint64_t rest = std::uint64_t{text.size()} << 56;
  if (left != 0 && text.size() >= 8) {
    rest |= load<std::uint64_t>(end - 8) >> (8 * (8 - left));
  } else {
    for (std::size_t i = 0; i < left; ++i)
      rest |= std::uint64_t{static_cast<unsigned char>(at[i])} << (8 * i);
  }
  mix(rest);
  c ^= 0xff;
  for (int i = 0; i < 3; ++i) round();
  return a ^ b ^ c ^ d;
}

}  // namespace coxswain
