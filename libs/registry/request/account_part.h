// A payer is the identity that per-user limits apply to. The ServiceAccounts of a namespace are one payer,
// and so is each user of an external token issuer. There can be very many such payers. So a quarter of each
// queue and of all request slots is reserved for clients with certificates: daemons and administrators.
#pragma once

#include <string_view>

#include "libs/registry/authentication/account_user.h"

namespace coxswain::registry {

inline constexpr std::string_view kExternalPayerPrefix = "external:";

// Returns how much of `total` may be in use before this payer is refused.
template <typename Number>
Number usable_part(Number total, std::string_view payer) {
  return payer.starts_with(kAccountUserPrefix) || payer.starts_with(kExternalPayerPrefix) ? total - total / 4
                                                                                          : total;
}

}  // namespace coxswain::registry
