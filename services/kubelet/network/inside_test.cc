#include "services/kubelet/network/inside.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <thread>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"

namespace coxswain::kubelet {

TEST_CASE("inside: the wait for a server that accepts nothing ends when the client leaves") {
  Descriptor server(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof address;
  REQUIRE(::bind(server.get(), reinterpret_cast<sockaddr*>(&address), size) == 0);
  REQUIRE(::getsockname(server.get(), reinterpret_cast<sockaddr*>(&address), &size) == 0);
  const auto connect = [&](std::stop_token stop) {
    return connect_from_node("127.0.0.1", ntohs(address.sin_port), stop);
  };
  CHECK_THAT(connect({}).error().message, Catch::Contains("Connection refused"));
  REQUIRE(::listen(server.get(), 0) == 0);
  const Result<Descriptor> first = connect({});  // it fills the accept queue
  REQUIRE(first.ok());

  std::stop_source client;
  const std::jthread leaving([&] {
    sleep_for_ms(100, {});
    client.request_stop();
  });
  const std::int64_t began_ms = system_clock().now_ms();
  CHECK_FALSE(connect(client.get_token()).ok());
  CHECK(system_clock().now_ms() - began_ms < 3'000);
}

}  // namespace coxswain::kubelet
