// The time in which a certificate is valid.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

namespace coxswain::pki {

struct Validity {
  std::int64_t start_unix_ms = 0, end_unix_ms = 0;
};

// Whether the certificate should have been renewed: it ends within 14 days, and within a sixth of its
// lifetime. Tools such as cert-manager renew earlier than that.
inline bool ends_soon(const Validity& validity, std::int64_t now_unix_ms) {
  constexpr std::int64_t kMostMs = 14 * 86'400'000;
  const std::int64_t lifetime_ms = validity.end_unix_ms - validity.start_unix_ms;
  return validity.end_unix_ms - now_unix_ms <= std::clamp<std::int64_t>(lifetime_ms / 6, 0, kMostMs);
}

// Reads the first certificate in `pem`. Returns nothing if there is none.
std::optional<Validity> validity_of(const std::string& pem);

}  // namespace coxswain::pki
