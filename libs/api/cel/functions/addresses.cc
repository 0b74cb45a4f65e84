// ip() and cidr(). An address is stored as a single-address CIDR.
#include <algorithm>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/rules/cidr.h"

namespace coxswain::api::cel {
namespace {

struct Range : OpaqueBase {
  Cidr cidr;
};

const Cidr& cidr_of(const Value& value) { return value.as<Range>().cidr; }
std::string shown(std::string_view text) { return "\"" + std::string(text.substr(0, 64)) + "\""; }

Cidr first_address(Cidr cidr) {
  cidr.length = cidr.is_ipv6 ? 128 : 32;
  return cidr;
}

std::string address_text(const Cidr& cidr) {
  const std::string text = first_address(cidr).to_string();
  return text.substr(0, text.find('/'));
}

Value address_value(Machine& machine, const Cidr& cidr) {
  machine.work(32);
  return machine.opaque(opaque_type("ip"), Range{{machine.keep(address_text(cidr))}, first_address(cidr)});
}

Value range_value(Machine& machine, const Cidr& cidr) {
  machine.work(32);
  return machine.opaque(opaque_type("cidr"),
                        Range{{machine.keep(address_text(cidr) + "/" + std::to_string(cidr.length))}, cidr});
}

// Kubernetes refuses IPv4-mapped addresses such as ::ffff:10.0.0.1, because programs interpret them
// differently.
bool is_mapped(const Cidr& cidr) {
  constexpr Cidr kMapped = {true, 96, {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff}};
  return kMapped.contains(first_address(cidr));
}

Value ip(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text();
  const std::optional<Cidr> cidr = parse_cidr(std::string(text) + "/0");
  if (!cidr && text.contains('%'))
    return machine.error("IP address " + shown(text) + " with zone value is not allowed");
  if (!cidr)
    return machine.error("IP Address " + shown(text) +
                         " parse error during conversion from string: unable to parse IP");
  return is_mapped(*cidr) ? machine.error("IPv4-mapped IPv6 address " + shown(text) + " is not allowed")
                          : address_value(machine, *cidr);
}

Value cidr(Machine& machine, Arguments a) {
  const std::optional<Cidr> range = parse_cidr(a[0].text());
  if (range && !is_mapped(*range)) return range_value(machine, *range);
  return machine.error("network address parse error during conversion from string: " +
                       (range ? "IPv4-mapped IPv6 address " + shown(a[0].text()) + " is not allowed"
                              : shown(a[0].text()) + " is not a CIDR"));
}

Value is_canonical(Machine& machine, Arguments a) {
  const Value address = ip(machine, a);
  return address.is_error() ? address : bool_value(address.opaque->identity == a[0].text());
}

template <Implementation kRead>
Value contains(Machine& machine, Arguments a) {
  const Value other = a[1].kind == Kind::kString ? kRead(machine, a + 1) : a[1];
  return other.is_error() ? other : bool_value(cidr_of(a[0]).contains(cidr_of(other)));
}

bool is_unspecified(const Cidr& ip) { return ip.bytes == Cidr().bytes; }
bool is_loopback(const Cidr& ip) {
  return ip.is_ipv6 ? ip.bytes == decltype(ip.bytes){0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}
                    : ip.bytes[0] == 127;
}
bool is_link_local_multicast(const Cidr& ip) {
  return ip.is_ipv6 ? ip.bytes[0] == 0xff && (ip.bytes[1] & 0x0f) == 2
                    : Cidr{false, 24, {224, 0, 0}}.contains(ip);
}
bool is_link_local_unicast(const Cidr& ip) {
  return Cidr{true, 10, {0xfe, 0x80}}.contains(ip) || Cidr{false, 16, {169, 254}}.contains(ip);
}
bool is_global_unicast(const Cidr& ip) {
  const bool is_multicast = Cidr{true, 8, {0xff}}.contains(ip) || Cidr{false, 4, {224}}.contains(ip);
  const bool is_broadcast = Cidr{false, 32, {255, 255, 255, 255}}.contains(ip);
  return !is_unspecified(ip) && !is_loopback(ip) && !is_link_local_unicast(ip) && !is_multicast &&
         !is_broadcast;
}

template <bool (*kHolds)(const Cidr&)>
Value test(Machine&, Arguments a) {
  return bool_value(kHolds(cidr_of(a[0])));
}

constexpr FunctionDefinition kFunctions[] = {
    {"ip(string) ip", ip, Cost::kScan},
    {"isIP(string) bool", succeeds<ip>, Cost::kScan},
    {"ip.isCanonical(string) bool", is_canonical, Cost::kScanTwice},
    {"(ip).family() int", [](Machine&, Arguments a) { return integer_value(cidr_of(a[0]).is_ipv6 ? 6 : 4); }},
    {"(ip).isUnspecified() bool", test<is_unspecified>},
    {"(ip).isLoopback() bool", test<is_loopback>},
    {"(ip).isLinkLocalMulticast() bool", test<is_link_local_multicast>},
    {"(ip).isLinkLocalUnicast() bool", test<is_link_local_unicast>},
    {"(ip).isGlobalUnicast() bool", test<is_global_unicast>},
    {"cidr(string) cidr", cidr, Cost::kScan},
    {"isCIDR(string) bool", succeeds<cidr>, Cost::kScan},
    {"(cidr).containsIP($) bool", contains<ip>, Cost::kScanSecond, Estimate::kHasAddress, "string ip"},
    {"(cidr).containsCIDR($) bool", contains<cidr>, Cost::kScanSecond, Estimate::kHasRange, "string cidr"},
    {"(cidr).ip() ip", [](Machine& m, Arguments a) { return address_value(m, cidr_of(a[0])); }},
    {"(cidr).masked() cidr",
     [](Machine& m, Arguments a) { return range_value(m, *parse_cidr(cidr_of(a[0]).to_string())); }},
    {"(cidr).prefixLength() int", [](Machine&, Arguments a) { return integer_value(cidr_of(a[0]).length); }},
    {"string($) string", [](Machine&, Arguments a) { return text_view(a[0].opaque->identity); }, Cost::kUnit,
     Estimate::kPlain, "ip cidr"},
};

}  // namespace

std::span<const FunctionDefinition> address_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
