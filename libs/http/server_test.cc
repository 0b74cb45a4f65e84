// Real sockets on loopback: the server and the client against each other, and against misbehaving peers.
#include "libs/http/server.h"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <optional>
#include <string_view>
#include <thread>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/base/test_reserved_port.h"
#include "libs/http/client.h"
#include "libs/http/places.h"
#include "libs/http/test_peer.h"

using namespace coxswain;
using namespace coxswain::http;

namespace {

// Pieces of many sizes: the server joins the small ones, and sends the large ones as they are.
std::vector<Chunk> pieces() {
  std::vector<Chunk> chunks;
  for (std::size_t i = 0; i < 200; ++i) {
    std::string piece;
    while (piece.size() < i * 997 % 17'000) piece += std::to_string(i + piece.size());
    chunks.push_back(Chunk::of(std::move(piece)));
  }
  return chunks;
}

void handle(std::shared_ptr<Exchange> exchange) {
  const Request& request = exchange->request();
  if (request.path == "/drop") return;
  if (request.path == "/pieces") return exchange->respond({200, {}, pieces()});
  if (request.path == "/stream") {
    exchange->begin(200, {{"Content-Type", "text/plain"}});
    std::thread([exchange] {
      for (int i = 0; i < 5; ++i) exchange->write({Chunk::of("line " + std::to_string(i) + "\n")});
      exchange->end();
    }).join();
    return;
  }
  if (request.path == "/endless") {
    exchange->begin(200, {});
    exchange->write({Chunk::literal("first\n")});
    auto keep = std::make_shared<std::shared_ptr<Exchange>>(exchange);
    exchange->on_closed([keep] { keep->reset(); });
    return;
  }
  Response response;
  response.headers.emplace_back("Content-Type", "text/plain");
  response.body.push_back(Chunk::of(request.method + " " + request.path + " " +
                                    std::string(request.query_value("q")) + " " + request.body));
  exchange->respond(std::move(response));
}

struct Fixture {
  explicit Fixture(ServerOptions options = {}) {
    options.tls_enabled = false;
    auto started = serve(options, handle);
    REQUIRE(started.ok());
    server = std::move(*started);
    ClientOptions client_options;
    client_options.base_url = "http://127.0.0.1:" + std::to_string(server->port());
    client = std::move(*make_client(client_options));
  }

  // Sends raw bytes and reads until `mark` comes, or the server closes.
  std::string raw(const std::string& bytes, std::string_view mark = "\r\n\r\n") const {
    const testing::RawPeer peer(server->port());
    REQUIRE(peer.connected());
    peer.send(bytes);
    return peer.receive_until(mark);
  }

  std::unique_ptr<Server> server;
  std::unique_ptr<Client> client;
};

}  // namespace

TEST_CASE("requests and answers, many on one connection") {
  Fixture f;
  for (int i = 0; i < 50; ++i) {
    ClientRequest request;
    request.method = "POST";
    request.target = "/a/b?q=x%20y";
    request.body = std::string(static_cast<std::size_t>(i) * 1000, 'b');
    const auto answer = f.client->send(request);
    REQUIRE(answer.ok());
    CHECK(answer->status == 200);
    CHECK(answer->body == "POST /a/b x y " + request.body);
  }
}

TEST_CASE("an answer of many pieces arrives whole") {
  Fixture f;
  std::string whole;
  for (const Chunk& piece : pieces()) whole += piece.bytes;
  ClientRequest request;
  request.target = "/pieces";
  const auto answer = f.client->send(request);
  REQUIRE(answer.ok());
  CHECK((answer->body == whole));  // the parentheses keep the text out of the report
}

TEST_CASE("a path is sent unchanged, without resolving dot segments") {
  Fixture f;
  for (const std::string path : {"/pods/.", "/pods/..", "/a/../b", "//c"}) {
    const auto answer = f.client->send({.method = "DELETE", .target = path + "?q=1"});
    REQUIRE(answer.ok());
    CHECK(answer->body == "DELETE " + path + " 1 ");
  }
}

TEST_CASE("a client that sends many requests at once does not hold up others") {
  std::mutex mutex;
  std::vector<std::string> order;
  std::atomic<bool> others_are_here{false};
  ServerOptions options;
  options.tls_enabled = false;
  options.io_threads = 1;
  auto server = serve(options, [&](const std::shared_ptr<Exchange>& exchange) {
    while (!others_are_here) std::this_thread::yield();
    const std::lock_guard lock(mutex);
    order.push_back(exchange->request().path);
    exchange->respond({});
  });
  REQUIRE(server.ok());
  const auto request = [](const std::string& path) { return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n"; };
  const testing::RawPeer other((*server)->port());
  const testing::RawPeer greedy((*server)->port());
  std::string many;
  for (int i = 0; i < 100; ++i) many += request("/many");
  REQUIRE(greedy.send(many + request("/last")));
  REQUIRE(other.send(request("/other")));
  others_are_here = true;
  CHECK(other.receive().starts_with("HTTP/1.1 200"));
  for (bool done = false; !done; std::this_thread::yield()) {
    const std::lock_guard lock(mutex);
    done = order.size() == 102;
  }
  const auto at = std::find(order.begin(), order.end(), "/other") - order.begin();
  CHECK(at < 10);
  CHECK(order.back() == "/last");
}

// Refused requests must also yield to other connections, because anyone can send them without credentials.
TEST_CASE("a client that sends many refused requests at once does not hold up others") {
  std::mutex mutex;
  std::vector<std::string> order;
  std::atomic<bool> has_begun{false}, others_are_here{false};
  ServerOptions options;
  options.tls_enabled = false;
  options.io_threads = 1;
  auto server = serve(
      options, [](const std::shared_ptr<Exchange>& exchange) { exchange->respond({}); },
      [&](const Request& head) {
        has_begun = true;
        while (!others_are_here) std::this_thread::yield();
        const std::lock_guard lock(mutex);
        order.push_back(head.path);
        return GateDecision{Response{401, {}, {Chunk::of(head.path)}}};
      });
  REQUIRE(server.ok());
  const auto request = [](const std::string& path) { return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n"; };
  const testing::RawPeer other((*server)->port());
  const testing::RawPeer greedy((*server)->port());
  constexpr std::size_t kMany = 2'000;  // more requests than the server buffers per connection
  std::string many;
  for (std::size_t i = 0; i < kMany; ++i) many += request("/many");
  REQUIRE(greedy.send(many + request("/last")));
  while (!has_begun) std::this_thread::yield();
  REQUIRE(other.send(request("/other")));
  others_are_here = true;
  CHECK(other.receive().starts_with("HTTP/1.1 401"));
  CHECK(greedy.receive_until("/last").ends_with("/last"));
  const std::lock_guard lock(mutex);
  REQUIRE(order.size() == kMany + 2);
  const auto at = std::find(order.begin(), order.end(), "/other") - order.begin();
  CHECK(at < 10);
  CHECK(order.back() == "/last");
}

TEST_CASE("a streamed answer arrives whole; an endless one can be cancelled") {
  Fixture f;
  ClientRequest request;
  request.target = "/stream";
  std::string text;
  auto done = f.client->stream(request, {}, [&](std::string_view data) {
    text += data;
    return true;
  });
  REQUIRE(done.ok());
  CHECK(text == "line 0\nline 1\nline 2\nline 3\nline 4\n");

  request.target = "/endless";
  request.timeout_ms = 0;
  std::stop_source stop;
  std::atomic<bool> first{false};
  std::thread canceller([&] {
    while (!first) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    stop.request_stop();
  });
  done = f.client->stream(
      request, {},
      [&](std::string_view) {
        first = true;
        return true;
      },
      stop.get_token());
  canceller.join();
  REQUIRE_FALSE(done.ok());
  CHECK(done.error().code == ErrorCode::kCancelled);
}

TEST_CASE("if a handler gives no answer, the client gets a 500 instead of hanging") {
  Fixture f;
  ClientRequest request;
  request.target = "/drop";
  const auto answer = f.client->send(request);
  REQUIRE(answer.ok());
  CHECK(answer->status == 500);
}

TEST_CASE("malformed and excessive requests get the right status") {
  ServerOptions options;
  options.max_body_bytes = 1000;
  options.max_header_bytes = 2000;
  Fixture f(options);
  struct Row {
    std::string bytes;
    std::string expected;
  };
  const Row rows[] = {
      {"GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", "HTTP/1.1 200"},
      {"GET / HTTP/1.0\r\n\r\n", "HTTP/1.1 200"},
      {"nonsense\r\n\r\n", "HTTP/1.1 400"},
      {"GET / HTTP/9.9\r\n\r\n", "HTTP/1.1 400"},
      {"GET /%zz?a=%z HTTP/1.1\r\nHost: x\r\n\r\n", "HTTP/1.1 400"},
      {"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
       "HTTP/1.1 400"},
      {"POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n", "HTTP/1.1 400"},
      {"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 5000\r\n\r\n" + std::string(5000, 'x'), "HTTP/1.1 413"},
      {"GET / HTTP/1.1\r\nHost: x\r\nX: " + std::string(5000, 'x') + "\r\n\r\n", "HTTP/1.1 431"},
      {"POST / HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 0\r\nConnection: close\r\n\r\n",
       "HTTP/1.1"},
  };
  for (const Row& row : rows) {
    INFO(row.bytes.substr(0, 60));
    CHECK(f.raw(row.bytes).substr(0, row.expected.size()) == row.expected);
  }
  CHECK(f.raw("GET /1 HTTP/1.1\r\nHost: x\r\n\r\nGET /2 HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n",
              "GET /2")
            .contains("GET /2"));
  options.header_timeout_ms = 300;
  CHECK(Fixture(options).raw("GET / HTTP/1.1\r\nHost: x\r\n").starts_with("HTTP/1.1 408"));
}

TEST_CASE("the client refuses values that could inject another request") {
  Fixture f;
  const auto sent = [&](ClientRequest request) {
    const auto answer = f.client->send(request);
    if (!answer.ok()) CHECK(answer.error().code == ErrorCode::kInvalidArgument);
    return answer.ok();
  };
  CHECK(sent({.target = "/a?b=c%20d", .headers = {{"X-A", "b\tc \xC3\xA9"}}}));
  const std::string nul("a\0b", 3);
  for (const std::string& bad : {std::string("a\r\nX: y"), std::string("a\nb"), std::string("a\rb"), nul,
                                 std::string("a\x7f"), std::string("a\x01")}) {
    CHECK_FALSE(sent({.target = "/", .headers = {{"X-A", bad}}}));
    CHECK_FALSE(sent({.target = "/", .headers = {{bad, "x"}}}));
    CHECK_FALSE(sent({.target = "/" + bad}));
    CHECK_FALSE(sent({.method = bad, .target = "/"}));
  }
  for (const char* name : {"", "a b", "a:b"}) CHECK_FALSE(sent({.target = "/", .headers = {{name, "x"}}}));
  CHECK_FALSE(sent({.target = "/a HTTP/1.1"}));
  CHECK_FALSE(sent({.target = "@other/"}));  // this target would change the URL's host
}

TEST_CASE("a port in use is reported in one line") {
  Fixture f;
  ServerOptions options;
  options.tls_enabled = false;
  options.port = f.server->port();
  const auto second = serve(options, handle);
  REQUIRE_FALSE(second.ok());
  CHECK(second.error().code == ErrorCode::kUnavailable);
  CHECK(second.error().message.contains("already in use"));
}

TEST_CASE("one server holds a shared port exclusively, and another takes over soon after it stops") {
  ServerOptions options;
  options.tls_enabled = false;
  auto first = std::move(*serve(options, handle));
  auto second = std::move(*serve(options, handle));
  std::optional<ReservedPort> reserved(std::in_place);
  const std::uint16_t port = reserved->number();
  REQUIRE(first->share(port).ok());
  ClientOptions client_options;
  client_options.base_url = "http://127.0.0.1:" + std::to_string(port);
  const auto answers = [&] {
    const auto client = std::move(*make_client(client_options));
    for (int i = 0; i < 3'000; ++i) {
      if (client->send({.target = "/"}).ok()) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return false;
  };
  REQUIRE(answers());
  reserved.reset();  // otherwise the reservation itself would block the `thief` socket
  REQUIRE(second->share(port).ok());
  // SO_REUSEPORT would let in any process of the same user id: root in a container, too.
  const int thief = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  REQUIRE(setsockopt(thief, SOL_SOCKET, SO_REUSEPORT, &on, sizeof(on)) == 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  CHECK(bind(thief, reinterpret_cast<sockaddr*>(&address), sizeof(address)) != 0);
  close(thief);
  first->shutdown(0);
  CHECK(answers());
  second->shutdown(0);
}

TEST_CASE("a delayed thread stops a flood of connections first, and then all clients") {
  boost::asio::io_context delayed;
  Places places(10);
  const auto arrives = [&](const std::string& address) {
    return places.settle(places.arrive(address), {}, delayed);
  };
  int flooded = 0, others = 0;
  while (arrives("192.0.2.1")) REQUIRE(++flooded < 100);
  CHECK(flooded > 10);
  for (; !places.has_backlog(); ++others) REQUIRE(arrives("198.51.100." + std::to_string(others)));
  CHECK((others > 0 && flooded + others < 128));
  delayed.run();
  CHECK_FALSE(places.has_backlog());
  CHECK(arrives("192.0.2.1"));
}
