#include "libs/netfilter/conntrack.h"

#include <arpa/inet.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netlink.h>
#include <netinet/in.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

#include "libs/netfilter/message.h"
#include "libs/netfilter/socket.h"

namespace coxswain::netfilter {
namespace {

constexpr std::size_t kBatchBytes = 64 << 10;  // the acknowledgements must fit into the socket

constexpr std::uint16_t message_type(int message) { return (NFNL_SUBSYS_CTNETLINK << 8) | message; }

// An address of one direction of a flow; 0 when it is not IPv4.
std::uint32_t address_of(const AttributeReader& tuple, std::uint16_t which) {
  const auto ip = tuple.find(CTA_TUPLE_IP);
  return ip ? AttributeReader(*ip).u32(which).value_or(0) : 0;
}

std::string_view tcp_attribute(const AttributeReader& entry, std::uint16_t which) {
  const auto tcp = AttributeReader(entry.find(CTA_PROTOINFO).value_or("")).find(CTA_PROTOINFO_TCP);
  return AttributeReader(tcp.value_or("")).find(which).value_or("");
}

bool is_closed(const AttributeReader& entry) {
  const std::string_view state = tcp_attribute(entry, CTA_PROTOINFO_TCP_STATE);
  return state.size() == 1 && (state[0] == TCP_CONNTRACK_TIME_WAIT || state[0] == TCP_CONNTRACK_CLOSE);
}

// The kernel sets this flag when it has missed the handshake, because it cannot check the windows then. A
// conntrack mark would tell the same, but VPNs and firewalls route by those marks.
bool is_picked_up(const AttributeReader& entry) {
  const std::string_view flags = tcp_attribute(entry, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL);
  return !flags.empty() && (flags[0] & IP_CT_TCP_FLAG_BE_LIBERAL) != 0;
}

std::uint16_t tuple_port(std::string_view tuple, std::uint16_t which) {
  const auto bytes = AttributeReader(AttributeReader(tuple).find(CTA_TUPLE_PROTO).value_or("")).find(which);
  std::uint16_t port = 0;
  if (bytes && bytes->size() == sizeof port) std::memcpy(&port, bytes->data(), sizeof port);
  return ntohs(port);
}

bool read_flow(const AttributeReader& entry, Flow& out) {
  const auto original = entry.find(CTA_TUPLE_ORIG), reply = entry.find(CTA_TUPLE_REPLY);
  if (!original || !reply) return false;
  const auto protocol = AttributeReader(*original).find(CTA_TUPLE_PROTO);
  if (!protocol) return false;
  const auto number = AttributeReader(*protocol).find(CTA_PROTO_NUM);
  if (!number || number->size() != 1) return false;
  out.protocol = static_cast<std::uint8_t>((*number)[0]);
  out.port = tuple_port(*original, CTA_PROTO_DST_PORT);
  out.answers_port = tuple_port(*reply, CTA_PROTO_SRC_PORT);
  out.source = address_of(AttributeReader(*original), CTA_IP_V4_SRC);
  out.destination = address_of(AttributeReader(*original), CTA_IP_V4_DST);
  out.answers = address_of(AttributeReader(*reply), CTA_IP_V4_SRC);
  const auto addresses = AttributeReader(*original).find(CTA_TUPLE_IP);
  out.source_ipv6 = AttributeReader(addresses.value_or("")).find(CTA_IP_V6_SRC).value_or("");
  const std::uint32_t status = entry.u32(CTA_STATUS).value_or(0);
  out.answered = (status & IPS_SEEN_REPLY) != 0;
  out.assured = (status & IPS_ASSURED) != 0;
  out.closed = is_closed(entry);
  out.picked_up = is_picked_up(entry);
  return true;
}

// Builds a message that deletes exactly this entry, and not a newer entry that has replaced it.
std::string delete_message(const AttributeReader& entry, std::uint8_t family) {
  MessageWriter out;
  out.begin(message_type(IPCTNL_MSG_CT_DELETE), NLM_F_ACK, 1, family);
  out.bytes(CTA_TUPLE_ORIG | NLA_F_NESTED, entry.find(CTA_TUPLE_ORIG).value_or(""));
  for (const int type : {CTA_ID, CTA_ZONE}) {
    if (const auto value = entry.find(static_cast<std::uint16_t>(type)))
      out.bytes(static_cast<std::uint16_t>(type), *value);
  }
  out.end();
  return out.take();
}

// Asks the kernel to leave the flows of other protocols out of a dump. Linux ignores this before 5.8.
void write_filter(std::uint8_t protocol, MessageWriter& out) {
  constexpr std::uint32_t kByProtocol = 1 << 3;  // the kernel's public headers do not have this flag
  out.nested(CTA_TUPLE_ORIG | NLA_F_NESTED,
             [&] { out.nested(CTA_TUPLE_PROTO | NLA_F_NESTED, [&] { out.u8(CTA_PROTO_NUM, protocol); }); });
  // Unlike other numbers, the flags are in host byte order.
  out.nested(CTA_FILTER | NLA_F_NESTED, [&] { out.u32(CTA_FILTER_ORIG_FLAGS, ntohl(kByProtocol)); });
}

Result<std::size_t> forget(std::uint8_t family, const std::function<bool(const Flow&)>& stale,
                           std::optional<std::uint8_t> protocol = {}) {
  COX_ASSIGN_OR_RETURN(Socket socket, Socket::open());
  MessageWriter request;
  request.begin(message_type(IPCTNL_MSG_CT_GET), NLM_F_DUMP, 1, family);
  if (protocol) write_filter(*protocol, request);
  request.end();
  std::vector<std::string> deletions(1);
  std::size_t count = 0;
  COX_RETURN_IF_ERROR(socket.dump(request.data(), [&](std::string_view body) {
    const AttributeReader entry(body);
    Flow flow;
    if (!read_flow(entry, flow) || (protocol && flow.protocol != protocol) || !stale(flow)) return;
    if (deletions.back().size() > kBatchBytes) deletions.emplace_back();
    deletions.back() += delete_message(entry, flow.source_ipv6.empty() ? AF_INET : AF_INET6);
    ++count;
  }));
  for (const std::string& messages : deletions) {
    if (messages.empty()) continue;
    COX_ASSIGN_OR_RETURN(const std::vector<KernelError> refusals, socket.send(messages));
    for (const KernelError& refusal : refusals) {
      if (refusal.error == ENOENT) continue;  // the flow has ended meanwhile
      return make_error(ErrorCode::kIo, std::string("cannot delete a conntrack entry: ") +
                                            std::strerror(refusal.error) + " " + refusal.message);
    }
  }
  return count;
}

}  // namespace

Result<std::size_t> forget_flows(const std::function<bool(const Flow&)>& stale) {
  return forget(AF_INET, stale);
}

Result<std::size_t> forget_flows_with_ipv6(const std::function<bool(const Flow&)>& stale) {
  return forget(AF_UNSPEC, stale);
}

Result<std::size_t> forget_udp_flows(const std::function<bool(const Flow&)>& stale) {
  return forget(AF_INET, stale, IPPROTO_UDP);
}

}  // namespace coxswain::netfilter
