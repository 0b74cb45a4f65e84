#include "services/kubelet/runtime/docker/docker_bridge.h"

#include <catch2/catch.hpp>

#include "services/kubelet/node/test_pods.h"
#include "services/kubelet/runtime/docker/fake_engine.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// Whether packets go both ways. `sent_to`: the address that the client uses, if it is not the server's.
bool connects(pid_t from, pid_t to, const char* address, const char* sent_to = nullptr) {
  const int client = socket_in(from, AF_INET, SOCK_STREAM), server = socket_in(to, AF_INET, SOCK_STREAM);
  sockaddr_in where{};
  where.sin_family = AF_INET;
  where.sin_port = htons(7002);
  ::inet_pton(AF_INET, address, &where.sin_addr);
  const timeval patience{.tv_sec = 2, .tv_usec = 0};
  ::setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  REQUIRE(::bind(server, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  REQUIRE(::listen(server, 1) == 0);
  if (sent_to) ::inet_pton(AF_INET, sent_to, &where.sin_addr);
  const bool connected = ::connect(client, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0;
  ::close(client);
  ::close(server);
  return connected;
}

}  // namespace

// After the chain DOCKER-USER, Docker drops packets between its networks.
TEST_CASE("pods reach only published ports of containers in other Docker networks, and answer them") {
  if (!own_network()) return;
  const Pod pod("veth1", "02:42:0a:f4:03:05", "10.244.3.5"),
      container("veth2", "02:42:ac:12:00:02", "172.18.0.2");
  const auto inside = [](const Pod& who) { return "nsenter -t " + std::to_string(who.process()) + " -n "; };
  REQUIRE(
      shell("ip addr add 10.244.3.1/24 dev cox0 && ip link set veth2 nomaster && "
            "ip addr add 172.18.0.1/24 dev veth2 && " +
            inside(pod) + "ip route add default via 10.244.3.1 && " + inside(container) +
            "ip route add default via 172.18.0.1"));
  REQUIRE(
      shell("iptables -N DOCKER && iptables -A DOCKER -d 172.18.0.2 -p tcp --dport 7002 -j ACCEPT && "
            "iptables -t nat -A PREROUTING -d 10.244.3.1 -p tcp --dport 7002 -j DNAT --to 172.18.0.2 && "
            "iptables -N DOCKER-USER && iptables -A FORWARD -j DOCKER-USER && "
            "iptables -A FORWARD -i cox0 -o veth2 -j DROP && iptables -A FORWARD -i veth2 -o cox0 -j DROP && "
            "iptables -I DOCKER-USER -i cox0 -j ACCEPT"));  // a rule from an earlier release
  const auto forwarding = Forwarding::set_up("10.244.3.0/24", "10.244.0.0/16", {6443});
  if (!forwarding.ok()) FAIL(forwarding.error().message);
  const auto bridge = make_docker_bridge("/no/socket", "test");
  REQUIRE(bridge.ok());
  (*bridge)->accept_traffic("cox0", "10.244.0.0/16");
  CHECK_FALSE(reaches(pod.process(), container.process(), "172.18.0.2"));
  CHECK_FALSE(connects(pod.process(), container.process(), "172.18.0.2"));
  CHECK(connects(pod.process(), container.process(), "172.18.0.2", "10.244.3.1"));
  CHECK(connects(container.process(), pod.process(), "10.244.3.5"));
  shell("iptables -F && iptables -X && iptables -t nat -F PREROUTING && ip addr del 10.244.3.1/24 dev cox0");
}

TEST_CASE("a node port leads to the pods of other nodes, although Docker forwards nothing") {
  if (!own_network()) return;
  const Pod client("veth3", "02:42:c0:00:02:02", "192.0.2.2"),
      remote("veth4", "02:42:0a:f4:09:02", "10.244.9.2");
  const auto inside = [](const Pod& who) { return "nsenter -t " + std::to_string(who.process()) + " -n "; };
  REQUIRE(shell(
      "echo 1 >/proc/sys/net/ipv4/ip_forward && ip link set veth3 nomaster && ip link set veth4 nomaster && "
      "ip addr add 192.0.2.1/24 dev veth3 && ip addr add 10.244.9.1/24 dev veth4 && " +
      inside(client) + "ip route add default via 192.0.2.1 && " + inside(remote) +
      "ip route add default via 10.244.9.1"));
  REQUIRE(
      shell("iptables -N DOCKER && iptables -N DOCKER-USER && iptables -A FORWARD -j DOCKER-USER && "
            "iptables -A FORWARD -j DROP && "
            "iptables -t nat -A PREROUTING -d 192.0.2.1 -p tcp --dport 7002 -j DNAT --to 10.244.9.2"));
  const auto bridge = make_docker_bridge("/no/socket", "test");
  REQUIRE(bridge.ok());
  (*bridge)->accept_traffic("cox0", "10.244.0.0/16");
  CHECK(connects(client.process(), remote.process(), "10.244.9.2", "192.0.2.1"));
  CHECK_FALSE(reaches(client.process(), remote.process(), "10.244.9.2"));  // the node is no router
  shell("iptables -F && iptables -X && iptables -t nat -F PREROUTING");
}

// From Docker 28 on, packets from other nodes need a special gateway mode. Docker 27 does not know the mode,
// and drops nothing.
TEST_CASE("the network of pods lets packets from other nodes in") {
  for (const bool knows_mode : {true, false}) {
    std::string made;
    const FakeEngine engine([&](const std::string& line, const std::string& body) -> FakeEngine::Answer {
      if (!line.starts_with("POST ")) return {404, R"({"message":"network coxswain not found"})"};
      if (!knows_mode && body.contains("nat-unprotected"))
        return {500, R"({"message":"unknown gateway mode nat-unprotected"})"};
      made += !body.contains(R"("com.docker.network.bridge.gateway_mode_ipv4":"nat-unprotected")")
                  ? "protected "
                  : "open ";
      return {201, R"({"Id":"1"})"};
    });
    const auto bridge = make_docker_bridge(engine.path(), "test@");
    REQUIRE(bridge.ok());
    CHECK((*bridge)->make({"cox0", "10.244.3.0/24", "10.244.3.1"}).ok());
    CHECK(made == (knows_mode ? "open " : "protected "));
  }
}
