// Compares short texts without a call of memcmp. One write compares hundreds of member names.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

namespace coxswain {

// Equivalent to `a == b`.
inline bool same_name(std::string_view a, std::string_view b) {
  const std::size_t size = a.size();
  if (size != b.size()) return false;
  if (size < 4 || size > 16) return a == b;
  const auto difference = [&](std::size_t at) {
    std::uint32_t left = 0, right = 0;
    std::memcpy(&left, a.data() + at, sizeof left);
    std::memcpy(&right, b.data() + at, sizeof right);
    return left ^ right;
  };
  // Four words cover 4 to 16 bytes. They may overlap.
  const std::size_t last = size - 4, step = size < 8 ? 0 : 4;
  return (difference(0) | difference(step) | difference(last - step) | difference(last)) == 0;
}

}  // namespace coxswain
