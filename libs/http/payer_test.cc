// A server whose clients all come from one address, and say in a header who they are.
#include "libs/http/payer.h"

#include <future>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/http/test_peer.h"

using namespace coxswain;
using namespace coxswain::http;
using coxswain::http::testing::RawPeer;

namespace {

constexpr std::size_t kMiB = 1024 * 1024;

// A request for /hold gets the beginning of a stream, and stays open. All others get an empty answer.
struct Fixture {
  explicit Fixture(ServerOptions options = {}) {
    options.tls_enabled = false;
    options.io_threads = 1;
    const auto handle = [this](const std::shared_ptr<Exchange>& exchange) {
      if (exchange->request().path != "/hold") return exchange->respond({});
      const std::lock_guard lock(mutex);
      held.push_back(exchange);
      exchange->begin(200, {});
    };
    const auto payer_of = [](const Request& head) {
      const std::string_view user = find_header(head.headers, "User");
      return NamedPayer{user, user == "admin" ? Rank::kControlPlane : Rank::kUser};
    };
    server = serve(options, handle, nullptr, payer_of).value();
  }
  ~Fixture() {
    server->shutdown(0);
    held.clear();
  }
  RawPeer& connect() { return peers.emplace_back(server->port()); }
  // Returns the status of the answer, or 0 if the connection has ended.
  static int ask(const RawPeer& peer, const std::string& user, const std::string& path,
                 std::size_t body = 0) {
    peer.send("POST " + path + " HTTP/1.1\r\nHost: h\r\nUser: " + user +
              "\r\nContent-Length: " + std::to_string(body) + "\r\n\r\n" + std::string(body, 'x'));
    const std::string answer = peer.receive_until("\r\n\r\n");
    return answer.empty() ? 0 : std::stoi(answer.substr(9, 3));
  }
  Exchange& open(const std::string& user) {
    REQUIRE(ask(connect(), user, "/hold") == 200);
    const std::lock_guard lock(mutex);
    return *held.back();
  }

  std::mutex mutex;
  std::vector<std::shared_ptr<Exchange>> held;
  std::list<RawPeer> peers;
  std::unique_ptr<Server> server;
};

}  // namespace

TEST_CASE("payers: strangers that have used up their memory for requests do not stop users") {
  ServerOptions options;
  options.max_request_bytes_held = 2 * kMiB;  // an address has 64 KiB, and a user 512 KiB
  Fixture f(options);
  REQUIRE(f.ask(f.connect(), "", "/hold", 20'000) == 200);
  CHECK(f.ask(f.connect(), "", "/", 20'000) == 429);
  CHECK(f.ask(f.connect(), "jane", "/", 200'000) == 200);
}

TEST_CASE("payers: each request on a connection counts for its own payer") {
  ServerOptions options;
  options.max_request_bytes_held = 2 * kMiB;
  Fixture f(options);
  REQUIRE(f.ask(f.connect(), "", "/hold", 20'000) == 200);
  REQUIRE(f.ask(f.connect(), "greedy", "/hold", 500'000) == 200);
  for (const char* without_room : {"greedy", ""}) {
    INFO(without_room);
    const RawPeer& peer = f.connect();
    CHECK(f.ask(peer, without_room, "/") == 200);
    CHECK(f.ask(peer, "jane", "/", 20'000) == 200);
    CHECK(f.ask(peer, without_room, "/", 20'000) == 429);
  }
}

TEST_CASE("payers: answers count for their payer, and users leave room for administrators") {
  ServerOptions options;
  options.max_answer_bytes_held = 4 * kMiB;
  Fixture f(options);
  CHECK(f.open("a").hold_answer(kMiB));
  CHECK_FALSE(f.open("a").hold_answer(kMiB));
  CHECK(f.open("b").hold_answer(kMiB));
  CHECK(f.open("c").hold_answer(kMiB));
  CHECK_FALSE(f.open("d").hold_answer(kMiB));
  CHECK(f.open("admin").hold_answer(kMiB));
}

TEST_CASE("payers: strangers push out a connection only if its last request had no credentials") {
  ServerOptions options;
  options.max_connections = 4;
  Fixture f(options);
  const RawPeer &user = f.connect(), &former_user = f.connect();
  REQUIRE(f.ask(user, "jane", "/") == 200);
  REQUIRE(f.ask(former_user, "jane", "/") == 200);
  REQUIRE(f.ask(former_user, "", "/") == 200);
  for (int i = 0; i < 8; ++i) REQUIRE(f.ask(f.connect(), "", "/") == 200);
  CHECK(f.ask(user, "jane", "/") == 200);
  CHECK(f.ask(former_user, "jane", "/") == 0);
}

TEST_CASE("payers: the streams of different payers take turns") {
  std::string order;
  std::promise<void> done;
  Fixture f;
  Exchange &many = f.open("a"), &one = f.open("b");
  many.post(0, [&] {  // runs on the I/O thread, so all tasks are queued before any begins
    for (int i = 0; i < 4; ++i) many.take_turn(0, [&] { order += 'a'; });
    one.take_turn(0, [&] { order += 'b'; });
    many.take_turn(0, [&] { done.set_value(); });
  });
  done.get_future().wait();
  CHECK(order == "abaaa");
}
