// Tests many informers against a real server: their resource use, and that they do not block each other.
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <iterator>
#include <map>
#include <mutex>
#include <set>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/client/api_client.h"
#include "libs/client/informer.h"
#include "libs/common/base/sleep.h"
#include "libs/http/async_client.h"
#include "libs/http/server.h"

namespace coxswain::client {
namespace {

// The fields of a ConfigMap that these tests read.
struct Thing {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "ConfigMap";
  static constexpr std::string_view kPlural = "configmaps";
  static constexpr bool kNamespaced = true;
  struct {
    std::string namespace_, name, resourceVersion;
  } metadata;
};
void from_json(const json::Value& value, Thing& thing) {
  thing.metadata.namespace_ = value.get_string_path({"metadata", "namespace"});
  thing.metadata.name = value.get_string_path({"metadata", "name"});
  thing.metadata.resourceVersion = value.get_string_path({"metadata", "resourceVersion"});
}

std::string thing_json(const std::string& name, int version) {
  return R"({"metadata":{"namespace":"ns","name":")" + name + R"(","resourceVersion":")" +
         std::to_string(version) + R"("}})";
}

// Every namespace has one object. Requests for the namespace "stalled" are never answered.
class Server {
 public:
  Server() {
    http::ServerOptions options;
    options.tls_enabled = false;
    server_ = http::serve(options, [this](auto exchange) { handle(std::move(exchange)); }).value();
  }
  ~Server() { server_->shutdown(0); }

  std::shared_ptr<http::AsyncClient> client() const {
    http::ClientOptions options;
    options.base_url = "http://127.0.0.1:" + std::to_string(server_->port());
    return http::make_async_client(options).value();
  }
  // How many clients' sockets have been seen.
  std::size_t connections() {
    const std::lock_guard lock(mutex_);
    return connections_.size();
  }
  std::size_t watches() {
    const std::lock_guard lock(mutex_);
    return watches_.size();
  }
  void send_to_watches(const std::string& line) {
    const std::lock_guard lock(mutex_);
    for (const auto& watch : watches_) watch->write({http::Chunk::of(line)});
  }

 private:
  void handle(std::shared_ptr<http::Exchange> exchange) {
    const http::Request& request = exchange->request();
    const std::lock_guard lock(mutex_);
    connections_.insert(request.remote_address);
    if (request.path.contains("/stalled/")) {
      stalled_.push_back(std::move(exchange));
    } else if (request.has_query("watch")) {
      exchange->begin(200, {});
      watches_.push_back(std::move(exchange));
    } else {
      http::Response response;
      response.body.push_back(http::Chunk::of(R"({"metadata":{"resourceVersion":"10"},"items":[)" +
                                              thing_json("first", 5) + "]}"));
      exchange->respond(std::move(response));
    }
  }

  std::unique_ptr<http::Server> server_;
  std::mutex mutex_;
  // All below guarded by mutex_.
  std::set<std::string> connections_;
  std::vector<std::shared_ptr<http::Exchange>> watches_, stalled_;
};

std::ptrdiff_t threads() { return std::distance(std::filesystem::directory_iterator("/proc/self/task"), {}); }

template <typename F>
bool eventually(const F& done) {
  for (int i = 0; i < 20'000 && !done(); ++i) sleep_for_ms(1, {});
  return done();
}

TEST_CASE("100 informers have 100 connections at most, and share a few threads") {
  Server server;
  ApiClient client(server.client(), {});
  const std::ptrdiff_t before = threads();
  InformerSet informers(client);
  std::vector<Informer<Thing>*> all;
  for (int i = 0; i < 100; ++i) all.push_back(&informers.get<Thing>({.ns = "n" + std::to_string(i)}));
  informers.start();
  REQUIRE(informers.wait_for_sync({}));
  REQUIRE(eventually([&] { return server.watches() == 100; }));
  CHECK(threads() - before <= 4);
  CHECK(server.connections() <= 100);
  server.send_to_watches(R"({"type":"ADDED","object":)" + thing_json("second", 11) + "}\n");
  CHECK(eventually([&] {
    return std::all_of(all.begin(), all.end(), [](auto* informer) { return informer->lister().size() == 2; });
  }));
  informers.stop();
}

// Takes connections, and never answers their TLS handshakes.
class SilentServer {
 public:
  SilentServer() {
    address_.sin_family = AF_INET;
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address_;
    REQUIRE(::bind(listener_, reinterpret_cast<sockaddr*>(&address_), size) == 0);
    REQUIRE(::getsockname(listener_, reinterpret_cast<sockaddr*>(&address_), &size) == 0);
    REQUIRE(::listen(listener_, 128) == 0);
  }
  ~SilentServer() {
    close_connections();
    ::close(listener_);
  }

  std::string url() const { return "https://127.0.0.1:" + std::to_string(ntohs(address_.sin_port)); }
  std::size_t connections() {
    for (int taken = 0; (taken = ::accept(listener_, nullptr, nullptr)) >= 0;) taken_.push_back(taken);
    return taken_.size();
  }
  void close_connections() {
    for (const int taken : taken_) ::close(taken);
    taken_.clear();
  }

 private:
  const int listener_ = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  sockaddr_in address_{};
  std::vector<int> taken_;
};

TEST_CASE("100 informers open a few connections at a time") {
  SilentServer server;
  http::ClientOptions options;
  options.base_url = server.url();
  options.insecure_skip_verify = true;
  options.connect_timeout_ms = 3'600'000;
  std::atomic<int> passed{0};
  ApiClient client(http::make_async_client(options).value(), {.timeout_ms = 3'600'000});
  InformerSet informers(client);
  // An informer that has failed does not try again during this test.
  for (int i = 0; i < 100; ++i)
    informers.get<Thing>({.ns = "n" + std::to_string(i), .backoff_min_ms = 3'600'000});
  informers.start();
  // The threads of the informers run these tasks when all informers have begun their calls.
  for (int i = 0; i < 4; ++i) {
    http::CallLoop& loop = client.shared_loop();
    loop.post([&] { loop.post_after(10, [&] { ++passed; }); });
  }
  REQUIRE(eventually([&] { return passed == 4 && server.connections() > 0; }));
  CHECK(server.connections() <= 16);
  server.close_connections();
  CHECK(eventually([&] { return server.connections() > 0; }));
  informers.stop();  // also stops the informers that still wait for a connection
}

TEST_CASE("an informer whose server stalls does not block other informers, and can be stopped") {
  Server server;
  ApiClient client(server.client(), {});
  InformerSet informers(client);
  for (int i = 0; i < 20; ++i) informers.get<Thing>({.ns = "stalled", .page_size = 100 + i}).start();
  auto& good = informers.get<Thing>();
  good.start();
  REQUIRE(eventually([&] { return good.synced() && server.watches() == 1; }));
  server.send_to_watches(R"({"type":"DELETED","object":)" + thing_json("first", 11) + "}\n");
  CHECK(eventually([&] { return good.lister().size() == 0; }));
  const std::int64_t before_ms = system_clock().now_ms();
  informers.stop();
  CHECK(system_clock().now_ms() - before_ms < 5'000);
}

}  // namespace
}  // namespace coxswain::client
