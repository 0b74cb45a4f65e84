#include "libs/api/rules/host_ports.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::api;

TEST_CASE("host ports of containers and sidecars") {
  core::v1::PodSpec spec;
  from_json(*json::parse(R"({
    "initContainers":[{"ports":[{"hostPort":1}]},{"restartPolicy":"Always","ports":[{"hostPort":2,"protocol":"UDP"}]}],
    "containers":[{"ports":[{"containerPort":80},{"hostPort":3,"hostIP":"10.0.0.1"}]}]})"),
            spec);
  const auto ports = host_ports(spec);
  REQUIRE(ports.size() == 2);
  CHECK(ports[0].port == 2);
  CHECK(ports[0].protocol == "UDP");
  CHECK(ports[0].ip == "0.0.0.0");
  CHECK(ports[1].port == 3);
  CHECK(ports[1].protocol == "TCP");
  CHECK(ports[1].ip == "10.0.0.1");
}

TEST_CASE("the health ports of all daemons are reserved") {
  for (const std::uint16_t port : {10248, 10253, 10254, 10256, 10257, 10258, 10259})
    CHECK(kDaemonPorts.contains(port));
}
