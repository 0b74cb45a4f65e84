#include "libs/netfilter/rule.h"

#include <arpa/inet.h>
#include <linux/if_packet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_nat.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

#include <cstring>

#include "libs/common/base/strings.h"

namespace coxswain::netfilter {
namespace {

std::uint32_t reg(int number) { return NFT_REG32_00 + static_cast<std::uint32_t>(number); }
std::string r(int number) { return " r" + std::to_string(number); }

struct PayloadField {
  nft_payload_bases base;
  std::uint32_t offset, length;
  const char* text;
};

const PayloadField& place_of(PacketField field) {
  static constexpr PayloadField kPlaces[] = {{NFT_PAYLOAD_NETWORK_HEADER, 12, 4, "ip saddr"},
                                             {NFT_PAYLOAD_NETWORK_HEADER, 16, 4, "ip daddr"},
                                             {NFT_PAYLOAD_TRANSPORT_HEADER, 0, 2, "th sport"},
                                             {NFT_PAYLOAD_TRANSPORT_HEADER, 2, 2, "th dport"},
                                             {NFT_PAYLOAD_LL_HEADER, 6, 6, "ether saddr"},
                                             {NFT_PAYLOAD_LL_HEADER, 0, 5, "group of ether daddr"},
                                             {NFT_PAYLOAD_NETWORK_HEADER, 8, 6, "arp saddr ether"},
                                             {NFT_PAYLOAD_NETWORK_HEADER, 14, 4, "arp saddr ip"},
                                             {NFT_PAYLOAD_TRANSPORT_HEADER, 13, 1, "tcp flags"},
                                             {NFT_PAYLOAD_NETWORK_HEADER, 6, 2, "ip frag-off"},
                                             {NFT_PAYLOAD_NETWORK_HEADER, 9, 1, "ip protocol"}};
  return kPlaces[static_cast<int>(field)];
}

// Each expression has a name, its attributes, and its text.
struct Writer {
  MessageWriter& out;

  template <typename Attributes>
  void expression(const char* name, Attributes&& attributes) {
    out.nested(NFTA_LIST_ELEM | NLA_F_NESTED, [&] {
      out.text(NFTA_EXPR_NAME, name);
      out.nested(NFTA_EXPR_DATA | NLA_F_NESTED, attributes);
    });
  }
  void data(std::uint16_t type, const std::string& value) {
    out.nested(type | NLA_F_NESTED, [&] { out.bytes(NFTA_DATA_VALUE, value); });
  }
  void meta(nft_meta_keys key, int to) {
    expression("meta", [&] {
      out.u32(NFTA_META_DREG, reg(to));
      out.u32(NFTA_META_KEY, key);
    });
  }
  void set_meta(nft_meta_keys key, int from) {
    expression("meta", [&] {
      out.u32(NFTA_META_KEY, key);
      out.u32(NFTA_META_SREG, reg(from));
    });
  }
  void payload(const PayloadField& place, int to) {
    expression("payload", [&] {
      out.u32(NFTA_PAYLOAD_DREG, reg(to));
      out.u32(NFTA_PAYLOAD_BASE, place.base);
      out.u32(NFTA_PAYLOAD_OFFSET, place.offset);
      out.u32(NFTA_PAYLOAD_LEN, place.length);
    });
  }

