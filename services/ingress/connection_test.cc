#include "services/ingress/connection.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::ingress;

TEST_CASE("a backend sees a clean close, and the proxy's port is free at once") {
  sockaddr_in place{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  auto* const address = reinterpret_cast<sockaddr*>(&place);
  socklen_t size = sizeof place;
  const Descriptor listener(::socket(AF_INET, SOCK_STREAM, 0)), epoll(::epoll_create1(0));
  REQUIRE(::bind(listener.get(), address, size) == 0);
  REQUIRE(::listen(listener.get(), 1) == 0);
  REQUIRE(::getsockname(listener.get(), address, &size) == 0);
  Table table;
  table.sites[""].fallback =
      std::make_shared<std::vector<Endpoint>>(1, Endpoint{INADDR_LOOPBACK, ntohs(place.sin_port)});

  int ends[2];
  REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
  const Descriptor client(ends[0]);
  const std::string request = "POST / HTTP/1.1\r\nHost: a\r\n\r\n";
  REQUIRE(::send(client.get(), request.data(), request.size(), 0) > 0);
  Descriptor backend;
  {
    Connection connection(Descriptor(ends[1]), {"198.51.100.7", 80, false}, nullptr, epoll.get(), 1, 0);
    int unread_bytes = 0;
    socklen_t option_size = sizeof unread_bytes;
    ::getsockopt(ends[1], SOL_SOCKET, SO_RCVBUF, &unread_bytes, &option_size);
    CHECK(unread_bytes == 384 * 1024);
    connection.work(table, 0);
    backend = Descriptor(::accept(listener.get(), address, &size));
    REQUIRE(backend.get() >= 0);
    connection.work(table, 0);
  }
  char bytes[1024];
  CHECK(::recv(backend.get(), bytes, sizeof bytes, 0) > 0);
  CHECK(::recv(backend.get(), bytes, sizeof bytes, 0) == 0);
  backend = Descriptor();

  const Descriptor probe(::socket(AF_INET, SOCK_STREAM, 0));
  bool is_free = false;
  for (int i = 0; i < 2000 && !is_free; ++i) {
    is_free = ::bind(probe.get(), address, size) == 0;
    ::poll(nullptr, 0, 10);
  }
  CHECK(is_free);
}
