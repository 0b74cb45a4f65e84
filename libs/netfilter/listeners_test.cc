#include "libs/netfilter/listeners.h"

#include <netdb.h>
#include <unistd.h>

#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/files/descriptor.h"

namespace coxswain::netfilter {
namespace {

TEST_CASE("all TCP listeners that IPv4 clients can reach are found") {
  struct Row {
    const char* bound;
    Address address;
    bool is_found;
  };
  for (const Row row : {Row{"127.0.0.9", 0x7f000009, true}, Row{"::ffff:127.0.0.9", 0x7f000009, true},
                        Row{"::", 0, true}, Row{"::1", 1, false}}) {
    CAPTURE(row.bound);
    addrinfo* place = nullptr;
    const addrinfo hints{.ai_flags = AI_NUMERICHOST};
    REQUIRE(::getaddrinfo(row.bound, "0", &hints, &place) == 0);
    std::vector<Descriptor> sockets;
    while (sockets.size() < 200) {  // more than fit into one answer of the kernel
      Descriptor socket(::socket(place->ai_family, SOCK_STREAM, 0));
      if (::bind(socket.get(), place->ai_addr, place->ai_addrlen) != 0 || ::listen(socket.get(), 1) != 0)
        break;
      sockets.push_back(std::move(socket));
    }
    CHECK((sockets.size() == 200 || place->ai_family == AF_INET6));  // the machine may lack IPv6
    ::freeaddrinfo(place);
    const std::set<Listener> found = read_listeners();
    for (const Descriptor& socket : sockets) {
      sockaddr_in6 own{};  // both families have the port at the same offset
      socklen_t size = sizeof own;
      REQUIRE(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size) == 0);
      REQUIRE(found.contains({row.address, IPPROTO_TCP, ntohs(own.sin6_port)}) == row.is_found);
    }
  }
}

TEST_CASE("the listeners of ordinary users are not those of the system") {
  for (const int type : {SOCK_STREAM, SOCK_DGRAM}) {
    const Descriptor socket(::socket(AF_INET, type, 0));
    sockaddr_in own{.sin_family = AF_INET, .sin_addr = {htonl(0x7f000009)}};
    socklen_t size = sizeof own;
    REQUIRE(::bind(socket.get(), reinterpret_cast<sockaddr*>(&own), size) == 0);
    REQUIRE((type == SOCK_DGRAM || ::listen(socket.get(), 1) == 0));
    REQUIRE(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size) == 0);
    const Listener listener{0x7f000009,
                            type == SOCK_DGRAM ? std::uint8_t{IPPROTO_UDP} : std::uint8_t{IPPROTO_TCP},
                            ntohs(own.sin_port)};
    CHECK(read_listeners(Owners::kSystem).contains(listener));
    if (::fchown(socket.get(), 4321, 4321) != 0) continue;  // it needs root
    CHECK(read_listeners().contains(listener));
    CHECK_FALSE(read_listeners(Owners::kSystem).contains(listener));
    REQUIRE(::seteuid(4321) == 0);  // like kube-proxy, which has given up root
    CHECK(read_listeners(Owners::kSystem).contains(listener));
    REQUIRE(::seteuid(0) == 0);
  }
}

}  // namespace
}  // namespace coxswain::netfilter
