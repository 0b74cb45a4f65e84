#include "services/kube-proxy/health_ports.h"

#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/base/descriptors.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/test_reserved_port.h"

namespace coxswain::proxy {
namespace {

Descriptor connect_to(std::uint16_t port) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_port = htons(port);
  place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  (void)::connect(socket.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place);
  return socket;
}

TEST_CASE("silent connections do not fail the health check of a load balancer") {
  const ReservedPort port;
  const auto plan = std::make_shared<ServicePlan>();
  plan->name = "a/b";
  plan->health_port = port.number();
  plan->ready_here = 1;
  HealthPorts ports;
  ports.set({{plan->name, plan}}, true);
  // They are more than the kernel's queue of handshakes can hold.
  std::vector<Descriptor> silent(std::min<std::size_t>(SOMAXCONN + 100, raise_descriptor_limit() / 3));
  for (Descriptor& one : silent) one = connect_to(port.number());
  const Descriptor balancer = connect_to(port.number());
  sleep_for_ms(50, {});  // the request arrives after the connection is accepted
  REQUIRE(::send(balancer.get(), "GET / HTTP/1.0\r\n\r\n", 18, MSG_NOSIGNAL) == 18);
  char answer[16] = {};
  ::recv(balancer.get(), answer, sizeof answer - 1, MSG_WAITALL);
  CHECK(std::string(answer) == "HTTP/1.1 200 OK");
}

}  // namespace
}  // namespace coxswain::proxy
