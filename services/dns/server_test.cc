// Tests coxswain-dns over real sockets. Each address in 127.0.0.0/8 represents a pod.
#include "services/dns/server.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/base/descriptors.h"
#include "libs/common/base/test_reserved_port.h"
#include "services/dns/sockets.h"

namespace coxswain::dns {
namespace {

constexpr int kWaitMs = 20'000;
const std::string kOwnQuery = make_query(7, {"10-1-2-3.shop.pod.cluster.local", kA});

sockaddr_in loopback(std::uint32_t host, std::uint16_t port) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_addr.s_addr = htonl(0x7f000000 | host);
  out.sin_port = htons(port);
  return out;
}

Descriptor bound_socket(int type, std::uint32_t host) {
  Descriptor out(::socket(AF_INET, type | SOCK_CLOEXEC, 0));
  const sockaddr_in address = loopback(host, 0);
  REQUIRE(::bind(out.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  return out;
}

std::uint16_t port_of(const Descriptor& socket) {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  REQUIRE(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address), &size) == 0);
  return ntohs(address.sin_port);
}

bool is_readable(const Descriptor& socket) {
  pollfd wait{socket.get(), POLLIN, 0};
  return ::poll(&wait, 1, kWaitMs) == 1;
}

void send(const Descriptor& socket, const std::string& bytes) {
  ::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
}

// Reads one datagram, or `size` bytes from a connection. Returns "" if nothing arrives.
std::string receive(const Descriptor& socket, std::size_t size = 512) {
  std::string out(size, '\0');
  const ssize_t count = is_readable(socket) ? ::recv(socket.get(), out.data(), size, MSG_WAITALL) : 0;
  return out.substr(0, count < 0 ? 0 : static_cast<std::size_t>(count));
}

std::string framed(const std::string& message) {
  return std::string{static_cast<char>(message.size() >> 8), static_cast<char>(message.size() & 0xff)} +
         message;
}

std::string receive_framed(const Descriptor& socket) {
  const std::string length = receive(socket, 2);
  if (length.size() != 2) return {};
  return receive(socket, static_cast<std::uint8_t>(length[0]) * 256u + static_cast<std::uint8_t>(length[1]));
}

bool has_address(const std::string& answer) {
  return !parse_answer(answer, kA).value_or(std::vector<Record>()).empty();
}

std::string answer_to(const std::string& message) {
  const Query query = parse_query(message).value();
  return make_answer(message, query, kNoError, {{query.question.name, kA, address_data(1)}}, 512);
}

struct Node {
  Names names{"cluster.local"};
  ReservedPort port;
  std::unique_ptr<Server> server;
  std::jthread thread;

