// Clients without a certificate are identified by their source address.
#pragma once

#include <string>

namespace coxswain {

// Groups the addresses that count as one client: an IPv6 client has a whole /64 to choose from.
std::string address_group(const std::string& ip);

}  // namespace coxswain
