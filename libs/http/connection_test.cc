// Tests a connection with fake transports that simulate rare states of OpenSSL.
#include "libs/http/connection.h"

#include <netinet/tcp.h>
#include <poll.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/http/test_peer.h"

using namespace coxswain;
using namespace coxswain::http;
using boost::asio::ip::tcp;

namespace {

// A transport that never reads from the socket, and returns the status that the test sets.
struct StuckTransport final : Transport {
  struct State {
    Status status = Status::kWantRead;
    int reads = 0;
  };
  explicit StuckTransport(State& all) : state(all) {}
  Status handshake() override { return Status::kOk; }
  Status read(char*, std::size_t, std::size_t&) override {
    ++state.reads;
    return state.status;
  }
  Status write(std::string_view, std::size_t&) override { return state.status; }
  bool pending() const override { return false; }
  void close_notify() override {}
  PeerIdentity peer() const override { return {}; }
  bool has_answered() const override { return true; }
  std::uint64_t moved_bytes() const override { return 0; }
  State& state;
};

// A transport that delivers one request and accepts all writes.
struct WillingTransport final : Transport {
  explicit WillingTransport(std::string user) : user_name(std::move(user)) {}
  Status handshake() override { return Status::kOk; }
  Status read(char* buffer, std::size_t size, std::size_t& taken) override {
    taken = request.copy(buffer, size);
    request.clear();
    return taken > 0 ? Status::kOk : Status::kWantRead;
  }
  Status write(std::string_view bytes, std::size_t& taken) override {
    taken = bytes.size();
    return Status::kOk;
  }
  bool pending() const override { return false; }
  void close_notify() override {}
  PeerIdentity peer() const override { return {user_name, {}}; }
  bool has_answered() const override { return true; }
  std::uint64_t moved_bytes() const override { return 0; }
  std::string request = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
  const std::string user_name;
};

}  // namespace

TEST_CASE("clients without a certificate get a small kernel send buffer") {
  struct Row {
    const char* user;
    bool tls;
    int unsent_bytes;
  };
  for (const Row& row : {Row{"", true, kStrangersUnsentBytes}, Row{"alice", true, kLeastUnsentBytes},
                         Row{"", false, kLeastUnsentBytes}}) {
    INFO(row.user << " " << row.tls);
    int answers = 0;
    const auto answer = [&](const std::shared_ptr<Exchange>& exchange) {
      exchange->respond({200, {}, {Chunk::literal("hello")}});
      ++answers;
    };
    Shared shared(ServerOptions(), 10, answer, nullptr);
    IoLoop loop(shared);
    tcp::acceptor acceptor(loop.io, tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0));
    const testing::RawPeer peer(acceptor.local_endpoint().port());
    tcp::socket socket = acceptor.accept();
    const int fd = socket.native_handle();
    int limit = kLeastUnsentBytes;  // the server's initial setting
    REQUIRE(setsockopt(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &limit, sizeof(limit)) == 0);
    REQUIRE(peer.send("x"));  // wakes a connection without TLS
    Connection::Client client{shared.places.arrive("127.0.0.1"), "127.0.0.1:1", "127.0.0.1", row.tls};
    const auto connection = std::make_shared<Connection>(
        loop, std::move(socket), std::make_unique<WillingTransport>(row.user), std::move(client));
    connection->start();
    for (int i = 0; i < 60'000 && answers == 0; ++i) loop.io.run_one_for(std::chrono::milliseconds(1));
    loop.io.poll();
    socklen_t size = sizeof(limit);
    REQUIRE(getsockopt(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &limit, &size) == 0);
    CHECK(answers == 1);
    CHECK(limit == row.unsent_bytes);
    connection->close();  // an open connection keeps itself alive
    loop.io.poll();
  }
}

// Linux lets the buffer of a fast client grow to megabytes, unless a program has set its size.
TEST_CASE("unauthenticated clients get a small kernel receive buffer") {
  for (const Rank rank : {Rank::kStranger, Rank::kUser}) {
    int answers = 0;
    const auto answer = [&](const std::shared_ptr<Exchange>& exchange) {
      exchange->respond({200, {}, {Chunk::literal("hello")}});
      ++answers;
    };
    const auto payer_of = [rank](const Request&) { return NamedPayer{"someone", rank}; };
    Shared shared(ServerOptions(), 10, answer, nullptr, payer_of);
    IoLoop loop(shared);
    tcp::acceptor acceptor(loop.io, tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0));
    const testing::RawPeer peer(acceptor.local_endpoint().port());
    tcp::socket socket = acceptor.accept();
    const int fd = socket.native_handle();
    int bytes = 1 << 20;  // simulates a buffer that has grown
    REQUIRE(setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes)) == 0);
    Connection::Client client{shared.places.arrive("127.0.0.1"), "127.0.0.1:1", "127.0.0.1", true};
    const auto connection = std::make_shared<Connection>(
        loop, std::move(socket), std::make_unique<WillingTransport>(""), std::move(client));
    connection->start();
    for (int i = 0; i < 60'000 && answers == 0; ++i) loop.io.run_one_for(std::chrono::milliseconds(1));
    socklen_t size = sizeof(bytes);
    REQUIRE(getsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, &size) == 0);
    CHECK(answers == 1);
    CHECK((bytes <= 128 * 1024) == (rank == Rank::kStranger));
    connection->close();  // an open connection keeps itself alive
    loop.io.poll();
  }
}

TEST_CASE("a socket that is always ready does not keep a thread busy when nothing can be read") {
  for (const auto status : {Transport::Status::kWantRead, Transport::Status::kWantWrite}) {
    INFO(static_cast<int>(status));
    Shared shared(
        ServerOptions(), 10, [](const std::shared_ptr<Exchange>&) {}, nullptr);
    IoLoop loop(shared);
    tcp::acceptor acceptor(loop.io, tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0));
    const testing::RawPeer peer(acceptor.local_endpoint().port());
    tcp::socket socket = acceptor.accept();
    REQUIRE(peer.send("x"));
    pollfd ready{socket.native_handle(), POLLIN, 0};
    REQUIRE(::poll(&ready, 1, 30'000) == 1);

    StuckTransport::State state{status};
    Connection::Client client{shared.places.arrive("127.0.0.1"), "127.0.0.1:1", "127.0.0.1", true};
    const auto connection = std::make_shared<Connection>(
        loop, std::move(socket), std::make_unique<StuckTransport>(state), std::move(client));
    connection->start();
    const auto run = [&] {
      loop.io.restart();
      for (int i = 0; i < 1000; ++i) loop.io.poll_one();
    };
    run();
    CHECK(state.reads < 50);
    CHECK_FALSE(connection->closed());
    // The connection resumes once the transport can make progress.
    state.status = Transport::Status::kEnd;
    connection->check(system_clock().now_ms());
    run();
    CHECK(connection->closed());
  }
}
