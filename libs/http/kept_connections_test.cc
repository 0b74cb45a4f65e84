// Tests the calls against a server whose bytes the test writes. test_webhooks.py covers TLS.
#include "libs/http/kept_connections.h"

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>
#include <catch2/catch.hpp>

#include "libs/http/test_peer.h"

using namespace coxswain;
using namespace coxswain::http;
using coxswain::http::testing::RawPeer;

namespace {

const std::string kAnswer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}";

struct Fixture {
  explicit Fixture(KeptConnections::Limits limits = {})
      : connections(std::make_unique<KeptConnections>(*loop, limits)) {
    sockaddr_in address{
        .sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
    socklen_t size = sizeof address;
    REQUIRE(bind(listener, reinterpret_cast<sockaddr*>(&address), size) == 0);
    REQUIRE(listen(listener, 16) == 0);
    getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
    server.base_url = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  }
  ~Fixture() {
    close_all();
    loop.reset();
    close(listener);
  }

  void close_all() {
    std::promise<void> closed;
    loop->post([&] {
      connections->close();
      closed.set_value();
    });
    closed.get_future().wait();
  }

  // The result is the status and the body, or the error.
  std::future<std::string> call(
      std::string body = "end", std::int64_t timeout_ms = 30'000, CallLoop::Task just_before = [] {}) {
    const auto outcome = std::make_shared<std::promise<std::string>>();
    const ClientRequest request{.method = "POST",
                                .target = target,
                                .body = std::move(body),
                                .timeout_ms = timeout_ms,
                                .max_body_bytes = 10};
    loop->post([this, to = server, request, outcome, just_before] {
      just_before();
      const auto data = std::make_shared<std::string>();
      connections->begin(
          to, Protocols::kHttp1, request,
          [data](std::string_view bytes) { return data->append(bytes).size() < 10; },
          [data, outcome](const Result<ClientResponse>& answer) {
            outcome->set_value(answer.ok() ? std::to_string(answer->status) + " " + *data + answer->body
                                           : answer.error().message);
          });
    });
    return outcome->get_future();
  }

  RawPeer accept_peer() const {
    pollfd wait{listener, POLLIN, 0};
    REQUIRE(poll(&wait, 1, 30'000) == 1);
    return RawPeer(RawPeer::Accepted{accept4(listener, nullptr, nullptr, SOCK_CLOEXEC)});
  }

  std::unique_ptr<CallLoop> loop = std::make_unique<CallLoop>();
  const std::unique_ptr<KeptConnections> connections;
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  ClientOptions server;
  std::string target = "/";
};

void answer(const RawPeer& peer, const std::string& text = kAnswer) {
  REQUIRE(peer.receive_until("end").ends_with("end"));
  peer.send(text);
}

bool is_closed(const RawPeer& peer) {
  char byte = 0;
  return recv(peer.fd(), &byte, 1, 0) == 0 || errno == ECONNRESET;
}

}  // namespace

TEST_CASE("kept connections: calls share a connection only if they trust the same servers") {
  Fixture f;
  f.target = "/\xc3\xa4";
  auto first = f.call();
  const RawPeer peer = f.accept_peer();
  CHECK(peer.receive_until("end") == "POST /%C3%A4 HTTP/1.1\r\nHost: " + f.server.base_url.substr(7) +
                                         "\r\nUser-Agent: coxswain\r\nContent-Length: 3\r\n\r\nend");
  peer.send(kAnswer);
  CHECK(first.get() == "200 {}");

  f.server.connect_timeout_ms = 7'000;
  auto second = f.call();
  answer(peer, "HTTP/1.1 500 Oops\r\nContent-Length: 2\r\n\r\nno");
  CHECK(second.get() == "500 no");

  f.server.ca_pem = "another CA";
  auto third = f.call();
  answer(f.accept_peer());
  CHECK(third.get() == "200 {}");
}

TEST_CASE("kept connections: a request is repeated once, and only if its kept connection gave no byte") {
  Fixture f;
  auto first = f.call();
  RawPeer kept = f.accept_peer();
  answer(kept);
  first.get();
  const auto [before_close, on_new_connection, expected] =
      GENERATE(table<std::string, std::string, std::string>(
          {{"", kAnswer, "200 {}"}, {"", "", "lost the connection"}, {"HTTP", "", "lost the connection"}}));
  auto second = f.call();
  answer(kept, before_close);
  kept.close();
  if (before_close.empty()) answer(f.accept_peer(), on_new_connection);
  CHECK_THAT(second.get(), Catch::StartsWith(expected));
}

TEST_CASE("kept connections: a connection is closed unless its answer was read exactly") {
  Fixture f;
  const auto [text, expected] = GENERATE(table<std::string, std::string>(
      {{kAnswer + "HTTP/1.1 200 OK", "200 {}"},
       {"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n0123456789", "200 0123456789"},
       {"HTTP/1.1 500 Oops\r\nContent-Length: 11\r\n\r\n0123456789a", "is too large"},
       {"hello\r\n", "is not HTTP/1.1"}}));
  auto outcome = f.call();
  const RawPeer peer = f.accept_peer();
  answer(peer, text);
  CHECK_THAT(outcome.get(), Catch::EndsWith(expected));
  CHECK(is_closed(peer));
}

TEST_CASE("kept connections: a second answer that has arrived does not become that of the next call") {
  Fixture f;
  auto first = f.call();
  const RawPeer peer = f.accept_peer();
  answer(peer);
  first.get();
  // The next call begins before the loop looks at its sockets again.
  auto second =
      f.call("end", 30'000, [&] { peer.send("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nstale"); });
  CHECK(is_closed(peer));
  answer(f.accept_peer());
  CHECK(second.get() == "200 {}");
}

TEST_CASE("kept connections: an answer may end with its connection") {
  Fixture f;
  auto outcome = f.call();
  answer(f.accept_peer(), "HTTP/1.0 200 OK\r\n\r\n{}");
  CHECK(outcome.get() == "200 {}");
}

TEST_CASE("kept connections: an idle connection is closed if it is old, surplus, or sends bytes") {
  const std::string reason = GENERATE("old", "surplus", "sends");
  Fixture f({.idle_connections = reason == "surplus" ? 0U : 1U, .idle_ms = reason == "old" ? 20 : 90'000});
  auto outcome = f.call("end", 90'000);
  const RawPeer peer = f.accept_peer();
  answer(peer);
  CHECK(outcome.get() == "200 {}");
  if (reason == "sends") peer.send(kAnswer);
  CHECK(is_closed(peer));
}

TEST_CASE("kept connections: a server that reads slowly gets a large request, and delays no other call") {
  Fixture f;
  constexpr std::size_t kBytes = 16 << 20;
  auto large = f.call(std::string(kBytes, 'x'));
  const RawPeer slow = f.accept_peer();
  auto small = f.call();
  answer(f.accept_peer());
  CHECK(small.get() == "200 {}");
  const bool reads_all = GENERATE(true, false);
  if (reads_all) {
    const std::string start = slow.receive_until("\r\n\r\n");
    for (std::size_t got = start.size() - start.find("\r\n\r\n") - 4; got < kBytes;) {
      const std::string part = slow.receive();
      REQUIRE(!part.empty());
      got += part.size();
    }
  }
  slow.send(kAnswer);
  CHECK(large.get() == "200 {}");
  if (!reads_all) CHECK(slow.receive_all().size() < kBytes);  // the rest must not become the next request
}

TEST_CASE("kept connections: each call has its own time-out, also during the handshake") {
  Fixture f;
  if (GENERATE(false, true)) f.server.base_url.insert(4, "s");
  f.server.connect_timeout_ms = 1;  // has no effect
  auto patient = f.call("end", 60'000), late = f.call("end", 100), early = f.call("end", 20);
  CHECK_THAT(early.get(), Catch::StartsWith("no answer from"));
  CHECK_THAT(late.get(), Catch::StartsWith("no answer from"));
  f.close_all();
  CHECK(patient.get() == "cancelled");
}

TEST_CASE("kept connections: a request that cannot be sent says why") {
  Fixture f;
  f.target = "/a\r\nb";
  CHECK_THAT(f.call().get(), Catch::Contains("the request was not sent"));
  f.target = "/";
  shutdown(f.listener, SHUT_RDWR);
  CHECK_THAT(f.call().get(), Catch::StartsWith("cannot reach"));
}
