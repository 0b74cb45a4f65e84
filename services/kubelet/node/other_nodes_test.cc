#include "services/kubelet/node/other_nodes.h"

#include <catch2/catch.hpp>

#include <cstdlib>

#include "libs/common/files/whole_file.h"
#include "services/kubelet/node/test_pods.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

std::shared_ptr<const NodePlace> node(const std::string& name, const std::string& pods,
                                      const std::string& address, const std::string& year = "2020") {
  const auto value = json::parse(R"({"metadata":{"name":")" + name + R"(","creationTimestamp":")" + year +
                                 R"(-01-01T00:00:00Z"},"spec":{"podCIDR":")" + pods +
                                 R"("},"status":{"addresses":[{"type":"Hostname","address":"h"},)" +
                                 R"({"type":"InternalIP","address":")" + address + R"("}]}})");
  REQUIRE(value.ok());
  const auto out = std::make_shared<NodePlace>();
  from_json(*value, *out);
  return out;
}

Route route(const char* pods, const char* machine) {
  return {netfilter::Range::parse(pods), parse_ipv4(machine).value()};
}

}  // namespace

TEST_CASE("a node has routes to the pods of other nodes, and to nothing else") {
  const auto own = node("own", "10.244.0.0/24", "192.0.2.10");
  const auto routes = [&](const std::shared_ptr<const NodePlace>& other) {
    return routes_from("own", "10.244.0.0/16", {other, own});
  };
  CHECK(routes(node("b", "10.244.1.0/24", "192.0.2.11")) == std::set{route("10.244.1.0/24", "192.0.2.11")});
  for (const char* pods : {"", "0.0.0.0/1", "10.244.0.0/16", "10.0.0.0/8", "192.0.2.0/24", "10.244.0.0/24",
                           "10.244.0.128/25", "10.244.0.0/23", "fd00::/64"}) {
    INFO(pods);
    CHECK(routes(node("b", pods, "192.0.2.11")).empty());
  }
  for (const char* address : {"", "127.0.0.1", "10.244.0.5", "fd00::1"}) {
    INFO(address);
    CHECK(routes(node("b", "10.244.1.0/24", address)).empty());
  }
  CHECK(routes_from("own", "10.244.0.0/16", {node("b", "10.244.1.0/24", "192.0.2.11")})
            .empty());  // this node has no podCIDR yet

  const auto b = node("b", "10.244.1.0/24", "192.0.2.11"), thief = node("c", "10.244.1.0/25", "192.0.2.12");
  CHECK(routes_from("own", "10.244.0.0/16", {own, b, thief}) ==
        routes_from("own", "10.244.0.0/16", {thief, b, own}));
  CHECK(routes_from("own", "10.244.0.0/16", {own, b, thief}).size() == 1);
}

TEST_CASE("a node cannot attract another node's packets by claiming its range") {
  const auto own = node("own", "10.244.0.0/24", "192.0.2.10"),
             good = node("good", "10.244.130.0/24", "192.0.2.12");
  struct Row {
    const char* pods;
    const char* year;  // the year in which the Node was created
  };
  for (const Row& row :
       {Row{"10.244.128.0/17", "2021"}, Row{"10.244.130.0/24", "2021"}, Row{"10.244.130.0/25", "2021"},
        // The controller-manager compares ranges as text, so it may assign a range that overlaps these.
        Row{"10.244.128.0/17", "2019"}, Row{"10.244.130.0/25", "2019"}, Row{"10.244.130.1/24", "2019"}}) {
    CAPTURE(row.pods, row.year);
    CHECK(routes_from("own", "10.244.0.0/16", {node("bad", row.pods, "192.0.2.11", row.year), good, own}) ==
          std::set{route("10.244.130.0/24", "192.0.2.12")});
  }
}

TEST_CASE("routes to and from a node with a gateway lead through that gateway") {
  const auto behind = [](const std::shared_ptr<const NodePlace>& plain, const char* gateway) {
    const auto out = std::make_shared<NodePlace>(*plain);
    out->gateway = gateway;
    return out;
  };
  const std::vector<std::shared_ptr<const NodePlace>> nodes{
      node("host", "10.244.0.0/24", "192.0.2.10"), node("joined", "10.244.1.0/24", "192.0.2.11"),
      behind(node("extra", "10.244.2.0/24", "10.243.0.2"), "192.0.2.10"),
      behind(node("sibling", "10.244.3.0/24", "10.243.0.3"), "192.0.2.10")};
  const auto next_hops = [&](const char* name) {
    std::string out;
    for (const Route& one : routes_from(name, "10.244.0.0/16", nodes)) out += " " + ipv4_text(one.machine);
    return out;
  };
  CHECK(next_hops("host") == " 192.0.2.11 10.243.0.2 10.243.0.3");
  CHECK(next_hops("joined") == " 192.0.2.10 192.0.2.10 192.0.2.10");
  CHECK(next_hops("extra") == " 192.0.2.10 192.0.2.10 10.243.0.3");
  for (const char* hostile : {"127.0.0.1", "10.244.0.5"})
    CHECK(routes_from("host", "10.244.0.0/16", {nodes[0], behind(nodes[1], hostile)}).empty());
}

TEST_CASE("routes follow changes of the nodes, and routes of other programs stay") {
  if (!own_network()) return;
  REQUIRE(
      shell("ip link add uplink type veth peer name far && ip link set far up && ip addr add 192.0.2.10/24 "
            "dev uplink && ip link set uplink up && "
            "ip route add 10.244.9.0/24 via 192.0.2.9"));
  const auto leads = [](const std::string& to, const std::string& via) {
    return shell("ip route get " + to + " | grep -q 'via " + via + " dev uplink'");
  };
  Routes routes;
  const Route first = route("10.244.1.0/24", "192.0.2.11"), far = route("10.244.3.0/24", "198.51.100.1");
  routes.keep({first, route("10.244.2.0/24", "192.0.2.12"), far});
  CHECK(leads("10.244.1.5", "192.0.2.11"));
  CHECK(leads("10.244.2.5", "192.0.2.12"));
  CHECK_FALSE(shell("ip route get 10.244.3.5 2>/dev/null | grep via"));
  REQUIRE(shell("ip route flush 10.244.1.0/24"));
  Routes after_restart;
  after_restart.keep({first, route("10.244.2.0/24", "192.0.2.13")});
  CHECK(leads("10.244.1.5", "192.0.2.11"));
  CHECK(leads("10.244.2.5", "192.0.2.13"));
  after_restart.keep({});
  CHECK(own_routes(read_file("/proc/thread-self/net/route").value_or("")).empty());
  CHECK(leads("10.244.9.5", "192.0.2.9"));
  shell("ip link del uplink");
}
