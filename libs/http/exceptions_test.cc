// An exception fails only the request that is being served. The process, other connections and later requests
// are unaffected.
#include <functional>
#include <new>
#include <stdexcept>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/http/client.h"
#include "libs/http/server.h"
#include "libs/http/test_peer.h"

using namespace coxswain;
using namespace coxswain::http;
using coxswain::http::testing::RawPeer;

namespace {

using Throw = void (*)();
[[noreturn]] void throw_length() { throw std::length_error("field value too large"); }
[[noreturn]] void throw_memory() { throw std::bad_alloc(); }
[[noreturn]] void throw_number() { throw 7; }

struct Place {
  const char* name;
  std::function<void(const std::shared_ptr<Exchange>&, Throw)> serve;
  // The expected start of the answer; "" means a closed connection. For std::bad_alloc, 503 replaces 500.
  std::string answer;
};

const std::vector<Place>& places() {
  static const std::vector<Place> all = {
      {"in the handler", [](const auto&, Throw fail) { fail(); }, "HTTP/1.1 500"},
      {"in the handler, behind its answer",
       [](const auto& exchange, Throw fail) {
         exchange->respond({200, {}, {Chunk::literal("whole")}});
         fail();
       },
       "HTTP/1.1 200"},
      {"in the middle of a stream",
       [](const auto& exchange, Throw fail) {
         exchange->begin(200, {});
         exchange->write({Chunk::literal("some")});
         fail();
       },
       ""},
      {"in a posted task", [](const auto& exchange, Throw fail) { exchange->post(0, fail); }, ""},
      {"in a timer",
       [](const auto& exchange, Throw fail) { exchange->post(20, [exchange, fail] { fail(); }); }, ""},
      {"when the client has taken all",
       [](const auto& exchange, Throw fail) {
         exchange->begin(200, {});
         exchange->write({Chunk::literal("some")});
         exchange->on_drained([exchange, fail] { fail(); });
       },
       "HTTP/1.1 200"},
  };
  return all;
}

std::string get(const std::string& path) { return "GET " + path + " HTTP/1.1\r\nHost: h\r\n\r\n"; }

bool answers(std::uint16_t port) {
  RawPeer peer(port);
  return peer.send(get("/ok")) && peer.receive_until("fine").contains("fine");
}

}  // namespace

TEST_CASE("an exception in a handler or its tasks fails only one request") {
  const Throw how = GENERATE(&throw_length, &throw_memory, &throw_number);
  const Place* place = nullptr;
  ServerOptions options;
  options.tls_enabled = false;
  options.io_threads = 1;
  auto server = serve(options, [&](std::shared_ptr<Exchange> exchange) {
    if (exchange->request().path == "/ok") return exchange->respond({200, {}, {Chunk::literal("fine")}});
    place->serve(exchange, how);
  });
  REQUIRE(server.ok());
  for (const Place& each : places()) {
    INFO(each.name);
    place = &each;
    RawPeer peer((*server)->port());
    peer.set_timeout_ms(3'000);
    REQUIRE(peer.send(get("/throw")));
    const std::string answer = peer.receive_until("\r\n\r\n");
    const bool memory = how == &throw_memory && each.answer == "HTTP/1.1 500";
    const std::string wanted = memory ? "HTTP/1.1 503" : each.answer;
    // A posted task does not keep the exchange alive, so either the task or the end of the exchange may come
    // first.
    if (!wanted.empty()) CHECK(answer.substr(0, wanted.size()) == wanted);
    CHECK(answers((*server)->port()));
  }
}

TEST_CASE("a producer may throw when it is notified of a disconnect") {
  ServerOptions options;
  options.tls_enabled = false;
  options.io_threads = 1;
  auto server = serve(options, [&](std::shared_ptr<Exchange> exchange) {
    if (exchange->request().path == "/ok") return exchange->respond({200, {}, {Chunk::literal("fine")}});
    exchange->begin(200, {});
    exchange->write({Chunk::literal("hello")});
    exchange->on_closed([exchange] { throw_length(); });
  });
  REQUIRE(server.ok());
  RawPeer peer((*server)->port());
  REQUIRE(peer.send(get("/watch")));
  peer.receive_until("hello");
  peer.close();
  CHECK(answers((*server)->port()));
}

TEST_CASE("headers, names and trailers of every size are answered, whatever Beast throws") {
  ServerOptions options;
  options.tls_enabled = false;
  options.max_header_bytes = GENERATE(64u, 1024u) * 1024;  // 1 MiB exceeds Beast's 16-bit field sizes
  auto server = serve(options, [](std::shared_ptr<Exchange> exchange) {
    exchange->respond({200, {}, {Chunk::literal("fine")}});
  });
  REQUIRE(server.ok());
  const std::string big(70'000, 'a');
  const std::string head = "GET / HTTP/1.1\r\nHost: h\r\n";
  const std::string chunked = "POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n";
  // Trailers are skipped, so only the size limit applies.
  const char* const trailer = big.size() > options.max_header_bytes ? "HTTP/1.1 431" : "HTTP/1.1 200";
  struct Row {
    const char* name;
    std::string bytes;
    const char* status;
  };
  const Row rows[] = {
      {"value", head + "X: " + big + "\r\n\r\n", "HTTP/1.1 431"},
      {"name", head + big + ": x\r\n\r\n", "HTTP/1.1 431"},
      {"trailer's value", chunked + "0\r\nX: " + big + "\r\n\r\n", trailer},
      {"trailer's name", chunked + "0\r\n" + big + ": x\r\n\r\n", trailer},
  };
  for (const auto& [name, bytes, status] : rows) {
    INFO(name);
    RawPeer peer((*server)->port());
    REQUIRE(peer.send(bytes));
    CHECK(peer.receive_until("\r\n\r\n").substr(0, 12) == status);
    CHECK(answers((*server)->port()));
  }
}

TEST_CASE("an exception in a callback ends the call and does not pass through libcurl") {
  ServerOptions options;
  options.tls_enabled = false;
  auto server = serve(options, [](std::shared_ptr<Exchange> exchange) {
    exchange->respond({200, {}, {Chunk::literal("fine")}});
  });
  REQUIRE(server.ok());
  ClientOptions client_options;
  client_options.base_url = "http://127.0.0.1:" + std::to_string((*server)->port());
  const auto client = std::move(*make_client(client_options));
  ClientRequest request;
  request.target = "/";
  const auto on_data = client->stream(request, {}, [](std::string_view) -> bool { throw_memory(); });
  REQUIRE_FALSE(on_data.ok());
  CHECK(on_data.error().code == ErrorCode::kResourceExhausted);
  const auto on_headers = client->stream(
      request, [](int, const Headers&) { throw_length(); }, [](std::string_view) { return true; });
  REQUIRE_FALSE(on_headers.ok());
  const auto after = client->send(request);
  REQUIRE(after.ok());
  CHECK(after->body == "fine");
}