  void operator()(const LoadField& e) { payload(place_of(e.field), e.to); }
  void operator()(const LoadProtocol& e) { meta(NFT_META_L4PROTO, e.to); }
  void operator()(const LoadPacketType& e) { meta(NFT_META_PKTTYPE, e.to); }
  void operator()(const LoadMark& e) { meta(NFT_META_MARK, e.to); }
  void operator()(const LoadOutputInterface& e) { meta(NFT_META_OIFNAME, e.to); }
  void operator()(const LoadInputName& e) { meta(NFT_META_IIFNAME, e.to); }
  void operator()(const LoadInputInterface& e) { meta(NFT_META_IIF, e.to); }
  void operator()(const LoadEtherType& e) { payload({NFT_PAYLOAD_LL_HEADER, 12, 2, ""}, e.to); }
  void operator()(const SetMark& e) { set_meta(NFT_META_MARK, e.from); }
  void operator()(const LoadPriority& e) { meta(NFT_META_PRIORITY, e.to); }
  void operator()(const SetPriority& e) { set_meta(NFT_META_PRIORITY, e.from); }
  void operator()(const LoadConnection& e) {
    expression("ct", [&] {
      out.u32(NFTA_CT_DREG, reg(e.to));
      constexpr nft_ct_keys kKeys[] = {NFT_CT_STATE, NFT_CT_STATUS, NFT_CT_DIRECTION};
      out.u32(NFTA_CT_KEY, kKeys[e.what]);
    });
  }
  void operator()(const LoadAddressType& e) {
    expression("fib", [&] {
      const bool source = e.address == PacketField::kSourceAddress;
      out.u32(NFTA_FIB_DREG, reg(e.to));
      out.u32(NFTA_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE);
      out.u32(NFTA_FIB_FLAGS, source ? NFTA_FIB_F_SADDR : NFTA_FIB_F_DADDR);
    });
  }
  void operator()(const LoadReversePath& e) {
    expression("fib", [&] {
      out.u32(NFTA_FIB_DREG, reg(e.to));
      out.u32(NFTA_FIB_RESULT, NFT_FIB_RESULT_OIF);
      out.u32(NFTA_FIB_FLAGS, NFTA_FIB_F_SADDR | NFTA_FIB_F_IIF);
    });
  }
  void operator()(const LoadNextHop& e) {
    expression("rt", [&] {
      out.u32(NFTA_RT_DREG, reg(e.to));
      out.u32(NFTA_RT_KEY, NFT_RT_NEXTHOP4);
    });
  }
  void operator()(const LoadValue& e) {
    expression("immediate", [&] {
      out.u32(NFTA_IMMEDIATE_DREG, reg(e.to));
      data(NFTA_IMMEDIATE_DATA, e.value);
    });
  }
  void operator()(const Bits& e) {
    expression("bitwise", [&] {
      out.u32(NFTA_BITWISE_SREG, reg(e.in));
      out.u32(NFTA_BITWISE_DREG, reg(e.in));
      out.u32(NFTA_BITWISE_LEN, static_cast<std::uint32_t>(e.keep.size()));
      data(NFTA_BITWISE_MASK, e.keep);
      data(NFTA_BITWISE_XOR, e.flip);
    });
  }
  void operator()(const ToNetworkOrder& e) {
    expression("byteorder", [&] {
      out.u32(NFTA_BYTEORDER_SREG, reg(e.in));
      out.u32(NFTA_BYTEORDER_DREG, reg(e.in));
      out.u32(NFTA_BYTEORDER_OP, NFT_BYTEORDER_HTON);
      out.u32(NFTA_BYTEORDER_LEN, 4);
      out.u32(NFTA_BYTEORDER_SIZE, 4);
    });
  }
  void operator()(const Compare& e) {
    expression("cmp", [&] {
      out.u32(NFTA_CMP_SREG, reg(e.from));
      out.u32(NFTA_CMP_OP, e.operation == Compare::kEqual      ? NFT_CMP_EQ
                           : e.operation == Compare::kNotEqual ? NFT_CMP_NEQ
                                                               : NFT_CMP_LT);
      data(NFTA_CMP_DATA, e.value);
    });
  }
  void operator()(const NumberGenerator& e) {
    expression("numgen", [&] {
      out.u32(NFTA_NG_DREG, reg(e.to));
      out.u32(NFTA_NG_MODULUS, e.count);
      out.u32(NFTA_NG_TYPE, NFT_NG_RANDOM);
      out.u32(NFTA_NG_OFFSET, e.first);
    });
  }
  void operator()(const Hash& e) {
    expression("hash", [&] {
      out.u32(NFTA_HASH_SREG, reg(e.from));
      out.u32(NFTA_HASH_DREG, reg(e.to));
      out.u32(NFTA_HASH_LEN, static_cast<std::uint32_t>(e.count) * 4);
      out.u32(NFTA_HASH_MODULUS, e.groups);
      out.u32(NFTA_HASH_OFFSET, e.first);
      out.u32(NFTA_HASH_TYPE, NFT_HASH_JENKINS);
    });
  }
  void operator()(const InSet& e) { lookup(e.set, e.key, 0); }
  void operator()(const LookUp& e) { lookup(e.map, e.key, reg(e.to)); }
  void operator()(const FollowMap& e) { lookup(e.map, e.key, NFT_REG_VERDICT, true); }
  void lookup(const std::string& set, int key, std::uint32_t to, bool verdict = false) {
    expression("lookup", [&] {
      out.text(NFTA_LOOKUP_SET, set);
      out.u32(NFTA_LOOKUP_SREG, reg(key));
      if (verdict || to != 0) out.u32(NFTA_LOOKUP_DREG, to);
    });
  }
  void operator()(const Remember& e) {
    expression("dynset", [&] {
      out.text(NFTA_DYNSET_SET_NAME, e.map);
      out.u32(NFTA_DYNSET_OP, NFT_DYNSET_OP_UPDATE);
      out.u32(NFTA_DYNSET_SREG_KEY, reg(e.key));
      out.u32(NFTA_DYNSET_SREG_DATA, reg(e.value));
      out.u64(NFTA_DYNSET_TIMEOUT, e.timeout_ms);
    });
  }
  template <typename Attributes>
  void count(const std::string& set, int key, const char* limit, Attributes&& attributes) {
    expression("dynset", [&] {
      out.text(NFTA_DYNSET_SET_NAME, set);
      out.u32(NFTA_DYNSET_OP, NFT_DYNSET_OP_ADD);
      out.u32(NFTA_DYNSET_SREG_KEY, reg(key));
      out.nested(NFTA_DYNSET_EXPR | NLA_F_NESTED, [&] {
        out.text(NFTA_EXPR_NAME, limit);
        out.nested(NFTA_EXPR_DATA | NLA_F_NESTED, attributes);
      });
    });
  }
  void operator()(const MoreConnections& e) {
    count(e.set, e.key, "connlimit", [&] {
      out.u32(NFTA_CONNLIMIT_COUNT, e.limit);
      out.u32(NFTA_CONNLIMIT_FLAGS, NFT_CONNLIMIT_F_INV);
    });
  }
  void operator()(const MorePackets& e) {
    count(e.set, e.key, "limit", [&] {
      out.u64(NFTA_LIMIT_RATE, e.per_second);
      out.u64(NFTA_LIMIT_UNIT, 1);
      out.u32(NFTA_LIMIT_BURST, e.burst);
      out.u32(NFTA_LIMIT_TYPE, NFT_LIMIT_PKTS);
      out.u32(NFTA_LIMIT_FLAGS, NFT_LIMIT_F_INV);
    });
  }
  void operator()(const DoNotTrack&) {
    out.nested(NFTA_LIST_ELEM | NLA_F_NESTED, [&] { out.text(NFTA_EXPR_NAME, "notrack"); });
  }
  void operator()(const Verdict& e) {
    expression("immediate", [&] {
      out.u32(NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
      out.nested(NFTA_IMMEDIATE_DATA | NLA_F_NESTED, [&] { verdict(e); });
    });
  }
  void verdict(const Verdict& e) {
    out.nested(NFTA_DATA_VERDICT | NLA_F_NESTED, [&] {
      const int code = e.code == Verdict::kDrop     ? NF_DROP
                       : e.code == Verdict::kAccept ? NF_ACCEPT
                       : e.code == Verdict::kReturn ? NFT_RETURN
                       : e.code == Verdict::kJump   ? NFT_JUMP
                                                    : NFT_GOTO;
      out.u32(NFTA_VERDICT_CODE, static_cast<std::uint32_t>(code));
      if (!e.chain.empty()) out.text(NFTA_VERDICT_CHAIN, e.chain);
    });
  }
  void operator()(const TranslateDestination& e) {
    expression("nat", [&] {
      out.u32(NFTA_NAT_TYPE, NFT_NAT_DNAT);
      out.u32(NFTA_NAT_FAMILY, NFPROTO_IPV4);
      out.u32(NFTA_NAT_REG_ADDR_MIN, reg(e.address));
      if (e.port >= 0) out.u32(NFTA_NAT_REG_PROTO_MIN, reg(e.port));
    });
  }
  void operator()(const Masquerade& e) {
    if (e.first_port == 0) return expression("masq", [] {});
    (*this)(LoadValue{big_endian_16(e.first_port), 0});
    (*this)(LoadValue{big_endian_16(65535), 1});
    expression("masq", [&] {
      out.u32(NFTA_MASQ_FLAGS, NF_NAT_RANGE_PROTO_RANDOM_FULLY | NF_NAT_RANGE_PROTO_SPECIFIED);
      out.u32(NFTA_MASQ_REG_PROTO_MIN, reg(0));
      out.u32(NFTA_MASQ_REG_PROTO_MAX, reg(1));
    });
  }
  void operator()(const Reject& e) {
    expression("reject", [&] {
      const bool reset = e.how == Reject::kTcpReset;
      out.u32(NFTA_REJECT_TYPE, reset ? NFT_REJECT_TCP_RST : NFT_REJECT_ICMP_UNREACH);
      out.u8(NFTA_REJECT_ICMP_CODE, reset ? 0 : 3);  // 3: port unreachable
    });
  }
};

const char* name_of(PacketField field) { return place_of(field).text; }

struct Text {
  std::string operator()(const LoadField& e) { return std::string(name_of(e.field)) + " =>" + r(e.to); }
  std::string operator()(const LoadProtocol& e) { return "l4proto =>" + r(e.to); }
  std::string operator()(const LoadPacketType& e) { return "pkttype =>" + r(e.to); }
  std::string operator()(const LoadMark& e) { return "mark =>" + r(e.to); }
  std::string operator()(const SetMark& e) { return "set mark" + r(e.from); }
  std::string operator()(const LoadPriority& e) { return "priority =>" + r(e.to); }
  std::string operator()(const SetPriority& e) { return "set priority" + r(e.from); }
  std::string operator()(const LoadConnection& e) {
    constexpr const char* kNames[] = {"ct state =>", "ct status =>", "ct direction =>"};
    return kNames[e.what] + r(e.to);
  }
  std::string operator()(const LoadAddressType& e) {
    return "type of " + std::string(name_of(e.address)) + " =>" + r(e.to);
  }
  std::string operator()(const LoadOutputInterface& e) { return "oifname =>" + r(e.to); }
  std::string operator()(const LoadInputName& e) { return "iifname =>" + r(e.to); }
  std::string operator()(const LoadInputInterface& e) { return "iif =>" + r(e.to); }
  std::string operator()(const LoadEtherType& e) { return "ether type =>" + r(e.to); }
  std::string operator()(const LoadReversePath& e) { return "reverse path =>" + r(e.to); }
  std::string operator()(const LoadNextHop& e) { return "next hop =>" + r(e.to); }
  std::string operator()(const LoadValue& e) { return "0x" + hex_encode(e.value) + " =>" + r(e.to); }
  std::string operator()(const Bits& e) {
    return "bits" + r(e.in) + " & 0x" + hex_encode(e.keep) + " ^ 0x" + hex_encode(e.flip);
  }
  std::string operator()(const ToNetworkOrder& e) { return "hton" + r(e.in); }
  std::string operator()(const Compare& e) {
    const char* sign = e.operation == Compare::kEqual      ? " =="
                       : e.operation == Compare::kNotEqual ? " !="
                                                           : " <";
    return r(e.from).substr(1) + sign + " 0x" + hex_encode(e.value);
  }
  std::string operator()(const NumberGenerator& e) {
    return "random mod " + std::to_string(e.count) + " offset " + std::to_string(e.first) + " =>" + r(e.to);
  }
  std::string operator()(const Hash& e) {
    return "hash of " + std::to_string(e.count) + " from" + r(e.from) + " mod " + std::to_string(e.groups) +
           " offset " + std::to_string(e.first) + " =>" + r(e.to);
  }
  std::string operator()(const InSet& e) { return "in @" + e.set + r(e.key); }
  std::string operator()(const LookUp& e) { return "map @" + e.map + r(e.key) + " =>" + r(e.to); }
  std::string operator()(const FollowMap& e) { return "vmap @" + e.map + r(e.key); }
  std::string operator()(const Remember& e) {
    return "update @" + e.map + r(e.key) + " :" + r(e.value) + " timeout " + std::to_string(e.timeout_ms) +
           "ms";
  }
  std::string operator()(const MoreConnections& e) {
    return "more than " + std::to_string(e.limit) + " connections of" + r(e.key) + " in @" + e.set;
  }
  std::string operator()(const MorePackets& e) {
    return "more than " + std::to_string(e.per_second) + "/s of" + r(e.key) + " in @" + e.set;
  }
  std::string operator()(const DoNotTrack&) { return "notrack"; }
  std::string operator()(const Verdict& e) {
    return e.code == Verdict::kDrop     ? "drop"
           : e.code == Verdict::kAccept ? "accept"
           : e.code == Verdict::kReturn ? "return"
           : e.code == Verdict::kJump   ? "jump " + e.chain
                                        : "goto " + e.chain;
  }
  std::string operator()(const TranslateDestination& e) {
    return "dnat to" + r(e.address) + (e.port >= 0 ? " :" + r(e.port) : "");
  }
  std::string operator()(const Masquerade&) { return "masquerade"; }
  std::string operator()(const Reject& e) {
    return e.how == Reject::kTcpReset ? "reject with tcp reset" : "reject";
  }
};

}  // namespace

Expression::Expression(const Expression&) = default;
Expression::Expression(Expression&&) noexcept = default;
Expression& Expression::operator=(const Expression&) = default;
Expression& Expression::operator=(Expression&&) noexcept = default;
Expression::~Expression() = default;
bool Expression::operator==(const Expression& other) const {
  return static_cast<const variant&>(*this) == static_cast<const variant&>(other);
}

Rule::Rule(std::initializer_list<Expression> expressions) : vector(expressions) {}
Rule::Rule(const Rule&) = default;
Rule::Rule(Rule&&) noexcept = default;
Rule& Rule::operator=(const Rule&) = default;
Rule& Rule::operator=(Rule&&) noexcept = default;
Rule::~Rule() = default;

void write(const Rule& rule, std::uint16_t type, MessageWriter& out) {
  out.nested(type | NLA_F_NESTED, [&] {
    Writer writer{out};
    for (const Expression& expression : rule) std::visit(writer, expression);
  });
}

std::string to_string(const Rule& rule) {
  std::string out;
  for (const Expression& expression : rule) out += (out.empty() ? "" : ", ") + std::visit(Text{}, expression);
  return out;
}

Rule operator+(Rule left, const Rule& right) {
  left.insert(left.end(), right.begin(), right.end());
  return left;
}

std::string host_order_32(std::uint32_t value) {
  return std::string(reinterpret_cast<const char*>(&value), sizeof value);
}

namespace {

Rule in_range(const Range& range, bool inside) {
  const std::uint32_t mask = range.length == 0 ? 0 : ~std::uint32_t{0} << (32 - range.length);
  return {Bits{0, big_endian_32(mask), big_endian_32(0)},
          Compare{inside ? Compare::kEqual : Compare::kNotEqual, 0, big_endian_32(range.network)}};
}

constexpr std::uint32_t kNew = NF_CT_STATE_BIT(IP_CT_NEW);

Rule state_is_one_of(std::uint32_t states) {
  return {LoadConnection{LoadConnection::kState, 0}, Bits{0, host_order_32(states), host_order_32(0)},
          Compare{Compare::kNotEqual, 0, host_order_32(0)}};
}

}  // namespace

Rule address_in(PacketField field, const Range& range, bool inside) {
  return Rule{LoadField{field, 0}} + in_range(range, inside);
}

Rule next_hop_in(const Range& range, bool inside) { return Rule{LoadNextHop{0}} + in_range(range, inside); }

Rule address_is_local(PacketField field) {
  return {LoadAddressType{field, 0}, Compare{Compare::kEqual, 0, host_order_32(RTN_LOCAL)}};
}

Rule frame_is_for_many() {
  return {LoadPacketType{0}, Compare{Compare::kNotEqual, 0, std::string(1, PACKET_HOST)}};
}

Rule protocol_is(std::uint8_t protocol) {
  return {LoadProtocol{0}, Compare{Compare::kEqual, 0, std::string(1, static_cast<char>(protocol))}};
}

Rule arrives_at(std::string interface, bool there) {
  interface.resize(IF_NAMESIZE);  // the kernel compares names with their padding
  return {LoadInputName{0}, Compare{there ? Compare::kEqual : Compare::kNotEqual, 0, interface}};
}

Rule packet_is_invalid() { return state_is_one_of(NF_CT_STATE_INVALID_BIT); }

Rule connection_is_unknown() {
  return state_is_one_of(kNew | NF_CT_STATE_INVALID_BIT | NF_CT_STATE_UNTRACKED_BIT);
}

Rule connection_is_new() { return state_is_one_of(kNew); }

Rule packet_is_first() {
  return {LoadConnection{LoadConnection::kStatus, 0}, Bits{0, host_order_32(IPS_CONFIRMED), host_order_32(0)},
          Compare{Compare::kEqual, 0, host_order_32(0)}};
}

Rule packet_is_from_client() {
  const std::string original(1, '\0');
  return {LoadConnection{LoadConnection::kDirection, 0}, Compare{Compare::kEqual, 0, original}};
}

Rule packet_is_tcp_syn() {
  const std::string syn(1, '\2'), none(1, '\0');
  return protocol_is(IPPROTO_TCP) +
         Rule{LoadField{PacketField::kTcpFlags, 0}, Bits{0, syn, none}, Compare{Compare::kNotEqual, 0, none}};
}

Rule destination_is_translated() {
  return {LoadConnection{LoadConnection::kStatus, 0}, Bits{0, host_order_32(IPS_DST_NAT), host_order_32(0)},
          Compare{Compare::kNotEqual, 0, host_order_32(0)}};
}

Rule mark_is_set(std::uint32_t bit) {
  return {LoadMark{0}, Bits{0, host_order_32(bit), host_order_32(0)},
          Compare{Compare::kNotEqual, 0, host_order_32(0)}};
}

Rule flip_mark(std::uint32_t bit) {
  return {LoadMark{0}, Bits{0, host_order_32(~0u), host_order_32(bit)}, SetMark{0}};
}

// (mark & ~bit) ^ bit is mark | bit.
Rule set_mark(std::uint32_t bit) {
  return {LoadMark{0}, Bits{0, host_order_32(~bit), host_order_32(bit)}, SetMark{0}};
}

std::vector<Rule> masquerade_rules(std::uint16_t first_port) {
  std::vector<Rule> out;
  for (const int protocol : {IPPROTO_TCP, IPPROTO_UDP, IPPROTO_SCTP})
    out.push_back(protocol_is(static_cast<std::uint8_t>(protocol)) + Rule{Masquerade{first_port}});
  out.push_back({Masquerade{0}});
  return out;
}

}  // namespace coxswain::netfilter
