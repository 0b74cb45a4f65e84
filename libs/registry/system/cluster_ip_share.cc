#include "libs/registry/system/cluster_ip_share.h"

#include <algorithm>

namespace coxswain::registry {
namespace {

// Addresses are counted in blocks that share their first one, two or three numbers. So a range that is
// smaller than such a block also counts the used addresses of its neighbours.
std::int64_t count_used_in(const Ipv4Range& range, const CountAddresses& count_used) {
  const int numbers = std::min(3, (range.length + 7) / 8);
  std::int64_t used = 0;
  for (std::int64_t offset = 0; offset < range.size(); offset += std::int64_t{1} << (32 - 8 * numbers)) {
    std::string start = ipv4_text(range.network + static_cast<std::uint32_t>(offset));
    for (int left = 4; left > numbers; --left) start.erase(start.rfind('.'));
    used += count_used(start + ".");
  }
  return std::min<std::int64_t>(used, range.size() - 2);
}

}  // namespace

bool may_take_cluster_ips(std::vector<Ipv4Range> ranges, const CountAddresses& count_used,
                          std::int64_t services, std::int64_t wanted) {
  constexpr std::int64_t kLeastSharedIps = 1'000, kExemptServices = 32;
  if (services + wanted <= kExemptServices) return true;
  std::ranges::sort(ranges, {},
                    [](const Ipv4Range& range) { return std::pair(range.network, range.length); });
  std::int64_t all = 0, used = 0;
  const Ipv4Range* outer = nullptr;
  for (const Ipv4Range& range : ranges) {
    if (outer != nullptr && outer->contains(range.network)) continue;
    outer = &range;
    all += range.size() - 2;
    used += count_used_in(range, count_used);
  }
  // It is not known which Services hold an address of these ranges, so this is an upper bound.
  const std::int64_t held = std::min(services, used);
  return all < kLeastSharedIps || held + wanted <= all - used - wanted + 1;
}

}  // namespace coxswain::registry
