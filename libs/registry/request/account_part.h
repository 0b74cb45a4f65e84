// The ServiceAccounts of each namespace are one payer, so there can be very many such payers. Together they
// leave a quarter of each queue and of all places to clients with certificates: daemons and administrators.
#pragma once

#include <string_view>

#include "libs/registry/authentication/account_user.h"

namespace coxswain::registry {

// Returns how much of `total` may be in use before this payer is refused.
template <typename Number>
Number usable_part(Number total, std::string_view payer) {
  return payer.starts_with(kAccountUserPrefix) ? total - total / 4 : total;
}

}  // namespace coxswain::registry
