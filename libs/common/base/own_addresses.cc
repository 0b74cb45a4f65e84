#include "libs/common/base/own_addresses.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netinet/in.h>

#include <cerrno>
#include <memory>
#include <system_error>

namespace coxswain {

Result<std::vector<InterfaceAddress>> own_addresses() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0)
    return make_error(ErrorCode::kIo,
                      "cannot list the addresses of this machine: " + std::system_category().message(errno));
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> all(first, ::freeifaddrs);
  const auto ipv4_of = [](const sockaddr* of) { return &reinterpret_cast<const sockaddr_in*>(of)->sin_addr; };
  std::vector<InterfaceAddress> out;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    const int family = each->ifa_addr == nullptr ? AF_UNSPEC : each->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    InterfaceAddress& address = out.emplace_back();
    address.interface = each->ifa_name;
    char text[INET6_ADDRSTRLEN] = "";
    if (family == AF_INET) {
      address.ipv4 = ntohl(ipv4_of(each->ifa_addr)->s_addr);
      if (each->ifa_netmask != nullptr) address.ipv4_mask = ntohl(ipv4_of(each->ifa_netmask)->s_addr);
      ::inet_ntop(family, ipv4_of(each->ifa_addr), text, sizeof text);
    } else {
      const in6_addr& bytes = reinterpret_cast<const sockaddr_in6*>(each->ifa_addr)->sin6_addr;
      address.ipv6.assign(reinterpret_cast<const char*>(&bytes), sizeof bytes);
      ::inet_ntop(family, &bytes, text, sizeof text);
    }
    address.text = text;
  }
  return out;
}

bool is_docker_bridge(std::string_view interface) {
  if (interface == "docker0") return true;
  constexpr std::size_t kIdCharacters = 12;
  return interface.starts_with("br-") && interface.size() == 3 + kIdCharacters &&
         interface.find_first_not_of("0123456789abcdef", 3) == std::string_view::npos;
}

}  // namespace coxswain
