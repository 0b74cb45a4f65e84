#include "services/kubelet/runtime/cri/cri_bridge.h"

#include <catch2/catch.hpp>

#include "services/kubelet/node/test_pods.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("the pods of a CRI runtime cannot bypass the address at which Docker has published a port") {
  if (!own_network()) return;
  const Pod pod("veth1", "02:42:0a:f4:03:05", "10.244.3.5"),
      container("br-0123", "02:42:ac:12:00:02", "172.18.0.2");
  REQUIRE(
      shell("ip addr add 10.244.3.1/24 dev cox0 && ip link set br-0123 nomaster && "
            "ip addr add 172.18.0.1/24 dev br-0123 && echo 1 >/proc/sys/net/ipv4/ip_forward && "
            "nsenter -t " +
            std::to_string(pod.process()) +
            " -n ip route add default via 10.244.3.1 && "
            "nsenter -t " +
            std::to_string(container.process()) +
            " -n ip route add default via 172.18.0.1 && "
            "iptables -N DOCKER-USER && iptables -A FORWARD -j DOCKER-USER && "
            "iptables -A FORWARD -d 172.18.0.2 -j ACCEPT"));
  CHECK(reaches(pod.process(), container.process(), "172.18.0.2"));
  const auto bridge = make_cri_bridge("unix:///no/socket", "/no/folder");
  REQUIRE(bridge.ok());
  (*bridge)->accept_traffic("cox0", "10.244.0.0/16");
  CHECK_FALSE(reaches(pod.process(), container.process(), "172.18.0.2"));
  shell("iptables -F && iptables -X && iptables -t mangle -F && ip addr del 10.244.3.1/24 dev cox0");
}
