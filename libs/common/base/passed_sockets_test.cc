#include "libs/common/base/passed_sockets.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>

using namespace coxswain;

namespace {

int loopback_socket(bool listens) {
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0);
  if (listens) REQUIRE(listen(fd, 1) == 0);
  return fd;
}

std::uint16_t port_of(int fd) {
  sockaddr_in address{};
  socklen_t size = sizeof(address);
  REQUIRE(getsockname(fd, reinterpret_cast<sockaddr*>(&address), &size) == 0);
  return ntohs(address.sin_port);
}

// Returns the result from a child process, after the child has exited.
template <typename Function>
int in_child(Function&& function) {
  const pid_t child = fork();
  if (child == 0) _exit(function());
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  return WEXITSTATUS(status);
}

}  // namespace

TEST_CASE("a passed socket is found by its address, once") {
  const int idle = loopback_socket(false), fd = loopback_socket(true);
  const std::uint16_t port = port_of(fd);
  CHECK(listening_address(fd) == "127.0.0.1:" + std::to_string(port));
  CHECK(listening_address(idle).empty());
  CHECK(listening_address(STDIN_FILENO).empty());
  PassedSockets sockets({STDIN_FILENO, idle, fd});
  CHECK(sockets.take("127.0.0.1", static_cast<std::uint16_t>(port + 1)).value() == -1);
  CHECK(sockets.take("0.0.0.0", port).value() == -1);
  CHECK(sockets.take("127.0.0.1", port_of(idle)).value() == -1);
  CHECK(sockets.take("127.0.0.1", port).value() == fd);
  CHECK(sockets.take("127.0.0.1", port).value() == -1);
  close(idle);
  close(fd);
}

TEST_CASE("only one process at a time can take a shared socket, and holds it until it exits") {
  const int fd = loopback_socket(true);
  const std::uint16_t port = port_of(fd);
  const auto taken = [&] { return PassedSockets({fd}).take("127.0.0.1", port).ok() ? 1 : 0; };
  CHECK(in_child(taken) == 1);
  PassedSockets sockets({fd});
  REQUIRE(sockets.take("127.0.0.1", port).value() == fd);  // the child that held the socket has exited
  CHECK(in_child(taken) == 0);
  close(fd);
}
