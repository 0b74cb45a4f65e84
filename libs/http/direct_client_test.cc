// The direct client must trust no server that libcurl refuses, and give the same answers.
#include "libs/http/direct_client.h"

#include <atomic>
#include <csignal>
#include <filesystem>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/pki/pki.h"
#include "libs/http/direct_connection.h"
#include "libs/http/proxy.h"

using namespace coxswain;
using namespace coxswain::http;

namespace {

constexpr std::int64_t kTwoYearsMs = 2LL * 365 * 24 * 3600 * 1000;

struct DirectFixture {
  explicit DirectFixture(const pki::CertificateRequest& shown = {.common_name = "server",
                                                                 .ip_addresses = {"127.0.0.1"},
                                                                 .server = true},
                         std::int64_t age_ms = 0) {
    std::signal(SIGPIPE, SIG_IGN);  // for the server
    dir = (std::filesystem::temp_directory_path() / "coxswain-direct-XXXXXX").string();
    REQUIRE(mkdtemp(dir.data()) != nullptr);
    const std::int64_t now_ms = system_clock().unix_ms();
    const pki::KeyPair ca = *pki::ensure_ca(dir, now_ms - kTwoYearsMs),
                       own = *pki::ensure_certificate(dir, "server", ca, shown, now_ms - age_ms),
                       alice = *pki::ensure_certificate(dir, "alice", ca,
                                                        {.common_name = "alice", .client = true}, now_ms);
    listening.tls = {own.certificate_path, own.key_path, ca.certificate_path, false};
    start();
    options = {.base_url = "https://127.0.0.1:" + std::to_string(server->port()),
               .ca_pem = *read_file(ca.certificate_path),
               .certificate_pem = *read_file(alice.certificate_path),
               .key_pem = *read_file(alice.key_path)};
  }
  ~DirectFixture() { std::filesystem::remove_all(dir); }

  void start() {
    server = *serve(listening, [this](std::shared_ptr<Exchange> exchange) {
      ++requests;
      const Request& request = exchange->request();
      std::string text = request.peer.common_name + " " + std::to_string(request.body.size());
      if (request.path == "/big") text = std::string(3 << 20, 'x');
      if (request.path != "/watch")
        return exchange->respond({request.path == "/gone" ? 410 : 200, {}, {Chunk::of(std::move(text))}});
      exchange->begin(200, {});
      exchange->write({Chunk::of(text)});
      auto kept = std::make_shared<std::shared_ptr<Exchange>>(exchange);
      exchange->on_closed([kept] { kept->reset(); });
    });
    listening.port = server->port();
  }

  std::string dir;
  std::atomic<int> requests = 0;
  ServerOptions listening;
  std::unique_ptr<Server> server;
  ClientOptions options;
};

std::string outcome_of(const Result<ClientResponse>& answer) {
  if (!answer.ok()) return "error " + std::to_string(static_cast<int>(answer.error().code));
  return std::to_string(answer->status) + " " + answer->body.substr(0, 20) + " " +
         std::to_string(answer->body.size());
}

}  // namespace

TEST_CASE("only a server with an IP address, its own CA and no rare option is called directly") {
  for (const char* url : {"https://192.0.2.1:6443", "https://192.0.2.1", "https://[::1]:1", "https://[::1]"})
    CHECK(can_connect_directly({.base_url = url, .ca_pem = "x"}));
  for (const char* url :
       {"http://192.0.2.1", "https://localhost:1", "https://me@192.0.2.1", "https://192.0.2.1:65537",
        "https://192.0.2.1:1/a", "https://::1:1", "https://[fe80::1%25lo]:1", "https://"})
    CHECK_FALSE(can_connect_directly({.base_url = url, .ca_pem = "x"}));
  const std::string url = "https://192.0.2.2";
  CHECK_FALSE(can_connect_directly({.base_url = url}));
  CHECK_FALSE(can_connect_directly({.base_url = url, .ca_pem = "x", .connect_to = "192.0.2.3:1"}));
  CHECK_FALSE(can_connect_directly({.base_url = url, .ca_pem = "x", .server_common_name = "a"}));
  set_proxy(url, "http://192.0.2.3");
  CHECK_FALSE(can_connect_directly({.base_url = url, .ca_pem = "x"}));
}

TEST_CASE("the direct client sends nothing to a server that it cannot trust") {
  const auto check_refused = [](const DirectFixture& f) {
    CHECK(*connect_directly(f.options, INT64_MAX) == nullptr);
    const auto answer = (*make_direct_client(f.options))->send({.target = "/"});
    REQUIRE_FALSE(answer.ok());
    CHECK(answer.error().code == ErrorCode::kUnauthenticated);
    CHECK(f.requests == 0);
  };
  check_refused(DirectFixture({.common_name = "127.0.0.1", .ip_addresses = {"127.0.0.2"}, .server = true}));
  check_refused(DirectFixture({.common_name = "127.0.0.1", .dns_names = {"localhost"}, .server = true}));
  check_refused(DirectFixture({.common_name = "a", .ip_addresses = {"127.0.0.1"}, .client = true}));
  check_refused(
      DirectFixture({.common_name = "a", .ip_addresses = {"127.0.0.1"}, .server = true}, kTwoYearsMs));
  DirectFixture f;
  CHECK(*connect_directly(f.options, INT64_MAX) != nullptr);
  f.options.ca_pem = DirectFixture().options.ca_pem;
  check_refused(f);
}

TEST_CASE("the direct client gives the same answers as libcurl") {
  DirectFixture f;
  const auto direct = *make_direct_client(f.options), libcurl = *make_async_client(f.options);
  const ClientRequest requests[] = {{.target = "/"},
                                    {.method = "HEAD", .target = "/"},
                                    {.method = "PUT", .target = "/", .body = std::string(2 << 20, 'x')},
                                    {.target = "/big"},
                                    {.target = "/big", .max_body_bytes = 1000},
                                    {.target = "/gone"},
                                    {.target = "/gone#fragment"},
                                    {.target = "/gone", .streams_errors = true},
                                    {.target = "/", .headers = {{"A", "b\r\nC: d"}}},
                                    {.target = "/watch", .timeout_ms = 500}};
  for (const ClientRequest& request : requests) {
    INFO(request.method << " " << request.target);
    CHECK(outcome_of(direct->send(request)) == outcome_of(libcurl->send(request)));
    const auto streamed = [&](Client& client) {
      std::string seen;
      const auto answer = client.stream(
          request, [&](int status, const Headers&) { seen += std::to_string(status); },
          [&](std::string_view bytes) { return seen.append(bytes.substr(0, 5)).empty(); });
      return seen + " " + outcome_of(answer);
    };
    CHECK(streamed(*direct) == streamed(*libcurl));
  }
  CHECK(direct->send({.target = "/"})->body == "alice 0");
}

TEST_CASE("the direct client connects again after a restart of its server") {
  DirectFixture f;
  const auto client = *make_direct_client(f.options);
  CHECK(client->send({.target = "/"}).ok());
  f.server.reset();
  f.start();
  CHECK(client->send({.target = "/"}).ok());
  f.server.reset();
  const Error error = client->send({.target = "/"}).error();
  CHECK(error.code == ErrorCode::kUnavailable);
  CHECK(error.message.contains("connect to server"));
}
