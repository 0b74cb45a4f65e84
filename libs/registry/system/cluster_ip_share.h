// Keeps one namespace from taking all cluster IPs: it gets another one only while it holds fewer than are
// free. So it leaves half of them to the others. Its first Services, and small ranges, are exempt. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "libs/common/base/ipv4.h"

namespace coxswain::registry {

// Counts the used addresses whose text begins with `start`, such as "10.96.".
using CountAddresses = std::function<std::int64_t(const std::string& start)>;

// Whether a namespace that has `services` Services may take `wanted` more addresses from the ranges.
bool may_take_cluster_ips(std::vector<Ipv4Range> ranges, const CountAddresses& count_used,
                          std::int64_t services, std::int64_t wanted);

}  // namespace coxswain::registry
