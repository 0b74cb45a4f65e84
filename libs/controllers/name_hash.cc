#include "libs/controllers/name_hash.h"

#include <algorithm>

#include "libs/common/base/strings.h"

namespace coxswain::controllers {

std::string name_hash(std::string_view text) {
  static constexpr std::string_view kAlphabet = "bcdfghjklmnpqrstvwxz2456789";
  std::string out;
  for (const char c : std::to_string(fnv1a_32(text)))
    out += kAlphabet[static_cast<unsigned char>(c) % kAlphabet.size()];
  return out;
}

std::int64_t collision_wait_ms(std::int32_t earlier_collisions, std::int64_t created_ms,
                               std::int64_t now_ms) {
  constexpr std::int32_t kMostDoublings = 12;  // about an hour
  if (earlier_collisions <= 0) return 0;
  const std::int64_t wait_ms = std::int64_t{1'000} << std::min(earlier_collisions, kMostDoublings);
  return std::clamp<std::int64_t>(created_ms + wait_ms - now_ms, 0, wait_ms);
}

}  // namespace coxswain::controllers
