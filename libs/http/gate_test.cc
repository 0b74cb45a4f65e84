// Tests the gate, which accepts or refuses a request once its headers have arrived, and the limits on the
// memory of clients.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <optional>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/http/server.h"
#include "libs/http/test_peer.h"

using namespace coxswain;
using namespace coxswain::http;
using coxswain::http::testing::RawPeer;

namespace {

template <typename Condition>
bool eventually(Condition condition) {
  for (int waited = 0; waited < 30'000; waited += 5) {
    if (condition()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return false;
}

std::string post(const std::string& path, std::size_t length, const std::string& body,
                 const char* more = "") {
  return "POST " + path + " HTTP/1.1\r\nHost: h\r\n" + more + "Content-Length: " + std::to_string(length) +
         "\r\n\r\n" + body;
}

// /no is refused at the gate, /small may have 10 bytes, /throw throws there. All others are answered with the
// size of their body, and /hold when release() is called.
struct Fixture {
  explicit Fixture(ServerOptions options = {}) {
    options.tls_enabled = false;
    auto started = serve(
        options, [this](std::shared_ptr<Exchange> exchange) { handle(std::move(exchange)); },
        [](Request& head) { return judge(head); });
    REQUIRE(started.ok());
    server = std::move(*started);
  }
  ~Fixture() {
    server->shutdown(0);
    held.clear();
  }
  static GateDecision judge(Request& head) {
    if (head.path == "/no") return {Response{401, {{"X-Why", "gate"}}, {Chunk::literal("who are you?")}}};
    if (head.path == "/throw") throw std::length_error("gate");
    head.decided = std::make_shared<std::string>("seen");
    return {std::nullopt, head.path == "/small" ? 10 : static_cast<std::size_t>(-1)};
  }
  void handle(std::shared_ptr<Exchange> exchange) {
    ++handled;
    if (*std::static_pointer_cast<std::string>(exchange->request().decided) != "seen") return;
    if (exchange->request().path == "/hold") {
      const std::lock_guard lock(mutex);
      held.push_back(std::move(exchange));
      return;
    }
    if (exchange->request().path == "/stored") return exchange->respond({200, {}, {Chunk{stored, *stored}}});
    std::string text = exchange->request().path == "/big" ? std::string(8 * 1024 * 1024, 'b')
                                                          : std::to_string(exchange->request().body.size());
    Response response;
    response.body.push_back(Chunk::of(text + " done"));
    exchange->respond(std::move(response));
  }
  std::size_t held_count() {
    const std::lock_guard lock(mutex);
    return held.size();
  }
  std::uint16_t port() const { return server->port(); }

  // Simulates an old version of a stored object, which each unread answer keeps in memory.
  const std::shared_ptr<const std::string> stored = std::make_shared<std::string>(8 * 1024 * 1024, 's');
  std::atomic<int> handled{0};
  std::mutex mutex;
  std::vector<std::shared_ptr<Exchange>> held;
  std::unique_ptr<Server> server;
};

}  // namespace

TEST_CASE("a request that the gate refuses is answered before its body is sent") {
  Fixture f;
  RawPeer peer(f.port());
  REQUIRE(peer.send(post("/no", 3'000'000, "", "Expect: 100-continue\r\n")));
  const std::string answer = peer.receive_all();
  CHECK(answer.starts_with("HTTP/1.1 401"));
  CHECK(answer.contains("X-Why: gate"));
  CHECK(answer.contains("Connection: close"));
  CHECK(answer.ends_with("who are you?"));
  CHECK(f.handled == 0);
}

TEST_CASE("a refused request that has arrived completely does not close its connection") {
  Fixture f;
  RawPeer peer(f.port());
  REQUIRE(peer.send(post("/no", 3, "abc") + post("/yes", 2, "ab")));
  const std::string answers = peer.receive_until("2 done");
  CHECK(answers.starts_with("HTTP/1.1 401"));
  CHECK(answers.contains("2 done"));
  CHECK(f.handled == 1);
}

TEST_CASE("bytes after a refused header are never parsed as a request") {
  Fixture f;
  RawPeer peer(f.port());
  REQUIRE(peer.send(post("/no", 1000, "")));
  peer.send(post("/smuggled", 0, ""));
  CHECK(!peer.receive_all().contains("done"));
  CHECK(f.handled == 0);
}

TEST_CASE("the gate lowers the limit of one request, and may throw") {
  Fixture f;
  RawPeer small(f.port()), large(f.port()), throws(f.port());
  REQUIRE(small.send(post("/small", 10, "0123456789")));
  CHECK(small.receive_until("done").contains("10 done"));
  REQUIRE(large.send(post("/small", 11, "")));
  CHECK(large.receive_until("\r\n\r\n").starts_with("HTTP/1.1 413"));
  REQUIRE(throws.send(post("/throw", 0, "")));
  CHECK(throws.receive_until("\r\n\r\n").starts_with("HTTP/1.1 500"));
}

TEST_CASE("bodies in transit have a memory limit, and finished bodies free their share") {
  ServerOptions options;
  options.max_request_bytes_held = 32 * 1024 * 1024;  // an unauthenticated address gets 1/32: 1 MiB
  Fixture f(options);
  constexpr std::size_t kBody = 600'000;
  const std::string body(kBody - 1, 'x');
  const auto is_refused = [](const std::string& answer) { return answer.starts_with("HTTP/1.1 429"); };
  const auto refused = [&] {
    RawPeer peer(f.port());
    peer.send(post("/b", kBody, body + "x"));
    return is_refused(peer.receive_until("\r\n\r\n"));
  };
  // Two incomplete bodies together exceed the limit, so the server refuses the body that it reads last.
  const auto one_of_two_refused = [&] {
    RawPeer peers[] = {RawPeer(f.port()), RawPeer(f.port())};
    for (const RawPeer& peer : peers) peer.send(post("/a", kBody, body));
    for (RawPeer& peer : peers) peer.set_timeout_ms(100);
    for (int i = 0; i < 200; ++i) {  // polls until either peer has an answer
      const std::string answer = peers[i % 2].receive();
      if (answer.empty()) continue;
      const RawPeer& other = peers[(i + 1) % 2];
      peers[(i + 1) % 2].set_timeout_ms(30'000);
      other.send("x");
      return is_refused(answer) && !is_refused(other.receive_until("\r\n\r\n"));
    }
    return false;
  };
  CHECK(eventually(one_of_two_refused));
  CHECK(eventually([&] { return !refused(); }));
  // The body of a request that is still being handled counts, too.
  std::optional<RawPeer> holding;
  const auto is_held = [&] {
    // Each attempt reconnects. The previous attempt may have been refused, because memory is released with a
    // delay.
    holding.emplace(f.port());
    holding->send(post("/hold", kBody, body + "x"));
    for (int i = 0; i < 100 && f.held_count() == 0; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return f.held_count() >= 1;
  };
  REQUIRE(eventually(is_held));
  CHECK(refused());
}

TEST_CASE("the memory of unread answers is limited") {
  ServerOptions options;
  options.max_answer_bytes_held = 128 * 1024 * 1024;  // an address's budget fits one big answer
  Fixture f(options);
  const std::string get = "GET /big HTTP/1.1\r\nHost: h\r\n\r\n";
  std::vector<std::unique_ptr<RawPeer>> peers;
  for (int i = 0; i < 8; ++i) {
    peers.push_back(std::make_unique<RawPeer>(f.port(), 4096));
    REQUIRE(peers.back()->send(get));
  }
  REQUIRE(eventually([&] { return f.handled == 8; }));
  RawPeer late(f.port(), 4096);
  REQUIRE(late.send(get));
  CHECK(late.receive_until("\r\n\r\n").starts_with("HTTP/1.1 429"));
  RawPeer writer(f.port(), 4096);  // the DELETE is executed, so a 429 would be misleading
  REQUIRE(writer.send("DELETE /big HTTP/1.1\r\nHost: h\r\n\r\n"));
  CHECK(writer.receive_all().empty());
  for (auto& peer : peers) peer->reset();
  CHECK(eventually([&] {
    RawPeer again(f.port());
    return again.send(get) && again.receive_until("\r\n\r\n").starts_with("HTTP/1.1 200");
  }));
}

TEST_CASE("unread answers are limited even if their bytes belong to the store") {
  ServerOptions options;
  options.max_answer_bytes_held = 24 * 1024 * 1024;  // unauthenticated clients may pin 12 MiB
  Fixture f(options);
  const std::string get = "GET /stored HTTP/1.1\r\nHost: h\r\n\r\n";
  std::vector<std::unique_ptr<RawPeer>> peers;
  for (int i = 0; i < 4; ++i) {
    peers.push_back(std::make_unique<RawPeer>(f.port(), 4096));
    REQUIRE(peers.back()->send(get));
  }
  REQUIRE(eventually([&] { return f.handled == 4; }));
  CHECK(eventually([&] { return f.stored.use_count() == 2; }));  // held by the fixture and by one answer
  // Neither a reading client nor the client whose answer fit the budget is disconnected.
  RawPeer reader(f.port());
  REQUIRE(reader.send(get));
  CHECK(reader.receive_until("\r\n\r\n").starts_with("HTTP/1.1 200"));
  CHECK(std::count_if(peers.begin(), peers.end(), [&](const std::unique_ptr<RawPeer>& peer) {
          peer->set_timeout_ms(2000);
          return peer->receive_all().size() > f.stored->size();
        }) == 1);
}

TEST_CASE("an answer is charged while it is being built, until its request ends") {
  ServerOptions options;
  options.max_answer_bytes_held = 4 * 1024 * 1024;  // unauthenticated clients share 1 MiB
  Fixture f(options);
  const std::string get = "GET /hold HTTP/1.1\r\nHost: h\r\n\r\n";
  RawPeer one(f.port()), other(f.port());
  REQUIRE(one.send(get));
  REQUIRE(eventually([&] { return f.held_count() == 1; }));
  REQUIRE(other.send(get));
  REQUIRE(eventually([&] { return f.held_count() == 2; }));
  CHECK(f.held[0]->hold_answer(900'000));
  CHECK_FALSE(f.held[1]->hold_answer(900'000));
  f.held[0]->respond({200, {}, {Chunk::literal("small")}});
  one.receive_until("small");
  CHECK(eventually([&] { return f.held[1]->hold_answer(900'000); }));
}

TEST_CASE("a client that sends a lot of data after a stream request is disconnected") {
  // Otherwise the server would stop reading from the client, and not notice a disconnect.
  std::atomic<bool> closed{false};
  ServerOptions options;
  options.tls_enabled = false;
  auto server = serve(options, [&](std::shared_ptr<Exchange> exchange) {
    exchange->begin(200, {});
    exchange->on_closed([exchange, &closed] { closed = true; });
  });
  REQUIRE(server.ok());
  RawPeer peer((*server)->port());
  const std::string request = "GET /watch HTTP/1.1\r\nHost: h\r\n\r\n";
  const bool at_once = GENERATE(true, false);
  if (at_once) {
    peer.send(request + std::string(40'000, 'x'));
  } else {
    REQUIRE(peer.send(request));
    peer.receive_until("\r\n\r\n");
    peer.send(std::string(40'000, 'x'));
  }
  CHECK(eventually([&] { return closed.load(); }));
}

TEST_CASE("a request is freed when its answer ends or its client disconnects") {
  enum class End { kAnswer, kServerEndsStream, kClientGoes };
  const End end = GENERATE(End::kAnswer, End::kServerEndsStream, End::kClientGoes);
  std::weak_ptr<int> kept;
  std::atomic<bool> served{false};
  ServerOptions options;
  options.tls_enabled = false;
  auto server = serve(options, [&](std::shared_ptr<Exchange> exchange) {
    const auto token = std::make_shared<int>(1);
    kept = token;
    exchange->post(24 * 3600 * 1000, [token] {});
    exchange->on_closed([exchange, token] {});  // holds the exchange, as a watch does
    if (end == End::kAnswer) {
      exchange->respond({200, {}, {Chunk::literal("hello")}});
    } else {
      exchange->begin(200, {});
      exchange->write({Chunk::literal("hello")});
      if (end == End::kServerEndsStream) exchange->post(10, [exchange] { exchange->end(); });
    }
    served = true;
  });
  REQUIRE(server.ok());
  RawPeer peer((*server)->port());
  REQUIRE(peer.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n"));
  peer.receive_until("hello");
  REQUIRE(eventually([&] { return served.load(); }));
  if (end == End::kClientGoes) {
    CHECK_FALSE(kept.expired());
    peer.close();
  }
  CHECK(eventually([&] { return kept.expired(); }));
}
