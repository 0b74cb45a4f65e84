// Tests that peers which violate the protocol, flood the port or are stuck do not harm a member.
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/store/peer/door.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/state_transfer.h"
#include "libs/store/peer/test_peers.h"
#include "libs/store/peer/tls_transport.h"
#include "libs/store/raft/message_codec.h"

namespace coxswain::store::testing {

namespace {

// A peer that has a valid certificate and violates the protocol.
struct Rogue {
  Rogue(Authority& authority, const PeerAddress& at)
      : tls(load_peer_tls(authority.issue(member_name(2))).value()),
        stream(tls->connect(at.host, at.port, 30'000, 30'000).value()) {}
  void hello(Purpose purpose, MemberId from = 2) {
    REQUIRE(stream->write(frame(encode_hello({purpose, "blue", from, 0, 1, system_clock().unix_ms()}))).ok());
  }
  std::unique_ptr<TlsPeers> tls;
  std::unique_ptr<TlsStream> stream;
};

// Connects without TLS, from a source address that the members do not use.
int connect_plainly(const PeerAddress& at) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
  COX_CHECK(::bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(at.port);
  // This runs in another thread, which must not use Catch's assertions.
  COX_CHECK(::connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  return fd;
}

// Keeps many connections to a member open. They send nothing, or only the start of a TLS handshake.
class Flood {
 public:
  Flood(PeerAddress at, std::string words) : at_(std::move(at)), words_(std::move(words)) {
    thread_ = std::thread([this] { run(); });
  }
  ~Flood() {
    stopping_ = true;
    thread_.join();
  }
  std::atomic<bool> full{false};

 private:
  static constexpr std::size_t kConnections = 200;
  static bool closed(int fd) {
    char byte;
    return ::recv(fd, &byte, 1, MSG_DONTWAIT | MSG_PEEK) == 0 || (errno != EAGAIN && errno != EWOULDBLOCK);
  }
  void run() {
    std::vector<int> held;
    while (!stopping_) {
      std::erase_if(held, [](int fd) { return closed(fd) && ::close(fd) == 0; });
      while (held.size() < kConnections) {
        held.push_back(connect_plainly(at_));
        (void)::send(held.back(), words_.data(), words_.size(), MSG_NOSIGNAL);
      }
      full = true;
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    for (const int fd : held) ::close(fd);
  }

  const PeerAddress at_;
  const std::string words_;
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

}  // namespace

TEST_CASE("a client that violates the protocol is disconnected, and its messages are ignored") {
  Authority authority;
  Peer one(authority, 1);
  const std::string good = frame(raft::encode_message(heartbeat(2, 1)));
  std::string damaged = good;
  damaged.back() = static_cast<char>(damaged.back() ^ 1);
  const std::vector<std::pair<std::string, std::string>> mail = {
      {frame("GET / HTTP/1.1"), "a message of version 71"},
      {frame(""), "an empty message"},
      {damaged, "a frame was damaged"},
      {std::string("\xff\xff\xff\xff____", 8), "a frame of 4294967295 bytes"},
      {frame(raft::encode_message(heartbeat(3, 1))), "names a sender or receiver"},
      {frame(raft::encode_message(heartbeat(2, 3))), "names a sender or receiver"},
      {frame(raft::encode_message(state_message(2, 1))), "a snapshot came over the connection"},
  };
  for (const auto& [bytes, words] : mail) {
    CAPTURE(words);
    Rogue rogue(authority, one.address());
    rogue.hello(Purpose::kMail);
    REQUIRE(rogue.stream->write(bytes).ok());
    const bool refused = eventually([&] { return one.refused(words); });
    INFO(one.all_refusals());
    REQUIRE(refused);
  }
  const std::string state = frame(raft::encode_message(state_message(2, 1)));
  for (const auto& [bytes, words] : {std::pair<std::string, std::string>{good, "is not a snapshot"},
                                     {state + frame(std::string(1, '\0')), "has no number"},
                                     {state + frame("xx"), "has no number"},
                                     {state + frame("\x07") + frame("xx"), "rows of a state"}}) {
    CAPTURE(words);
    Rogue rogue(authority, one.address());
    rogue.hello(Purpose::kState);
    REQUIRE(rogue.stream->write(bytes).ok());
    const bool refused = eventually([&] { return one.refused(words); });
    INFO(one.all_refusals());
    REQUIRE(refused);
  }
  {
    Rogue newer(authority, one.address());
    const int ours = this_release().peer_version;
    REQUIRE(newer.stream->write(frame("COXPEER" + std::string(1, static_cast<char>(ours + 1)))).ok());
    // The answer names this member's version, with which a real caller would reconnect.
    const std::string answer = read_frame(*newer.stream, 30'000).value();
    CHECK(version_of_answer(answer) == this_release().peer_version);
    CHECK(decode_welcome(answer).error().message.find("it speaks version " + std::to_string(ours + 1) +
                                                      ", this member speaks version " +
                                                      std::to_string(ours)) == 0);
  }
  CHECK(one.mails() == 0);
  CHECK(one.states.empty());
}

TEST_CASE("strangers that fill the peer port do not keep a member out") {
  Authority authority;
  Peer one(authority, 1, [](PeerOptions& options) { options.io_timeout_ms = 60'000; });
  const std::string words = GENERATE(std::string(), std::string("\x16\x03\x01\x02\x00\x01", 6));
  CAPTURE(words.size());
  Flood flood(one.address(), words);
  REQUIRE(eventually([&] { return flood.full.load(); }));
  Peer two(authority, 2);
  two.transport->set_peers({{1, one.address()}});
  const auto began = std::chrono::steady_clock::now();
  REQUIRE(eventually([&] {
    two.transport->send(heartbeat(2, 1));
    return one.mails() > 0;
  }));
  // The member connected without waiting for the unauthenticated clients to time out.
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(40));
}

TEST_CASE("a stranger has one share of the peer port for all addresses of its IPv6 network") {
  const auto door = Door::open("127.0.0.1", 0, {}).value();
  const auto come_from = [&](const std::string& network) {
    for (int i = 1; i <= 40; ++i) {
      const int fd = ::dup(STDERR_FILENO);
      REQUIRE(fd >= 0);
      door->arrive(fd, network + std::to_string(i));
    }
    return door->silent();
  };
  const std::size_t share = Door::Limits{}.silent_of_address;
  CHECK(come_from("2001:db8::") == share);
  CHECK(come_from("2001:db8:0:1::") == 2 * share);
  CHECK(come_from("10.0.0.") == Door::Limits{}.silent);  // each IPv4 address counts as a separate client
}

TEST_CASE("a client can send only small frames before its hello") {
  Authority authority;
  Peer one(authority, 1);
  const std::unique_ptr<TlsPeers> tls =
      load_peer_tls(authority.issue("system:node:a", {"system:nodes"})).value();
  const auto stream = tls->connect("127.0.0.1", one.address().port, 30'000, 30'000).value();
  const std::string head("\x00\x00\x10\x01\0\0\0\0", 8);  // the header of a frame of 4097 bytes
  REQUIRE(stream->write(head).ok());
  CHECK(eventually([&] { return one.refused("a frame of 4097 bytes, where 4096 are allowed"); }));
}

TEST_CASE("peers that are stuck delay no other peer, and a stop waits for none of them") {
  Authority authority;
  auto one = std::make_unique<Peer>(authority, 1, [](PeerOptions& options) { options.io_timeout_ms = 1000; });
  Peer three(authority, 3);
  // Member 2 accepts connections and never sends anything.
  const int silent = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(::bind(silent, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  REQUIRE(::listen(silent, 4) == 0);
  socklen_t size = sizeof address;
  ::getsockname(silent, reinterpret_cast<sockaddr*>(&address), &size);
  one->transport->set_peers({{2, {"127.0.0.1", ntohs(address.sin_port)}}, {3, three.address()}});
  for (std::uint64_t i = 0; i < 100; ++i) {
    one->transport->send(heartbeat(1, 2, i));
    one->transport->send(heartbeat(1, 3, i));
  }
  REQUIRE(eventually([&] { return three.mails() == 100; }));
  REQUIRE(eventually([&] { return one->unreached > 0; }));  // the connection attempt has timed out
  // Other clients connect and stay silent, before or after they have authenticated.
  Rogue mute(authority, one->address());
  const int plain = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  address.sin_port = htons(one->address().port);
  REQUIRE(::connect(plain, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  REQUIRE(eventually([&] { return one->refused("does not answer"); }));
  one.reset();
  ::close(plain);
  ::close(silent);
}

}  // namespace coxswain::store::testing
