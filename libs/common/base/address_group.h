// Clients without a certificate are identified by their source address.
#pragma once

#include <string>

namespace coxswain {

// Returns a key for all addresses that count as one client. IPv6 addresses are grouped by /64, because a
// client can use any address in its /64.
std::string address_group(const std::string& ip);

}  // namespace coxswain
