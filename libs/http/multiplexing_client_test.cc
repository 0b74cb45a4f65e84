#include "libs/http/multiplexing_client.h"

#include <atomic>
#include <csignal>
#include <filesystem>
#include <future>
#include <mutex>
#include <set>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/pki/pki.h"
#include "libs/http/kept_connections.h"
#include "libs/http/payer.h"

namespace coxswain::http::multiplexing_test {

using Outcome = std::future<Result<ClientResponse>>;

bool eventually(const std::function<bool()>& done) {
  for (int i = 0; i < 12'000 && !done(); ++i) sleep_for_ms(5, {});
  return done();
}

// Returns nothing if the call succeeds.
std::optional<ErrorCode> error_of(Outcome outcome) {
  const Result<ClientResponse> result = outcome.get();
  return result.ok() ? std::nullopt : std::optional(result.error().code);
}

struct ServerAndClient {
  explicit ServerAndClient(Protocols protocols = Protocols::kHttp1AndHttp2) {
    std::signal(SIGPIPE, SIG_IGN);
    REQUIRE(mkdtemp(folder.data()) != nullptr);
    pki::CertificateRequest request;
    request.common_name = "server";
    request.server = true;
    const std::int64_t now = system_clock().unix_ms();
    const pki::KeyPair ca = *pki::ensure_ca(folder, now);
    const pki::KeyPair pair = *pki::ensure_certificate(folder, "server", ca, request, now);
    ServerOptions serving;
    serving.tls = {pair.certificate_path, pair.key_path, "", false};
    const auto gate = [](Request&) { return GateDecision{}; };
    const auto payer = [](const Request& r) { return NamedPayer{find_header(r.headers, "Authorization")}; };
    server = *serve(
        serving, [this](std::shared_ptr<Exchange> e) { handle(e); }, gate, payer, protocols);
    options.base_url = "https://127.0.0.1:" + std::to_string(server->port());
    options.ca_pem_path = ca.certificate_path;
    options.server_common_name = "server";
    options.bearer_token = "t";
    client = *make_multiplexing_client(options);
  }
  ~ServerAndClient() {
    hangs = false;
    server->shutdown(0);
    eventually([this] { return open_calls == 0; });
    kept.clear();
    std::filesystem::remove_all(folder);
  }

  void handle(const std::shared_ptr<Exchange>& exchange) {
    const Request& r = exchange->request();
    if (r.path == "/large") return exchange->respond({200, {}, {Chunk::of(std::string(10 << 20, 'x'))}});
    if (r.path == "/echo") return exchange->respond({200, {{"From", r.remote_address}}, {Chunk::of(r.body)}});
    if (r.path == "/refused") {
      const std::string token(find_header(r.headers, "Authorization"));
      return exchange->respond({403, {{"Retry-After", "1"}}, {Chunk::of(token)}});
    }
    while (r.path == "/hang" && hangs) sleep_for_ms(5, {});  // blocks the I/O thread
    exchange->begin(200, {});
    exchange->write({Chunk::of(r.path)});
    if (r.path == "/broken") return;
    const std::lock_guard lock(mutex);
    kept.push_back(exchange);
  }

  std::vector<std::shared_ptr<Exchange>> watches() {
    const std::lock_guard lock(mutex);
    return kept;
  }

  Outcome call(ClientRequest request, Client::OnData on_data = nullptr, std::stop_token stop = {}) {
    const auto promise = std::make_shared<std::promise<Result<ClientResponse>>>();
    Outcome outcome = promise->get_future();
    ++open_calls;
    const auto done = [this, promise](Result<ClientResponse> result) {
      promise->set_value(std::move(result));
      --open_calls;
    };
    loop.post([=, this] { client->begin(loop, request, on_data, done, stop); });
    return outcome;
  }

  std::string folder = std::filesystem::temp_directory_path() / "coxswain-multiplexing-XXXXXX";
  std::atomic<bool> hangs{true};
  std::atomic<int> open_calls{0};
  std::mutex mutex;
  std::vector<std::shared_ptr<Exchange>> kept;
  std::unique_ptr<Server> server;
  ClientOptions options;
  std::unique_ptr<AsyncClient> client;
  CallLoop loop;
};

TEST_CASE("multiplexing: 250 watches share three connections, and each gets its own bytes") {
  ServerAndClient both;
  std::vector<Outcome> outcomes;
  for (int i = 0; i < 250; ++i) outcomes.push_back(both.call({.target = "/" + std::to_string(i)}));
  REQUIRE(eventually([&] { return both.watches().size() == 250; }));
  std::set<std::string> connections;
  for (const auto& watch : both.watches()) {
    connections.insert(watch->request().remote_address);
    watch->end();
  }
  CHECK(connections.size() == 3);
  for (std::size_t i = 0; i < 250; ++i) CHECK(outcomes[i].get()->body == "/" + std::to_string(i));
}

TEST_CASE("multiplexing: a call ends in the same ways with both protocols, and the other calls go on") {
  ServerAndClient both(GENERATE(Protocols::kHttp1AndHttp2, Protocols::kHttp1));
  Outcome other = both.call({.target = "/other", .timeout_ms = 0});
  REQUIRE(eventually([&] { return both.watches().size() == 1; }));
  const auto enough = [](std::string_view) { return false; };
  const auto throws = [](std::string_view) -> bool { throw std::bad_alloc(); };
  std::stop_source stop;
  const auto stops = [&stop](std::string_view) { return stop.request_stop(); };

  CHECK(both.call({.target = "/large"}).get()->body.size() == 10u << 20);
  const ClientResponse refused = *both.call({.target = "/refused"}, throws).get();
  CHECK(refused.status == 403);
  CHECK(refused.body == "Bearer t");
  CHECK(find_header(refused.headers, "Retry-After") == "1");
  CHECK(both.call({.target = "/a"}, enough).get()->status == 200);
  CHECK(error_of(both.call({.target = "/a"}, throws)) == ErrorCode::kResourceExhausted);
  CHECK(error_of(both.call({.target = "/a"}, stops, stop.get_token())) == ErrorCode::kCancelled);
  CHECK(error_of(both.call({.target = "/a"}, nullptr, stop.get_token())) == ErrorCode::kCancelled);
  CHECK(error_of(both.call({.target = "/a", .timeout_ms = 100})) == ErrorCode::kDeadlineExceeded);
  CHECK(error_of(both.call({.target = "/large", .max_body_bytes = 1000})) == ErrorCode::kResourceExhausted);
  CHECK(error_of(both.call({.target = "/broken"})) == ErrorCode::kIo);
  CHECK(error_of(both.call({.target = "/a\r\n"})) == ErrorCode::kInvalidArgument);

  const auto watches = both.watches();
  for (std::size_t i = 1; i < watches.size(); ++i) CHECK(eventually([&] { return watches[i]->closed(); }));
  watches[0]->end();
  CHECK(other.get()->body == "/other");
}

TEST_CASE("multiplexing: pings keep a quiet connection, and end one whose server hangs") {
  ServerAndClient both;
  both.client = *make_multiplexing_client(both.options, 1000);
  Outcome quiet = both.call({.target = "/quiet"});
  CHECK(quiet.wait_for(std::chrono::seconds(4)) == std::future_status::timeout);
  CHECK(error_of(both.call({.target = "/hang"})) == ErrorCode::kIo);
  CHECK(error_of(std::move(quiet)) == ErrorCode::kIo);
  both.hangs = false;
  CHECK(both.call({.target = "/refused"}).get()->status == 403);
}

TEST_CASE("multiplexing: a server that is not trusted, or not there, gets no request") {
  ServerAndClient both;
  both.options.server_common_name = "another";
  both.client = *make_multiplexing_client(both.options);
  CHECK(error_of(both.call({.target = "/a"})) == ErrorCode::kUnauthenticated);
  CHECK(both.watches().empty());
  both.server->shutdown(0);
  CHECK(error_of(both.call({.target = "/a"})) == ErrorCode::kUnavailable);
}

TEST_CASE("multiplexing: kept connections share one connection only if both sides offer HTTP/2") {
  const Protocols served = GENERATE(Protocols::kHttp1AndHttp2, Protocols::kHttp1);
  const Protocols offered = GENERATE(Protocols::kHttp1AndHttp2, Protocols::kHttp1);
  std::unique_ptr<KeptConnections> kept;
  ServerAndClient both(served);
  kept = std::make_unique<KeptConnections>(both.loop, KeptConnections::Limits());
  const auto call = [&](const std::string& target, const std::string& body,
                        std::int64_t timeout_ms = 60'000) {
    const auto promise = std::make_shared<std::promise<Result<ClientResponse>>>();
    both.loop.post([=, &kept, to = both.options] {
      const auto data = std::make_shared<std::string>();
      kept->begin(
          to, offered, {.method = "POST", .target = target, .body = body, .timeout_ms = timeout_ms},
          [data](std::string_view bytes) { return !data->append(bytes).empty(); },
          [=](Result<ClientResponse> result) {
            if (result.ok()) result->body = *data;
            promise->set_value(std::move(result));
          });
    });
    return promise->get_future();
  };
  std::vector<Outcome> open;
  for (int i = 0; i < 10; ++i) open.push_back(call("/open", "x"));
  CHECK(eventually([&] { return both.watches().size() == 10; }));
  std::set<std::string> connections;
  for (const auto& watch : both.watches()) connections.insert(watch->request().remote_address);
  const bool shares = served == offered && served == Protocols::kHttp1AndHttp2;
  CHECK(connections.size() == (shares ? 1 : 10));

  const std::string large(2 << 20, 'x');
  const ClientResponse echo = *call("/echo", large).get();
  CHECK((echo.body == large));
  CHECK(error_of(call("/open", "x", 50)) == ErrorCode::kDeadlineExceeded);
  if (shares) CHECK(connections.contains(std::string(find_header(call("/echo", "").get()->headers, "From"))));
  both.options.server_common_name = "another";
  CHECK(error_of(call("/echo", "x")) == ErrorCode::kUnauthenticated);

  std::promise<void> closed;
  both.loop.post([&] {
    kept->close();
    closed.set_value();
  });
  closed.get_future().wait();
  for (Outcome& outcome : open) CHECK(error_of(std::move(outcome)) == ErrorCode::kCancelled);
}

TEST_CASE("multiplexing: a loop can end while its connection is being made") {
  ServerAndClient both;
  for (int i = 0; i < 30; ++i) {
    std::promise<void> done;
    CallLoop loop;
    const auto on_done = [&](const Result<ClientResponse>&) { done.set_value(); };
    const std::future<void> ended = done.get_future();
    loop.post([&] { both.client->begin(loop, {.target = "/a", .timeout_ms = 1 + i}, nullptr, on_done, {}); });
    REQUIRE(ended.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
  }
}

}  // namespace coxswain::http::multiplexing_test
