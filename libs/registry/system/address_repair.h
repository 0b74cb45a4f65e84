// Makes the IPAddresses of Services match their cluster IPs. Both are written in one transaction, but users
// can delete an IPAddress, and earlier releases wrote none. Allocation never depends on this repair.
#pragma once

#include "libs/registry/system/own_call.h"

namespace coxswain::registry {

inline constexpr std::string_view kIpAddressPrefix = "/registry/networking.k8s.io/ipaddresses/";

// Makes at most `most_writes` changes. Other api-servers may do the same at the same time.
Result<void> repair_ip_addresses(const store::Store& store, const OwnCall& call, int most_writes,
                                 const std::stop_token& stop);

}  // namespace coxswain::registry