  explicit Node(Settings settings = {}, const std::vector<std::uint32_t>& others = {},
                std::int64_t patience_ms = 60'000, const std::vector<Ipv4Range>& clients = {}) {
    settings.answer_ms = settings.step_ms = patience_ms;
    raise_descriptor_limit();
    for (int i = 0; i < 20 && server == nullptr; ++i) {  // another process may use the port for UDP
      port = ReservedPort();
      auto made = Server::listen("127.0.0.1", port.number(), names, others, clients, settings);
      if (made.ok()) server = std::move(*made);
    }
    REQUIRE(server != nullptr);
  }
  void start() {
    thread = std::jthread([this](const std::stop_token& stop) { server->run(stop); });
  }
  Descriptor connect(int type, std::uint32_t pod) const {
    Descriptor out = bound_socket(type, pod);
    const sockaddr_in address = loopback(1, port.number());
    REQUIRE(::connect(out.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
    return out;
  }
};

bool is_served(const Descriptor& connection) {
  send(connection, framed(kOwnQuery));
  return has_address(receive_framed(connection));
}

TEST_CASE("a pod that floods the name server loses only its own queries") {
  Node node;
  const Descriptor flood = node.connect(SOCK_DGRAM, 2), other = node.connect(SOCK_DGRAM, 3);
  for (int i = 0; i < 20'000; ++i) send(flood, kOwnQuery);  // the server is not reading yet
  send(other, kOwnQuery);
  node.start();
  CHECK(has_address(receive(other)));
}

// Restores this thread's original network namespace.
struct WayBack {
  Descriptor network{::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)};
  ~WayBack() { ::setns(network.get(), CLONE_NEWNET); }
};

TEST_CASE("machines outside the allowed networks cannot fill a pod's queue") {
  const WayBack home;
  if (::unshare(CLONE_NEWNET) != 0) {
    WARN("SKIPPED: no right to make a network namespace");
    return;
  }
  const auto connect = [](int type, const char* from) {
    Descriptor out(::socket(AF_INET, type | SOCK_CLOEXEC, 0));
    const sockaddr_in own = address_of(parse_ipv4(from).value(), 0),
                      server = address_of(parse_ipv4("192.0.2.10").value(), 53);
    REQUIRE(::bind(out.get(), generic(own), sizeof own) == 0);
    REQUIRE(::connect(out.get(), generic(server), sizeof server) == 0);
    return out;
  };
  const Names names("cluster.local");
  std::unique_ptr<Server> server;
  Descriptor itself;
  {
    const WayBack others;
    REQUIRE(::unshare(CLONE_NEWNET) == 0);
    const std::string command = "ip link add eth0 type veth peer name eth0 netns /proc/" +
                                std::to_string(::getpid()) + "/fd/" + std::to_string(others.network.get()) +
                                " && ip link set lo up && ip link set eth0 up && "
                                "ip addr add 192.0.2.10/24 dev eth0 && ip route add default dev eth0";
    REQUIRE(std::system(command.c_str()) == 0);
    raise_descriptor_limit();
    auto made = Server::listen("192.0.2.10", 53, names, {},
                               {Ipv4Range::parse("10.1.0.0/24"), Ipv4Range::parse("10.244.0.0/16")},
                               {.step_ms = 60'000});
    REQUIRE(made.ok());
    server = std::move(*made);
    itself = connect(SOCK_DGRAM, "192.0.2.10");
  }
  REQUIRE(std::system("ip link set eth0 up && ip addr add 192.0.2.50/24 dev eth0 && "
                      "ip addr add 10.244.0.50/32 dev eth0") == 0);
  const Descriptor connection = connect(SOCK_STREAM, "10.244.0.50");  // this waits until the link is up
  const Descriptor stranger = connect(SOCK_DGRAM, "192.0.2.50"), pod = connect(SOCK_DGRAM, "10.244.0.50");
  for (int i = 0; i < 20'000; ++i) send(stranger, kOwnQuery);
  send(pod, kOwnQuery);
  send(itself, kOwnQuery);
  const std::jthread thread([&](const std::stop_token& stop) { server->run(stop); });
  CHECK(has_address(receive(pod)));
  CHECK(has_address(receive(itself)));
  CHECK(is_served(connection));
  char byte = 0;
  CHECK(::recv(stranger.get(), &byte, 1, MSG_DONTWAIT) < 0);
}

TEST_CASE("pods that hold all TCP connections make room for another pod") {
  Node node({.connections = {.all = 4, .of_sender = 2}});
  node.start();
  std::vector<Descriptor> held;
  for (const std::uint32_t pod : {2u, 2u, 3u, 3u}) {
    held.push_back(node.connect(SOCK_STREAM, pod));
    REQUIRE(is_served(held.back()));
  }
  CHECK(is_served(node.connect(SOCK_STREAM, 4)));
  int served = 0;
  for (const Descriptor& connection : held) served += is_served(connection) ? 1 : 0;
  CHECK(served <= 3);
}

TEST_CASE("the programs of the node share their slots, whatever their addresses are") {
  Node node({.connections = {.all = 4, .of_sender = 2}}, {}, 60'000, {Ipv4Range::parse("127.0.1.0/24")});
  node.start();
  std::vector<Descriptor> held;
  for (const std::uint32_t address : {2u, 3u, 4u, 5u}) {
    held.push_back(node.connect(SOCK_STREAM, address));
    CHECK(is_served(held.back()) == (address < 4));
  }
  CHECK(is_served(node.connect(SOCK_STREAM, 0x101)));
}

TEST_CASE("pods whose queries wait for other name servers make room for another pod") {
  const Descriptor outside = bound_socket(SOCK_DGRAM, 1);
  Node node({.forwarded = {.all = 4, .of_sender = 2}, .port_of_others = port_of(outside)}, {INADDR_LOOPBACK});
  node.start();
  for (const std::uint32_t pod : {2u, 2u, 3u, 3u}) {
    send(node.connect(SOCK_DGRAM, pod), make_query(1, {"silent.example", kA}));
    REQUIRE(parse_query(receive(outside)));
  }
  const Descriptor other = node.connect(SOCK_DGRAM, 4);
  send(other, make_query(9, {"example.com", kA}));
  REQUIRE(is_readable(outside));
  std::string query(512, '\0');
  sockaddr_in from{};
  socklen_t size = sizeof from;
  const ssize_t count =
      ::recvfrom(outside.get(), query.data(), query.size(), 0, reinterpret_cast<sockaddr*>(&from), &size);
  REQUIRE(count > 0);
  const std::string answer = answer_to(query.substr(0, static_cast<std::size_t>(count)));
  ::sendto(outside.get(), answer.data(), answer.size(), 0, reinterpret_cast<sockaddr*>(&from), size);
  CHECK(receive(other) == answer_to(make_query(9, {"example.com", kA})));
}

TEST_CASE("TCP queries may arrive in pieces, and go to the first upstream server that answers") {
  const Descriptor outside = bound_socket(SOCK_STREAM, 1);
  REQUIRE(::listen(outside.get(), 1) == 0);
  Node node({.port_of_others = port_of(outside)}, {0x7f00fffe, INADDR_LOOPBACK});
  node.start();
  const Descriptor client = node.connect(SOCK_STREAM, 2);
  const std::string query = make_query(9, {"example.com", kA});
  send(client, framed(query).substr(0, 1));
  CHECK(is_served(node.connect(SOCK_STREAM, 3)));  // the server does not wait for the rest
  std::string without_recursion = query;           // the upstream server must not see what a pod has chosen
  without_recursion[2] = 0;
  send(client, framed(without_recursion).substr(1) + framed(kOwnQuery));
  REQUIRE(is_readable(outside));
  const Descriptor asking(::accept4(outside.get(), nullptr, nullptr, SOCK_CLOEXEC));
  REQUIRE(receive_framed(asking) == query);
  send(asking, framed(answer_to(query)));
  CHECK(receive_framed(client) == answer_to(query));
  CHECK(has_address(receive_framed(client)));
  // The connection must be reset. A normal close would leave a port in TIME_WAIT for each query.
  char byte = 0;
  REQUIRE(is_readable(asking));
  const int error = ::recv(asking.get(), &byte, 1, 0) < 0 ? errno : 0;
  CHECK(error == ECONNRESET);
}

TEST_CASE("silent clients and silent upstream servers time out") {
  const Descriptor outside = bound_socket(SOCK_DGRAM, 1);
  Node node({.port_of_others = port_of(outside)}, {INADDR_LOOPBACK}, 1);
  node.start();
  const Descriptor silent = node.connect(SOCK_STREAM, 2), asking = node.connect(SOCK_DGRAM, 2);
  const std::string query = make_query(9, {"example.com", kA});
  send(asking, query);
  CHECK(receive(asking) == make_answer(query, parse_query(query).value(), kServerFailure, {}, 512));
  CHECK(is_readable(silent));  // the server has closed the connection
}

TEST_CASE("a second name server does not get the same port") {
  const Node node;
  CHECK_FALSE(Server::listen("127.0.0.1", node.port.number(), node.names, {}, {}).ok());
}

TEST_CASE("an alias to an outside name gets its address over TCP") {
  const Descriptor outside = bound_socket(SOCK_STREAM, 1);
  REQUIRE(::listen(outside.get(), 1) == 0);
  Node node({.port_of_others = port_of(outside)}, {INADDR_LOOPBACK});
  const auto service = std::make_shared<Service>();
  service->metadata.name = service->metadata.namespace_ = "a";
  service->spec.type = "ExternalName";
  service->spec.externalName = "example.com";
  node.names.set_service(service, false);
  node.start();
  const Descriptor client = node.connect(SOCK_STREAM, 2);
  send(client, framed(make_query(9, {"a.a.svc.cluster.local", kA})));
  REQUIRE(is_readable(outside));
  const Descriptor asking(::accept4(outside.get(), nullptr, nullptr, SOCK_CLOEXEC));
  send(asking, framed(answer_to(receive_framed(asking))));
  CHECK(has_address(receive_framed(client)));
}

// Answers one datagram, and returns the name in it.
std::string serve_datagram(const Descriptor& socket) {
  REQUIRE(is_readable(socket));
  std::string query(512, '\0');
  sockaddr_in from{};
  socklen_t size = sizeof from;
  REQUIRE(::recvfrom(socket.get(), query.data(), query.size(), 0, reinterpret_cast<sockaddr*>(&from), &size) >
          0);
  const std::string answer = answer_to(query);
  ::sendto(socket.get(), answer.data(), answer.size(), 0, generic(from), size);
  return parse_query(query)->question.name;
}

TEST_CASE("a silent upstream server is passed over, but not one that is slow for one name") {
  const bool is_dead = GENERATE(true, false);
  const Descriptor first = bound_socket(SOCK_DGRAM, 1), second(::socket(AF_INET, SOCK_DGRAM, 0));
  const sockaddr_in address = loopback(9, port_of(first));
  REQUIRE(::bind(second.get(), generic(address), sizeof address) == 0);
  Node node({.port_of_others = port_of(first)}, {0x7f000001, 0x7f000009}, 1'500);
  node.start();
  const Descriptor client = node.connect(SOCK_DGRAM, 2);
  send(client, make_query(1, {"slow", kA}));
  receive(first);
  CHECK(serve_datagram(second) == "slow");
  if (is_dead) receive(first);
  CHECK(serve_datagram(is_dead ? second : first).empty());
  REQUIRE(is_served(node.connect(SOCK_STREAM, 3)));  // the server has seen that answer by now
  send(client, make_query(2, {"next", kA}));
  CHECK(serve_datagram(is_dead ? second : first) == "next");
  char byte = 0;
  CHECK(::recv((is_dead ? first : second).get(), &byte, 1, MSG_DONTWAIT) < 0);
}

}  // namespace
}  // namespace coxswain::dns
