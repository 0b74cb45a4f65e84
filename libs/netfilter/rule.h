// nftables rules as lists of kernel expressions. To write a new rule, let `nft --debug=netlink` translate it
// from nft's language into this form. A packet goes through the expressions from left to right; one that does
// not match ends the rule, and the next rule is tried.
//
// Registers are 4 bytes each, 0 to 15. Values are bytes in network order, but marks and the results of
// NumberGenerator and Hash are in host byte order.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "libs/netfilter/address.h"
#include "libs/netfilter/message.h"

namespace coxswain::netfilter {

enum class PacketField {
  kSourceAddress,  // IPv4
  kDestinationAddress,
  kSourcePort,  // TCP, UDP and SCTP
  kDestinationPort,
  // Ethernet fields, for bridge tables. The hardware addresses have 6 bytes and take two registers.
  kSender,
  kReceiverGroup,  // the first 5 bytes of the receiver
  kArpSender,
  kArpSenderAddress,  // IPv4
  kTcpFlags,          // 1 byte
  kFragment,          // IPv4: the flags and the offset, 2 bytes
  kIpProtocol,        // IPv4, 1 byte; unlike LoadProtocol, it works for all fragments
};

struct LoadField {
  PacketField field;
  int to;
  bool operator==(const LoadField&) const = default;
};
struct LoadProtocol {  // TCP, UDP, ...
  int to;
  bool operator==(const LoadProtocol&) const = default;
};
struct LoadPacketType {  // PACKET_HOST if the frame was addressed to this machine alone; 1 byte
  int to;
  bool operator==(const LoadPacketType&) const = default;
};
struct LoadMark {
  int to;
  bool operator==(const LoadMark&) const = default;
};
struct SetMark {
  int from;
  bool operator==(const SetMark&) const = default;
};
// A rule can use the packet's priority (4 bytes) as a temporary variable. This is needed because nft cannot
// print a rule that uses the result of one map directly as the key or value of another map.
struct LoadPriority {
  int to;
  bool operator==(const LoadPriority&) const = default;
};
struct SetPriority {
  int from;
  bool operator==(const SetPriority&) const = default;
};
struct LoadConnection {  // conntrack's view of the packet's connection, as bits
  enum What { kState, kStatus, kDirection } what;
  int to;
  bool operator==(const LoadConnection&) const = default;
};
struct LoadAddressType {  // RTN_LOCAL for an address of this machine
  PacketField address;
  int to;
  bool operator==(const LoadAddressType&) const = default;
};
// The index of the input interface if a route to the packet's source uses it, otherwise 0. It works only in
// the prerouting hook.
struct LoadReversePath {
  int to;
  bool operator==(const LoadReversePath&) const = default;
};
struct LoadOutputInterface {  // the interface name, 16 bytes
  int to;
  bool operator==(const LoadOutputInterface&) const = default;
};
struct LoadInputName {  // the input interface's name, 16 bytes
  int to;
  bool operator==(const LoadInputName&) const = default;
};
struct LoadInputInterface {  // the interface index, 4 bytes
  int to;
  bool operator==(const LoadInputInterface&) const = default;
};
struct LoadEtherType {  // IPv4, ARP, ...; 2 bytes. A tagged frame gives the type of its VLAN tag
  int to;
  bool operator==(const LoadEtherType&) const = default;
};
struct LoadNextHop {  // the IPv4 address of the next hop
  int to;
  bool operator==(const LoadNextHop&) const = default;
};
struct LoadValue {
  std::string value;
  int to;
  bool operator==(const LoadValue&) const = default;
};
// register = (register & keep) ^ flip. All three have the same size, at most 4 bytes, and the same byte
// order.
struct Bits {
  int in;
  std::string keep, flip;
  bool operator==(const Bits&) const = default;
};
struct ToNetworkOrder {
  int in;
  bool operator==(const ToNetworkOrder&) const = default;
};
struct Compare {
  enum Operation { kEqual, kNotEqual, kLess } operation;
  int from;
  std::string value;
  bool operator==(const Compare&) const = default;
};
struct NumberGenerator {  // a random number from `first` to `first + count - 1`
  std::uint32_t count, first;
  int to;
  bool operator==(const NumberGenerator&) const = default;
};
struct Hash {  // hashes `count` registers, starting at `from`, to one of `groups` numbers
  int from, count;
  std::uint32_t groups;
  int to;
  std::uint32_t first = 0;  // the lowest result
  bool operator==(const Hash&) const = default;
};
struct InSet {  // matches when the set holds the key that starts at register `key`
  std::string set;
  int key;
  bool operator==(const InSet&) const = default;
};
struct LookUp {  // loads a key's value from a map; does not match if the key is missing
  std::string map;
  int key, to;
  bool operator==(const LookUp&) const = default;
};
struct FollowMap {  // applies the verdict from a verdict map
  std::string map;
  int key;
  bool operator==(const FollowMap&) const = default;
};
// Puts key and value into a dynamic map. A key that is there already keeps its value, and its timeout
// restarts.
struct Remember {
  std::string map;
  int key, value;
  std::uint64_t timeout_ms;
  bool operator==(const Remember&) const = default;
};
// These two match when a limit is exceeded. The dynamic set keeps a count for each key.
struct MoreConnections {  // counts open connections; use it on the first packet of each
  std::string set;
  int key;
  std::uint32_t limit;
  bool operator==(const MoreConnections&) const = default;
};
struct MorePackets {
  std::string set;
  int key;
  std::uint64_t per_second;
  std::uint32_t burst;
  bool operator==(const MorePackets&) const = default;
};
struct DoNotTrack {  // conntrack does not see the packet
  bool operator==(const DoNotTrack&) const = default;
};
struct Verdict {
  enum Code { kDrop, kReturn, kJump, kGoto, kAccept } code;
  std::string chain;  // for kJump and kGoto
  bool operator==(const Verdict&) const = default;
};
struct TranslateDestination {  // no other program's rule translates the connection afterwards
  int address;
  int port = -1;  // -1 keeps the port
  bool operator==(const TranslateDestination&) const = default;
};
struct Masquerade {          // see masquerade_rules(); it uses registers 0 and 1
  std::uint16_t first_port;  // the lowest random source port; 0 keeps the original port if it is free
  bool operator==(const Masquerade&) const = default;
};
struct Reject {
  enum How { kPortUnreachable, kTcpReset } how;
  bool operator==(const Reject&) const = default;
};

// The special members of Expression and Rule are compiled once, in rule.cc. Inline, they doubled the compile
// time of files that write many rules.
struct Expression
    : std::variant<LoadField, LoadProtocol, LoadPacketType, LoadMark, SetMark, LoadPriority, SetPriority,
                   LoadConnection, LoadAddressType, LoadReversePath, LoadOutputInterface, LoadInputName,
                   LoadInputInterface, LoadEtherType, LoadNextHop, LoadValue, Bits, ToNetworkOrder, Compare,
                   NumberGenerator, Hash, InSet, LookUp, FollowMap, Remember, MoreConnections, MorePackets,
                   DoNotTrack, Verdict, TranslateDestination, Masquerade, Reject> {
  using variant::variant;
  Expression(const Expression&);
  Expression(Expression&&) noexcept;
  Expression& operator=(const Expression&);
  Expression& operator=(Expression&&) noexcept;
  ~Expression();
  bool operator==(const Expression&) const;
};

struct Rule : std::vector<Expression> {
  Rule() = default;
  Rule(std::initializer_list<Expression> expressions);
  Rule(const Rule&);
  Rule(Rule&&) noexcept;
  Rule& operator=(const Rule&);
  Rule& operator=(Rule&&) noexcept;
  ~Rule();
};

void write(const Rule& rule, std::uint16_t type, MessageWriter& out);
std::string to_string(const Rule& rule);  // one line, for people

// Common prefixes of rules. Each uses the registers from 0 upwards.
Rule operator+(Rule left, const Rule& right);
Rule address_in(PacketField field, const Range& range, bool inside = true);
Rule next_hop_in(const Range& range, bool inside = true);
Rule address_is_local(PacketField field);
Rule frame_is_for_many();  // matches broadcast and multicast frames, regardless of the packet in them
Rule protocol_is(std::uint8_t protocol);
Rule arrives_at(std::string interface, bool there = true);  // matches the input interface by name
// Conntrack cannot assign the packet to a connection, so the packet is neither new nor translated.
Rule packet_is_invalid();
// Matches new, invalid and untracked packets, which do not belong to an accepted connection.
Rule connection_is_unknown();
Rule connection_is_new();      // matches all packets until the first reply
Rule packet_is_first();        // matches only the first packet of a connection
Rule packet_is_from_client();  // matches the packets that are not replies
Rule packet_is_tcp_syn();
Rule destination_is_translated();
Rule mark_is_set(std::uint32_t bit);
Rule flip_mark(std::uint32_t bit);
Rule set_mark(std::uint32_t bit);

// Returns a chain that masquerades connections behind this machine's address. The sender must not choose the
// source port: packets to that port count as replies, so the sender could capture the traffic of a node port
// or of a server on this machine.
std::vector<Rule> masquerade_rules(std::uint16_t first_port);
// Source ports for pods start above the node port range. Clients of a Service get a larger range, because all
// clients of one endpoint share it.
inline constexpr std::uint16_t kFirstPortForPods = 32768, kFirstPortForClients = 1024;

std::string host_order_32(std::uint32_t value);

}  // namespace coxswain::netfilter
