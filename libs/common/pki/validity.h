// The time in which a certificate is valid.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace coxswain::pki {

struct Validity {
  std::int64_t start_unix_ms = 0, end_unix_ms = 0;
};

// Reads the first certificate in `pem`. Returns nothing if there is none.
std::optional<Validity> validity_of(const std::string& pem);

}  // namespace coxswain::pki
