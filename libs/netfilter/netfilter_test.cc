// These tests use the real kernel in a private network namespace, so the machine's rules are not touched.
#include <arpa/inet.h>
#include <catch2/catch.hpp>
#include <netinet/in.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>

#include "libs/netfilter/conntrack.h"
#include "libs/netfilter/nftables.h"

using namespace coxswain;
using namespace coxswain::netfilter;

namespace {

constexpr std::uint32_t kService = 0x0a600005;  // 10.96.0.5
constexpr std::uint32_t kNode = 0xc000020a;     // 192.0.2.10

// Enters a new network namespace with one address and a default route. Returns false without the privilege.
bool own_network() {
  static const bool made = ::unshare(CLONE_NEWNET) == 0 &&
                           std::system(
                               "ip link set lo up && ip link add d0 type veth peer name d1 && ip link set d1 "
                               "up && ip link set d0 up && "
                               "ip addr add 192.0.2.10/24 dev d0 && ip route add default via 192.0.2.1") == 0;
  if (!made) WARN("SKIPPED: no right to make a network namespace, or no program `ip`");
  return made;
}

Table open_table() {
  auto table = Table::open("coxswain_test");
  REQUIRE(table.ok());
  return std::move(*table);
}

void commit(Table& table, const Transaction& commands) {
  const auto done = table.commit(commands);
  if (!done.ok()) FAIL(done.error().message);
}

class UdpSocket {
 public:
  UdpSocket(std::uint32_t address, std::uint16_t port) : descriptor_(::socket(AF_INET, SOCK_DGRAM, 0)) {
    const sockaddr_in where = to_sockaddr(address, port);
    const timeval patience{.tv_sec = 0, .tv_usec = 200'000};
    ::setsockopt(descriptor_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    REQUIRE(::bind(descriptor_, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  }
  ~UdpSocket() { ::close(descriptor_); }
  void send(std::uint32_t address, std::uint16_t port) {
    const sockaddr_in where = to_sockaddr(address, port);
    ::sendto(descriptor_, "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where);
  }
  bool receive() {
    char byte;
    return ::recv(descriptor_, &byte, 1, 0) == 1;
  }

 private:
  static sockaddr_in to_sockaddr(std::uint32_t address, std::uint16_t port) {
    sockaddr_in out{};
    out.sin_family = AF_INET;
    out.sin_port = htons(port);
    out.sin_addr.s_addr = htonl(address);
    return out;
  }
  int descriptor_;
};

const Hook kNatOutput{Hook::kOutput, Hook::kNat, -100};
const Rule kServiceKey{LoadField{PacketField::kDestinationAddress, 0}, LoadProtocol{1},
                       LoadField{PacketField::kDestinationPort, 2}};

// UDP to kService:53 goes to port 7001 of this node.
Transaction udp_service() {
  return {AddTable{},
          AddSet{"services", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kVerdict}},
          AddSet{"endpoints", {Part::kNumber}, {Part::kAddress}},
          AddChain{"output", kNatOutput},
          AddChain{"web", {}},
          AddRule{"output", kServiceKey + Rule{FollowMap{"services", 0}}},
          AddRule{"web", protocol_is(IPPROTO_UDP) + Rule{NumberGenerator{1, 70, 0}, LookUp{"endpoints", 0, 1},
                                                         LoadValue{big_endian_16(7001), 2},
                                                         TranslateDestination{1, 2}}},
          AddElement{"endpoints", host_order_32(70), key_of(kNode), ""},
          AddElement{"services", key_of(kService, IPPROTO_UDP, 53), "", "web"}};
}

}  // namespace

TEST_CASE("the kernel takes every expression, and nft can print the table") {
  if (!own_network()) return;
  Table table = open_table();
  const Hook postrouting{Hook::kPostrouting, Hook::kNat, 100};
  const Hook forward{Hook::kForward, Hook::kFilter, 0};
  const Rule source{LoadField{PacketField::kSourceAddress, 0}};
  const Rule remember{SetPriority{1}, LoadPriority{1}, Remember{"clients", 0, 1, 5000},
                      LoadValue{big_endian_16(80), 2}, TranslateDestination{1, 2}};
  commit(
      table,
      {AddTable{},
       AddChain{"post", postrouting},
       AddChain{"forward", forward},
       AddChain{"pick", {}},
       AddSet{"pairs", {Part::kAddress, Part::kAddress}, {}},
       AddSet{"endpoints", {Part::kNumber}, {Part::kAddress}},
       AddSet{"ports", {Part::kProtocol, Part::kPort}, {Part::kVerdict}},
       AddSet{"clients", {Part::kAddress}, {Part::kAddress}, true},
       AddElement{"pairs", key_of(kNode) + key_of(kNode), "", ""},
       AddElement{"ports", key_of(6, 30080), "", "pick"},
       AddRule{"post", mark_is_set(0x4000) + flip_mark(0x4000) + masquerade_rules(kFirstPortForPods).front()},
       AddRule{"post",
               Rule{LoadConnection{LoadConnection::kStatus, 0}} + source +
                   Rule{LoadField{PacketField::kDestinationAddress, 1}, InSet{"pairs", 0}, Masquerade{0}}},
       AddRule{"forward", connection_is_new() +
                              address_in(PacketField::kSourceAddress, Range::parse("10.244.0.0/16"), false) +
                              set_mark(0x4000)},
       AddRule{"forward", protocol_is(6) + Rule{Reject{Reject::kTcpReset}}},
       AddRule{"forward",
               address_is_local(PacketField::kDestinationAddress) + Rule{Reject{Reject::kPortUnreachable}}},
       AddRule{"forward",
               {LoadOutputInterface{0},
                Compare{Compare::kNotEqual, 0, std::string("cox0\0\0\0\0\0\0\0\0\0\0\0\0", 16)},
                Verdict{Verdict::kDrop, ""}}},
       AddSet{"counts", {Part::kAddress}, {}, true, false},
       AddSet{"rates", {Part::kAddress}, {}, true, false},
       AddSet{"port_numbers", {Part::kPort}, {}},
       AddRule{"forward", source + Rule{MorePackets{"rates", 0, 1092, 10920}, Verdict{Verdict::kDrop, ""}}},
       AddRule{"forward", source + Rule{MoreConnections{"counts", 0, 9}, Verdict{Verdict::kAccept, ""}}},
       AddRule{"forward", protocol_is(6) + Rule{LoadField{PacketField::kSourcePort, 0},
                                                InSet{"port_numbers", 0}, DoNotTrack{}}},
       AddRule{"post", next_hop_in(Range::parse("10.244.0.0/24"), false)},
       AddRule{"pick", protocol_is(6) + source + Rule{LookUp{"clients", 0, 1}} + remember},
       AddRule{"pick", Rule{LoadField{PacketField::kDestinationAddress, 0}, TranslateDestination{0}}},
       AddRule{"pick", Rule{NumberGenerator{7, 0, 0}, ToNetworkOrder{0},
                            Compare{Compare::kLess, 0, big_endian_32(3)}} +
                           protocol_is(6) + source +
                           Rule{NumberGenerator{3, 1200, 1}, LookUp{"endpoints", 1, 1}} + remember}});
  CHECK(table.intact().value());
  if (std::getenv("PRINT_RULES")) std::system("nft list ruleset");
  CHECK(std::system("nft list table ip coxswain_test > /dev/null") == 0);
  CHECK(table.remove().ok());
}

TEST_CASE("the error names the refused command, and no other command is applied") {
  if (!own_network()) return;
  Table table = open_table();
  commit(table, udp_service());
  const auto wrong =
      table.commit({AddChain{"other", {}}, AddElement{"services", key_of(kService, 17, 54), "", "nowhere"},
                    DeleteChain{"web"}});
  REQUIRE_FALSE(wrong.ok());
  INFO(wrong.error().message);
  CHECK(wrong.error().message.contains("10.96.0.5 . 17 . 54 : goto nowhere: No such file"));
  CHECK(wrong.error().message.contains("1 more"));
  CHECK_FALSE(table.commit({DeleteChain{"other"}}).ok());
  CHECK(wrong.error().refused == std::vector<std::size_t>{1, 2});
  const auto rule = table.commit({AddRule{"web", {InSet{"missing", 3}}}});
  REQUIRE_FALSE(rule.ok());
  CHECK(rule.error().message.contains("chain web the rule: in @missing r3"));
  CHECK(table.intact().value());
  CHECK(table.remove().ok());
}

TEST_CASE("deletions by another program are detected") {
  if (!own_network()) return;
  for (const char* command : {"flush chain ip coxswain_test web", "flush table ip coxswain_test",
                              "delete element ip coxswain_test services { 10.96.0.5 . udp . 53 }",
                              "delete table ip coxswain_test", "flush ruleset"}) {
    INFO(command);
    Table table = open_table();
    commit(table, udp_service());
    CHECK(table.intact().value());
    REQUIRE(std::system("nft add table ip coxswain_other") == 0);
    CHECK(table.intact().value());
    REQUIRE(std::system(("nft '" + std::string(command) + "'").c_str()) == 0);
    CHECK_FALSE(table.intact().value());
    CHECK_FALSE(table.intact().value());
    CHECK(table.remove().ok());
  }
}

TEST_CASE("a large table is checked in parts, and a loss in any part is noticed") {
  if (!own_network()) return;
  Table table = open_table();
  Transaction many = udp_service();
  for (int i = 0; i < 25'000; ++i) {
    many.push_back(AddChain{"c" + std::to_string(i), {}});
    many.push_back(AddRule{"c" + std::to_string(i), {Verdict{Verdict::kDrop, ""}}});
  }
  commit(table, many);
  const auto stays_intact = [&] {
    return table.intact().value() && table.intact().value() && table.intact().value() &&
           table.intact().value();
  };
  CHECK(stays_intact());
  CHECK(table.intact().value());
  const std::string command = GENERATE("flush chain ip coxswain_test c0", "flush chain ip coxswain_test web",
                                       "delete element ip coxswain_test services { 10.96.0.5 . udp . 53 }");
  REQUIRE(std::system(("nft '" + command + "'").c_str()) == 0);
  CHECK_FALSE(stays_intact());
  CHECK(table.remove().ok());
}

TEST_CASE("many rules in few chains, and a huge set, are not read in one call") {
  if (!own_network()) return;
  Table table = open_table();
  Transaction many = udp_service();
  for (std::uint32_t i = 0; i < 40'000; ++i) {
    if (i < 100) many.push_back(AddChain{"c" + std::to_string(i), {}});
    many.push_back(AddRule{"c" + std::to_string(i % 100), {Verdict{Verdict::kDrop, ""}}});
  }
  for (std::uint32_t i = 100; i < 60'000; ++i)
    many.push_back(AddElement{"endpoints", host_order_32(i), key_of(kNode), ""});
  commit(table, many);
  for (int call = 0; call < 4; ++call) CHECK(table.intact().value());
  const std::string command =
      GENERATE("flush chain ip coxswain_test web", "flush map ip coxswain_test endpoints");
  REQUIRE(std::system(("nft '" + command + "'").c_str()) == 0);
  CHECK(table.intact().value());
  CHECK_FALSE(table.intact().value());
  CHECK(table.remove().ok());
}

TEST_CASE("conntrack deletes the selected flows, and the client's next packet follows the rules") {
  if (!own_network()) return;
  UdpSocket client(kNode, 7000), first(kNode, 7001), second(kNode, 7002);
  Table table = open_table();
  commit(table, udp_service());
  client.send(kService, 53);
  REQUIRE(first.receive());
  commit(table, {FlushChain{"web"},
                 AddRule{"web", protocol_is(IPPROTO_UDP) +
                                    Rule{NumberGenerator{1, 70, 0}, LookUp{"endpoints", 0, 1},
                                         LoadValue{big_endian_16(7002), 2}, TranslateDestination{1, 2}}}});
  client.send(kService, 53);
  REQUIRE(first.receive());  // conntrack still has the old destination
  const auto others = forget_udp_flows([](const Flow& flow) { return flow.port == 54; });
  REQUIRE(others.ok());
  CHECK(*others == 0);
  const auto forgotten = forget_udp_flows([](const Flow& flow) {
    return flow.destination == kService && flow.port == 53 && flow.answers == kNode && flow.answers_port != 0;
  });
  if (!forgotten.ok()) FAIL(forgotten.error().message);
  CHECK(*forgotten == 1);
  client.send(kService, 53);
  CHECK(second.receive());
  CHECK_FALSE(first.receive());
  CHECK(table.remove().ok());
}

TEST_CASE("truncated attributes are not read") {
  MessageWriter out;
  out.u32(7, 5);
  out.text(8, "cox");
  const std::string good = out.data();
  CHECK(AttributeReader(good).u32(7) == 5u);
  CHECK(AttributeReader(good).find(8) == std::string_view("cox\0", 4));
  for (std::size_t size = 0; size < good.size(); ++size)
    CHECK_FALSE(AttributeReader(good.substr(0, size)).find(8));
  for (const char length : {0, 3, 17, 127}) {
    std::string bad = good;
    bad[8] = length;
    CHECK_FALSE(AttributeReader(bad).find(8));
  }
}
