// Tests protocol upgrades from the client's side and from the server's side.
#include "libs/http/upgrade.h"

#include <poll.h>

#include <atomic>
#include <chrono>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/http/tunnel.h"

using namespace coxswain;
using namespace coxswain::http;

namespace {

// An echo server. It pauses reading for 50 ms after the first bytes.
struct Echo {
  std::atomic<int> pieces = 0;

  void handle(const std::shared_ptr<Exchange>& exchange) {
    if (exchange->request().path == "/refused") return exchange->respond({403, {}, {Chunk::of("not you")}});
    const bool upgraded = upgrade(*exchange, {{"Upgrade", "echo"}}, [this, exchange](std::string_view bytes) {
      exchange->write({Chunk::of(std::string(bytes))});
      if (bytes.ends_with("end\n")) exchange->end();
      if (pieces++ > 0) return true;
      exchange->post(50, [exchange] { read_on(*exchange); });
      return false;
    });
    CHECK(upgraded);
  }
};

Result<TunnelAnswer> open_echo(const Server& server) {
  ClientOptions client;
  client.base_url = "http://127.0.0.1:" + std::to_string(server.port());
  ClientRequest request;
  request.target = "/";
  request.headers = {{"Connection", "Upgrade"}, {"Upgrade", "echo"}};
  return open_tunnel(client, request);
}

std::string read_all(Tunnel& tunnel) {
  std::string all;
  while (true) {
    const Tunnel::Outcome outcome = tunnel.read(all);
    if (outcome == Tunnel::Outcome::kEnd) return all;
    pollfd wait{tunnel.fd(), POLLIN, 0};
    if (outcome == Tunnel::Outcome::kNothingYet && ::poll(&wait, 1, 30'000) != 1) return all + " (no end)";
  }
}

}  // namespace

TEST_CASE("an upgraded connection carries bytes in both directions") {
  Echo echo;
  ServerOptions options;
  options.tls_enabled = false;
  const auto server = serve(options, [&](auto exchange) { echo.handle(exchange); }).value();
  ClientOptions client;
  client.base_url = "http://127.0.0.1:" + std::to_string(server->port());
  ClientRequest request;
  request.method = "POST";
  request.target = "/";
  request.headers = {{"Connection", "Upgrade"}, {"Upgrade", "echo"}};

  const auto opened = open_tunnel(client, request);
  REQUIRE(opened.ok());
  REQUIRE(opened->tunnel != nullptr);
  CHECK(find_header(opened->response.headers, "upgrade") == "echo");
  const std::string large(3'000'000, 'x');
  std::string unsent = "hello\n" + large + "end\n", answer;
  while (!unsent.empty()) {
    unsent.erase(0, opened->tunnel->write(unsent).value());
    if (unsent.empty()) break;
    if (opened->tunnel->read(answer) == Tunnel::Outcome::kSome) continue;
    pollfd wait{opened->tunnel->fd(), POLLIN | POLLOUT, 0};
    REQUIRE(::poll(&wait, 1, 30'000) == 1);
  }
  answer += read_all(*opened->tunnel);
  CHECK(answer.size() == large.size() + 10);
  CHECK(answer == "hello\n" + large + "end\n");

  request.target = "/refused";
  const auto refused = open_tunnel(client, request);
  REQUIRE(refused.ok());
  CHECK(refused->tunnel == nullptr);
  CHECK(refused->response.status == 403);
  CHECK(refused->response.body == "not you");
}

TEST_CASE("an answer with a hostile header opens no tunnel") {
  const std::string value = GENERATE(std::string("echo\rSet-Cookie: a=b"), std::string(20'000, 'x'));
  ServerOptions options;
  options.tls_enabled = false;
  const auto handle = [&](const std::shared_ptr<Exchange>& exchange) {
    upgrade(*exchange, {{"Upgrade", value}}, [exchange](std::string_view) { return true; });
  };
  const auto server = serve(options, handle).value();
  const auto opened = open_echo(*server);
  REQUIRE_FALSE(opened.ok());
  CHECK_THAT(opened.error().message, Catch::Contains("a header of the answer"));
}

// Otherwise a program that does not read its input would keep the connection open forever.
TEST_CASE("a client's disconnect is noticed while reading is paused") {
  std::atomic<bool> closed = false;
  ServerOptions options;
  options.tls_enabled = false;
  const auto handle = [&](const std::shared_ptr<Exchange>& exchange) {
    exchange->on_closed([&closed] { closed = true; });
    upgrade(*exchange, {{"Upgrade", "echo"}}, [exchange](std::string_view) { return false; });
  };
  const auto server = serve(options, handle).value();
  {
    const auto opened = open_echo(*server);
    REQUIRE(opened.ok());
    REQUIRE(opened->tunnel != nullptr);
    REQUIRE(opened->tunnel->write("hello").value() == 5);
  }
  for (int i = 0; i < 3'000 && !closed; ++i) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  CHECK(closed);
}
