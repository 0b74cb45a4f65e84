#include "libs/common/base/address_group.h"

#include <arpa/inet.h>

#include "libs/common/base/strings.h"

namespace coxswain {

std::string address_group(const std::string& ip) {
  in6_addr address{};
  if (!ip.contains(':') || inet_pton(AF_INET6, ip.c_str(), &address) != 1) return ip;
  if (IN6_IS_ADDR_V4MAPPED(&address)) return ip;
  return hex_encode({reinterpret_cast<const char*>(&address), 8}) + "/64";
}

}  // namespace coxswain
