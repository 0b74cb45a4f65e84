#include "libs/netfilter/links.h"

#include <linux/if_link.h>
#include <linux/neighbour.h>
#include <linux/net_namespace.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <optional>

#include "libs/netfilter/message.h"
#include "libs/netfilter/rule.h"

namespace coxswain::netfilter {
namespace {

// These messages use host byte order.
std::optional<std::uint32_t> number(const AttributeReader& attributes, std::uint16_t type) {
  const auto value = attributes.find(type);
  std::uint32_t out = 0;
  if (!value || value->size() != sizeof out) return std::nullopt;
  std::memcpy(&out, value->data(), sizeof out);
  return out;
}

// Socket and MessageWriter handle the first 4 bytes of each header, which begins with the family.
template <typename Header>
std::string rest_of(const Header& header) {
  return std::string(reinterpret_cast<const char*>(&header) + 4, sizeof header - 4);
}

std::string neighbour_message(std::uint16_t type, std::uint16_t flags, std::uint32_t bridge,
                              const Neighbour& neighbour) {
  ndmsg header{};
  header.ndm_ifindex = static_cast<int>(bridge);
  header.ndm_state = NUD_PERMANENT;
  MessageWriter out;
  out.begin(type, static_cast<std::uint16_t>(flags | NLM_F_ACK), 1, AF_INET);
  out.raw(rest_of(header));
  out.bytes(NDA_DST, big_endian_32(neighbour.address));
  if (!neighbour.hardware_address.empty()) out.bytes(NDA_LLADDR, neighbour.hardware_address);
  out.end();
  return out.take();
}

}  // namespace

Result<Links> Links::open() {
  COX_ASSIGN_OR_RETURN(Socket socket, Socket::open(NETLINK_ROUTE));
  return Links(std::move(socket));
}

Result<std::vector<BridgePort>> Links::ports(std::uint32_t bridge) {
  MessageWriter request;
  request.begin(RTM_GETLINK, NLM_F_DUMP, 1, AF_UNSPEC);
  request.raw(rest_of(ifinfomsg{}));
  request.bytes(IFLA_MASTER, host_order_32(bridge));
  request.bytes(IFLA_EXT_MASK, host_order_32(RTEXT_FILTER_SKIP_STATS));
  request.end();
  std::vector<BridgePort> out;
  const auto add = [&](std::string_view body) {
    ifinfomsg header{};
    if (body.size() < sizeof header - 4) return;
    std::memcpy(reinterpret_cast<char*>(&header) + 4, body.data(), sizeof header - 4);
    const AttributeReader attributes(body.substr(sizeof header - 4));
    if (number(attributes, IFLA_MASTER) != bridge) return;
    BridgePort port;
    port.interface = static_cast<std::uint32_t>(header.ifi_index);
    port.name_space = static_cast<int>(number(attributes, IFLA_LINK_NETNSID).value_or(-1));
    out.push_back(port);
  };
  // The kernel interrupts the dump when an interface is added or removed meanwhile, as when many pods start.
  constexpr int kMostTries = 20;
  for (int tries = 1;; ++tries) {
    out.clear();
    const auto listed = socket_.dump(request.data(), add);
    if (listed.ok()) return out;
    if (listed.error().code != ErrorCode::kUnavailable || tries == kMostTries)
      return make_error(ErrorCode::kIo, listed.error().message);
  }
}

Result<int> Links::name_space(pid_t process) {
  MessageWriter request;
  request.begin(RTM_GETNSID, NLM_F_ACK, 1, AF_UNSPEC);
  request.bytes(NETNSA_PID, host_order_32(static_cast<std::uint32_t>(process)));
  request.end();
  int out = -1;
  COX_RETURN_IF_ERROR(socket_.dump(request.data(), [&](std::string_view body) {
    out = static_cast<int>(number(AttributeReader(body), NETNSA_NSID).value_or(-1));
  }));
  return out;
}

Result<void> Links::pin_to_port(std::uint32_t port, const std::string& hardware_address) {
  ndmsg header{};
  header.ndm_ifindex = static_cast<int>(port);
  header.ndm_state = NUD_NOARP | NUD_REACHABLE;  // `bridge fdb` shows this as "static"
  header.ndm_flags = NTF_MASTER;
  MessageWriter out;
  out.begin(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE | NLM_F_ACK, 1, AF_BRIDGE);
  out.raw(rest_of(header));
  out.bytes(NDA_LLADDR, hardware_address);
  out.end();
  return change(out.data());
}

Result<void> Links::pin(std::uint32_t bridge, const Neighbour& neighbour) {
  return change(neighbour_message(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE, bridge, neighbour));
}

Result<void> Links::unpin(std::uint32_t bridge, Address address) {
  return change(neighbour_message(RTM_DELNEIGH, 0, bridge, {address, ""}));
}

Result<void> Links::change(const std::string& message) {
  COX_ASSIGN_OR_RETURN(const std::vector<KernelError> refusals, socket_.send(message));
  if (refusals.empty()) return {};
  const KernelError& why = refusals.front();
  return make_error(why.error == ENOENT ? ErrorCode::kNotFound : ErrorCode::kIo,
                    std::string("the kernel refused to change a neighbour entry: ") +
                        std::strerror(why.error) + (why.message.empty() ? "" : " (" + why.message + ")"));
}

}  // namespace coxswain::netfilter
