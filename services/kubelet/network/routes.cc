#include "services/kubelet/network/routes.h"

#include <arpa/inet.h>
#include <net/route.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <bit>
#include <cerrno>
#include <cstring>
#include <sstream>

#include "libs/common/files/descriptor.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

using netfilter::Address;

constexpr short kMetric = 10'244;  // marks the kubelet's routes; others have lower metrics

void set_address(sockaddr& out, Address address) {
  sockaddr_in in{};
  in.sin_family = AF_INET;
  in.sin_addr.s_addr = htonl(address);
  std::memcpy(&out, &in, sizeof in);
}

// `request` is SIOCADDRT or SIOCDELRT. Returns an errno; 0: done.
int change(unsigned long request, const Route& route) {
  rtentry entry{};
  set_address(entry.rt_dst, route.pods.network);
  set_address(entry.rt_genmask, ~Address{0} << (32 - route.pods.length));
  set_address(entry.rt_gateway, route.machine);
  entry.rt_flags = RTF_UP | RTF_GATEWAY;
  entry.rt_metric = kMetric + 1;  // the kernel subtracts one
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  return ::ioctl(socket.get(), request, &entry) == 0 ? 0 : errno;
}

std::string text_of(const Route& route) {
  return ipv4_text(route.pods.network) + "/" + std::to_string(route.pods.length);
}

}  // namespace

std::set<Route> own_routes(const std::string& table) {
  std::set<Route> out;
  std::istringstream lines(table);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string interface;
    std::uint32_t network = 0, machine = 0, flags = 0, references = 0, uses = 0, mask = 0;
    int metric = 0;
    words >> interface >> std::hex >> network >> machine >> flags >> std::dec >> references >> uses >>
        metric >> std::hex >> mask;
    if (words && metric == kMetric) out.insert({{ntohl(network), std::popcount(mask)}, ntohl(machine)});
  }
  return out;
}

void Routes::keep(const std::set<Route>& wanted) {
  const std::set<Route> known = own_routes(read_file("/proc/thread-self/net/route").value_or(""));
  for (const Route& route : known)
    if (!wanted.contains(route)) change(SIOCDELRT, route);
  std::erase_if(refused_, [&](const Route& route) { return !wanted.contains(route); });
  for (const Route& route : wanted) {
    if (known.contains(route)) continue;
    const int error = change(SIOCADDRT, route);
    if (error == 0 || !refused_.insert(route).second) continue;
    log_warning(
        "the pods of another node cannot be reached: connect both machines to one network, or give the "
        "router between them a route to that node's pod CIDR",
        {{"pods", text_of(route)}, {"node", ipv4_text(route.machine)}, {"error", std::strerror(error)}});
  }
}

}  // namespace coxswain::kubelet
