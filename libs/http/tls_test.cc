// Which connections are accepted: certificates that are right, missing, foreign, expired, or for another
// purpose.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <thread>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/pki/pki.h"
#include "libs/common/tls/context.h"
#include "libs/http/client.h"
#include "libs/http/server.h"
#include "libs/http/test_peer.h"
#include "libs/http/transport.h"

using namespace coxswain;
using namespace coxswain::http;

namespace {

constexpr std::int64_t kYearMs = 365LL * 24 * 3600 * 1000;

struct Authority {
  explicit Authority(std::int64_t now_ms = system_clock().unix_ms()) : now_ms(now_ms) {
    std::signal(SIGPIPE, SIG_IGN);  // as in every daemon: OpenSSL writes to connections that may be closed
    std::string pattern = (std::filesystem::temp_directory_path() / "coxswain-tls-XXXXXX").string();
    dir = mkdtemp(pattern.data());
    ca = *pki::ensure_ca(dir, now_ms);
  }
  ~Authority() { std::filesystem::remove_all(dir); }
  pki::KeyPair issue(const std::string& name, bool server, bool client, std::int64_t at_ms) const {
    pki::CertificateRequest request;
    request.common_name = name;
    request.organizations = {"group-a", "group-b"};
    request.server = server;
    request.client = client;
    if (server) request.ip_addresses = {"127.0.0.1"};
    return *pki::ensure_certificate(dir, name, ca, request, at_ms);
  }
  std::int64_t now_ms;
  std::string dir;
  pki::KeyPair ca;
};

// Answers with the client's identity.
void whoami(std::shared_ptr<Exchange> exchange) {
  const PeerIdentity& peer = exchange->request().peer;
  std::string text =
      peer.common_name.empty() ? "anonymous" : peer.common_name + ":" + join(peer.organizations, ",");
  if (exchange->request().path == "/big") text = std::string(20 * 1024 * 1024, 'x');
  if (exchange->request().path == "/watch") {
    exchange->begin(200, {});
    exchange->write({Chunk::of(text)});
    auto keep = std::make_shared<std::shared_ptr<Exchange>>(exchange);
    exchange->on_closed([keep] { keep->reset(); });
    return;
  }
  if (!exchange->request().body.empty()) text = std::to_string(exchange->request().body.size());
  exchange->respond({200, {}, {Chunk::of(std::move(text))}});
}

struct Fixture {
  explicit Fixture(bool require = false, std::int64_t header_timeout_ms = ServerOptions().header_timeout_ms,
                   int io_threads = ServerOptions().io_threads) {
    const auto pair = cluster.issue("server", true, false, cluster.now_ms);
    ServerOptions options;
    options.tls = {pair.certificate_path, pair.key_path, cluster.ca.certificate_path, require};
    options.header_timeout_ms = header_timeout_ms;
    options.io_threads = io_threads;
    auto started = serve(options, whoami);
    REQUIRE(started.ok());
    server = std::move(*started);
  }
  Result<ClientResponse> ask(const std::string& ca_path, const pki::KeyPair& pair,
                             const std::string& target = "/", const std::string& body = {}) const {
    ClientOptions options;
    options.base_url = "https://127.0.0.1:" + std::to_string(server->port());
    options.ca_pem_path = ca_path;
    options.certificate_pem_path = pair.certificate_path;
    options.key_pem_path = pair.key_path;
    ClientRequest request;
    request.target = target;
    request.body = body;
    if (!body.empty()) request.method = "POST";
    return (*make_client(options))->send(request);
  }
  Authority cluster;
  std::unique_ptr<Server> server;
};

struct Hello {
  int version = TLS1_2_VERSION;
  const char* ciphers = "ECDHE+AESGCM";  // the TLS 1.2 cipher list
  const char* groups = "X25519:P-256";
  const pki::KeyPair* certificate = nullptr;
  const char* suites = OSSL_default_ciphersuites();  // the ciphers of TLS 1.3
  SSL_SESSION* session = nullptr;                    // the session to resume
};
struct Greeting {
  bool done = false;  // the server accepted the client
  int key_bits = 0;   // the size of the server's ephemeral key
};

// `then` gets the connection if the client was let in.
Greeting shake_hands(std::uint16_t port, const Hello& hello, const std::function<void(SSL*)>& then = {}) {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0);
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  SSL_CTX_set_min_proto_version(context, hello.version);
  SSL_CTX_set_max_proto_version(context, hello.version);
  REQUIRE(SSL_CTX_set_cipher_list(context, hello.ciphers) == 1);
  REQUIRE(SSL_CTX_set_ciphersuites(context, hello.suites) == 1);
  REQUIRE(SSL_CTX_set1_groups_list(context, hello.groups) == 1);
  if (const pki::KeyPair* pair = hello.certificate)
    REQUIRE(tls::use_certificate(context, pair->certificate_path, pair->key_path).ok());
  SSL* ssl = SSL_new(context);
  SSL_set_fd(ssl, fd);
  if (hello.session != nullptr) SSL_set_session(ssl, hello.session);
  Greeting out;
  out.done = SSL_connect(ssl) == 1;
  if (EVP_PKEY* key = nullptr; out.done && SSL_get_peer_tmp_key(ssl, &key) == 1) {
    out.key_bits = EVP_PKEY_get_bits(key);
    EVP_PKEY_free(key);
  }
  if (out.done && then) then(ssl);
  SSL_free(ssl);
  SSL_CTX_free(context);
  ::close(fd);
  return out;
}

struct Visit {
  bool is_resumed = false;
  std::string answer;  // the body; empty if the handshake has failed
  std::shared_ptr<SSL_SESSION> session;
};

Visit visit_server(const Fixture& f, const Hello& hello, const std::function<void()>& before_request = {}) {
  Visit out;
  shake_hands(f.server->port(), hello, [&](SSL* ssl) {
    if (before_request) before_request();
    constexpr std::string_view kRequest = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
    char bytes[4096] = {};
    if (SSL_write(ssl, kRequest.data(), kRequest.size()) <= 0 || SSL_read(ssl, bytes, sizeof(bytes) - 1) <= 0)
      return;
    const std::string answer = bytes;
    out = {SSL_session_reused(ssl) == 1,
           answer.substr(answer.find("\r\n\r\n") + 4),
           {SSL_SESSION_dup(SSL_get0_session(ssl)), SSL_SESSION_free}};
  });
  return out;
}

// The client has no certificate, so only its session can identify it.
Visit resume_visit(const Fixture& f, const Visit& earlier, Hello hello = {.version = TLS1_3_VERSION},
                   const std::function<void()>& before_request = {}) {
  REQUIRE(earlier.session != nullptr);
  const std::shared_ptr<SSL_SESSION> copy(SSL_SESSION_dup(earlier.session.get()), SSL_SESSION_free);
  hello.session = copy.get();
  return visit_server(f, hello, before_request);
}

}  // namespace

TEST_CASE("TLS 1.2 allows only authenticated encryption with ephemeral keys") {
  Fixture f;
  CHECK(shake_hands(f.server->port(), {.ciphers = "ECDHE+AESGCM"}).done);
  CHECK(shake_hands(f.server->port(), {.ciphers = "ECDHE+CHACHA20"}).done);
  CHECK_FALSE(shake_hands(f.server->port(), {.ciphers = "ECDHE+AES+SHA"}).done);     // CBC
  CHECK_FALSE(shake_hands(f.server->port(), {.ciphers = "ECDHE+AES+SHA256"}).done);  // CBC
  CHECK_FALSE(shake_hands(f.server->port(), {.ciphers = "kRSA+AES"}).done);          // no forward secrecy
}

TEST_CASE("a client cannot choose an expensive key exchange") {
  Fixture f;
  const std::uint16_t port = f.server->port();
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    for (const char* groups : {"X25519:P-256", "P-256", "P-521:P-384:P-256"}) {
      INFO(version << " " << groups);
      const Greeting greeting = shake_hands(port, {.version = version, .groups = groups});
      CHECK(greeting.done);
      CHECK((greeting.key_bits > 0 && greeting.key_bits <= 256));
    }
  }
  CHECK(shake_hands(port, {.version = TLS1_3_VERSION, .groups = "X25519"}).done);
  for (const char* expensive : {"P-384", "P-521"})
    CHECK_FALSE(shake_hands(port, {.version = TLS1_3_VERSION, .groups = expensive}).done);
}

TEST_CASE("a client resumes its TLS session") {
  Fixture f;
  const auto pair = f.cluster.issue("alice", false, true, f.cluster.now_ms);
  const std::string alice = "alice:group-a,group-b";
  const Visit first = visit_server(f, {.version = TLS1_3_VERSION, .certificate = &pair});
  REQUIRE(first.answer == alice);
  SECTION("with its identity, once for each ticket, and without early data") {
    CHECK(SSL_SESSION_get_max_early_data(first.session.get()) == 0);
    const Visit second = resume_visit(f, first);
    CHECK(second.answer == alice);
    CHECK(resume_visit(f, first).answer == "anonymous");
    // The server asks for a second hello, because it refuses the first group.
    CHECK(resume_visit(f, second, {.version = TLS1_3_VERSION, .groups = "P-521:P-256"}).answer == alice);
  }
  SECTION("and a stranger stays a stranger") {
    const Visit again = resume_visit(f, visit_server(f, {.version = TLS1_3_VERSION}));
    CHECK(again.is_resumed);
    CHECK(again.answer == "anonymous");
  }
  SECTION("although an eavesdropper has tried its ticket") {
    const Visit stolen{false, "", {SSL_SESSION_dup(first.session.get()), SSL_SESSION_free}};
    const unsigned char guess[48] = {};
    SSL_SESSION_set1_master_key(stolen.session.get(), guess, 32);
    CHECK(resume_visit(f, stolen).answer.empty());
    // With another hash, OpenSSL looks the ticket up, but then goes on with a full handshake.
    shake_hands(f.server->port(), {}, [&](SSL* ssl) {
      const unsigned char with_sha384[] = {0x13, 0x02};
      SSL_SESSION_set_cipher(stolen.session.get(), SSL_CIPHER_find(ssl, with_sha384));
    });
    SSL_SESSION_set1_master_key(stolen.session.get(), guess, 48);
    CHECK(resume_visit(f, stolen, {.version = TLS1_3_VERSION, .suites = "TLS_AES_256_GCM_SHA384"}).answer ==
          "anonymous");
    CHECK(resume_visit(f, first).answer == alice);
  }
  SECTION("but not with TLS 1.2") {
    const Visit old = visit_server(f, {.version = TLS1_2_VERSION, .certificate = &pair});
    CHECK(old.answer == alice);
    CHECK(resume_visit(f, old, {.version = TLS1_2_VERSION}).answer == "anonymous");
  }
  SECTION("but not after the CA has changed") {
    const Authority other;
    std::filesystem::rename(other.ca.certificate_path, f.cluster.ca.certificate_path);
    std::this_thread::sleep_for(std::chrono::milliseconds(1'100));  // files are checked once a second
    CHECK(resume_visit(f, first).answer == "anonymous");
  }
}

TEST_CASE("a resumed TLS session expires with its certificate") {
  Fixture f;
  const pki::KeyPair pair = f.cluster.issue("alice", false, true, system_clock().unix_ms() - kYearMs + 3'000);
  const Visit first = visit_server(f, {.version = TLS1_3_VERSION, .certificate = &pair});
  const Visit late = resume_visit(f, first, {.version = TLS1_3_VERSION}, [&] {
    const std::int64_t end_ms = *pki::certificate_end_unix_ms(pair.certificate_path);
    std::this_thread::sleep_for(std::chrono::milliseconds(end_ms + 1'100 - system_clock().unix_ms()));
  });
  CHECK(late.is_resumed);
  CHECK_THAT(late.answer, Catch::Contains("has expired"));
  CHECK(resume_visit(f, late).answer == "anonymous");
}

TEST_CASE("our client shows its current certificate instead of resuming a TLS session") {
  Fixture f;
  ClientOptions options;
  options.base_url = "https://127.0.0.1:" + std::to_string(f.server->port());
  options.ca_pem_path = f.cluster.ca.certificate_path;
  options.certificate_pem_path = f.cluster.dir + "/current.crt";
  options.key_pem_path = f.cluster.dir + "/current.key";
  std::shared_ptr<Client> client;
  ClientRequest request;
  request.headers = {{"Connection", "close"}};
  for (const char* name : {"alice", "bob"}) {
    const auto pair = f.cluster.issue(name, false, true, f.cluster.now_ms);
    std::filesystem::rename(pair.certificate_path, options.certificate_pem_path);
    std::filesystem::rename(pair.key_path, options.key_pem_path);
    if (client == nullptr) client = *make_client(options);
    CHECK_THAT(client->send(request)->body, Catch::StartsWith(name));
  }
}

TEST_CASE("our client sends a request whose headers take several TLS records") {
  Fixture f;
  const auto answer = f.ask(f.cluster.ca.certificate_path, {}, "/" + std::string(59'000, 'a'));
  CHECK((answer.ok() && answer->status == 200));
}

TEST_CASE("a client of the cluster is known by its certificate") {
  Fixture f;
  const auto pair = f.cluster.issue("alice", false, true, f.cluster.now_ms);
  const auto answer = f.ask(f.cluster.ca.certificate_path, pair);
  REQUIRE(answer.ok());
  CHECK(answer->body == "alice:group-a,group-b");
}

TEST_CASE("inline PEM text works like PEM files") {
  Fixture f;
  const auto pair = f.cluster.issue("alice", false, true, f.cluster.now_ms);
  ClientOptions options;
  options.base_url = "https://127.0.0.1:" + std::to_string(f.server->port());
  options.ca_pem = *read_file(f.cluster.ca.certificate_path);
  options.certificate_pem = *read_file(pair.certificate_path);
  options.key_pem = *read_file(pair.key_path);
  const auto answer = (*make_client(options))->send({});
  REQUIRE(answer.ok());
  CHECK(answer->body == "alice:group-a,group-b");
}

TEST_CASE("a client that expects a specific subject sends nothing to another server of the same CA") {
  // The server's certificate says: CN server, O group-a and group-b, valid for 127.0.0.1 and node-1.
  Authority cluster;
  pki::CertificateRequest request;
  request.common_name = "server";
  request.organizations = {"group-a", "group-b"};
  request.dns_names = {"node-1"};
  request.server = true;
  const auto pair = *pki::ensure_certificate(cluster.dir, "server", cluster.ca, request, cluster.now_ms);
  std::atomic<int> asked{0};
  ServerOptions server_options;
  server_options.tls = {pair.certificate_path, pair.key_path, cluster.ca.certificate_path, false};
  auto server = *serve(server_options, [&](std::shared_ptr<Exchange> exchange) {
    ++asked;
    whoami(std::move(exchange));
  });
  struct Row {
    const char* host;
    const char* common_name;
    const char* organization;
    bool trusted;
  };
  const Row rows[] = {{"node-1", "server", "group-b", true},
                      {"node-1", "server", "", true},
                      {"node-1", "", "", true},
                      {"node-1", "serve", "group-b", false},
                      {"node-1", "server", "group", false},
                      {"node-2", "server", "group-b", true},
                      {"node-2", "", "", false}};
  int expected = 0;
  for (const Row& row : rows) {
    INFO(row.host << " " << row.common_name << " " << row.organization);
    ClientOptions options;
    options.base_url = std::string("https://") + row.host + ":10250";
    options.connect_to = "127.0.0.1:" + std::to_string(server->port());
    options.ca_pem_path = cluster.ca.certificate_path;
    options.server_common_name = row.common_name;
    options.server_organization = row.organization;
    const auto answer = (*make_client(options))->send({});
    CHECK(answer.ok() == row.trusted);
    if (!answer.ok()) CHECK(answer.error().code == ErrorCode::kUnauthenticated);
    expected += row.trusted ? 1 : 0;
  }
  CHECK(asked == expected);
}

TEST_CASE("a client without a certificate is anonymous, or refused if a certificate is required") {
  Fixture open, closed(true);
  const auto answer = open.ask(open.cluster.ca.certificate_path, {});
  REQUIRE(answer.ok());
  CHECK(answer->body == "anonymous");
  CHECK_FALSE(closed.ask(closed.cluster.ca.certificate_path, {}).ok());
}

TEST_CASE("invalid client certificates are refused") {
  Fixture f;
  const std::string& ca = f.cluster.ca.certificate_path;
  SECTION("of another authority with the same name") {
    const Authority other;
    CHECK_FALSE(f.ask(ca, other.issue("alice", false, true, other.now_ms)).ok());
  }
  SECTION("expired") {
    CHECK_FALSE(f.ask(ca, f.cluster.issue("alice", false, true, f.cluster.now_ms - 2 * kYearMs)).ok());
  }
  SECTION("a server's, used by a client") {
    CHECK_FALSE(f.ask(ca, f.cluster.issue("web", true, false, f.cluster.now_ms)).ok());
  }
  const auto good =
      f.ask(ca, f.cluster.issue("bob", false, true, f.cluster.now_ms));  // the server is unharmed
  REQUIRE(good.ok());
  CHECK(good->body == "bob:group-a,group-b");
}

TEST_CASE("a certificate that expires stops working on an open connection") {
  Fixture f;
  const pki::KeyPair pair = f.cluster.issue("alice", false, true, system_clock().unix_ms() - kYearMs + 4'000);
  ClientOptions options;
  options.base_url = "https://127.0.0.1:" + std::to_string(f.server->port());
  options.ca_pem_path = f.cluster.ca.certificate_path;
  options.certificate_pem_path = pair.certificate_path;
  options.key_pem_path = pair.key_path;
  const auto client = *make_client(options);
  REQUIRE(client->send({})->status == 200);
  const std::int64_t end_ms = *pki::certificate_end_unix_ms(pair.certificate_path);
  std::this_thread::sleep_for(std::chrono::milliseconds(end_ms + 1'100 - system_clock().unix_ms()));
  const auto refused = client->send({});
  REQUIRE(refused.ok());
  CHECK(refused->status == 401);
  CHECK_THAT(refused->body, Catch::Contains("Unauthorized"));
  CHECK_FALSE(client->send({}).ok());
}

TEST_CASE("a client refuses servers that it cannot trust") {
  Fixture f;
  const Authority other;
  const auto wrong_ca = f.ask(other.ca.certificate_path, {});
  REQUIRE_FALSE(wrong_ca.ok());
  CHECK(wrong_ca.error().code == ErrorCode::kUnauthenticated);
  ClientOptions options;
  options.base_url =
      "https://localhost:" + std::to_string(f.server->port());  // the certificate is for 127.0.0.1
  options.ca_pem_path = f.cluster.ca.certificate_path;
  const auto wrong_name = (*make_client(options))->send({});
  REQUIRE_FALSE(wrong_name.ok());
  CHECK(wrong_name.error().code == ErrorCode::kUnauthenticated);
  options.insecure_skip_verify = true;
  CHECK((*make_client(options))->send({}).ok());
}

TEST_CASE("a client does not parse an overlong certificate chain") {
  Authority cluster;
  const auto pair = cluster.issue("server", true, false, cluster.now_ms);
  const std::string issuer = *read_file(cluster.ca.certificate_path);
  for (const int more : {1, 20}) {
    INFO(more);
    std::ofstream shown(pair.certificate_path, std::ios::app);
    for (int i = 0; i < more; ++i) shown << issuer;
    shown.close();
    ServerOptions server_options;
    server_options.tls = {pair.certificate_path, pair.key_path, cluster.ca.certificate_path, false};
    const auto server = *serve(server_options, whoami);
    ClientOptions options;
    options.base_url = "https://127.0.0.1:" + std::to_string(server->port());
    options.ca_pem_path = cluster.ca.certificate_path;
    CHECK((*make_client(options))->send({}).ok() == (more == 1));
    options.insecure_skip_verify = true;  // probes also skip verification
    CHECK((*make_client(options))->send({}).ok() == (more == 1));
  }
}

TEST_CASE("a server reloads a certificate that was renewed on disk") {
  Fixture f;
  const std::string& ca = f.cluster.ca.certificate_path;
  const pki::KeyPair used{f.cluster.dir + "/server.crt", f.cluster.dir + "/server.key"};
  const auto put_in_place = [&](const pki::KeyPair& pair) {
    const auto over = std::filesystem::copy_options::overwrite_existing;
    std::filesystem::copy_file(pair.key_path, used.key_path, over);
    std::filesystem::copy_file(pair.certificate_path, used.certificate_path, over);
  };
  const auto soon = [&](bool trusted) {
    for (int i = 0; i < 500 && f.ask(ca, {}).ok() != trusted; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    return f.ask(ca, {}).ok() == trusted;
  };
  CHECK(soon(true));
  put_in_place(f.cluster.issue("old", true, false, f.cluster.now_ms - 2 * kYearMs));
  CHECK(soon(false));
  put_in_place(f.cluster.issue("new", true, false, f.cluster.now_ms));
  CHECK(soon(true));
}

TEST_CASE("large bodies both ways over TLS") {
  Fixture f;
  const auto big = f.ask(f.cluster.ca.certificate_path, {}, "/big");
  REQUIRE(big.ok());
  CHECK(big->body.size() == 20 * 1024 * 1024);
  const auto posted = f.ask(f.cluster.ca.certificate_path, {}, "/", std::string(3 * 1024 * 1024, 'y'));
  REQUIRE(posted.ok());
  CHECK(posted->body == std::to_string(3 * 1024 * 1024));
  const auto too_large = f.ask(f.cluster.ca.certificate_path, {}, "/", std::string(3 * 1024 * 1024 + 1, 'y'));
  REQUIRE(too_large.ok());
  CHECK(too_large->status == 413);
}

TEST_CASE("records that are written at once keep their order, also on a full socket and with new keys") {
  const Authority cluster;
  const pki::KeyPair pair = cluster.issue("server", true, false, cluster.now_ms);
  int sockets[2];
  REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets) == 0);
  const auto server =
      (*make_tls_context({pair.certificate_path, pair.key_path, "", false}))->accept(sockets[0]);
  const tls::Context context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  const int version = GENERATE(TLS1_2_VERSION, TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(context.get(), version);
  const std::shared_ptr<SSL> client(SSL_new(context.get()), SSL_free);
  SSL_set_fd(client.get(), sockets[1]);
  for (int i = 0; i < 5; ++i) {
    SSL_connect(client.get());
    if (server->handshake() == Transport::Status::kOk) break;
  }
  REQUIRE(SSL_connect(client.get()) == 1);

  std::string text, received;
  while (text.size() < 8'000'000) text += std::to_string(text.size());
  std::size_t sent = 0, taken = 0, full_sockets = 0;
  char bytes[16384];
  for (int step = 0; received.size() < text.size(); ++step) {
    REQUIRE(step < 100'000);
    if (const std::string_view part = std::string_view(text).substr(sent, 131'072); !part.empty()) {
      const auto status = step % 7 < 3 ? server->write_at_once(part, taken) : server->write(part, taken);
      REQUIRE((status == Transport::Status::kOk || status == Transport::Status::kWantWrite));
      full_sockets += status == Transport::Status::kWantWrite ? 1 : 0;
      sent += taken;
    }
    if (version == TLS1_3_VERSION && step % 50 == 49 && step < 1000) {
      REQUIRE(SSL_key_update(client.get(), SSL_KEY_UPDATE_REQUESTED) == 1);
      REQUIRE(SSL_write(client.get(), "x", 1) == 1);
      server->read(bytes, sizeof(bytes), taken);
    }
    if (SSL_read_ex(client.get(), bytes, sizeof(bytes) / 2, &taken) == 1) received.append(bytes, taken);
  }
  CHECK(full_sockets > 10);
  CHECK((received == text));
  for (const int fd : sockets) ::close(fd);
}

TEST_CASE("peers that never shake hands, or speak plain HTTP, are disconnected") {
  Authority cluster;
  const auto pair = cluster.issue("server", true, false, cluster.now_ms);
  ServerOptions options;
  options.tls = {pair.certificate_path, pair.key_path, cluster.ca.certificate_path, false};
  options.header_timeout_ms = 300;
  auto server = serve(options, whoami);
  REQUIRE(server.ok());
  http::testing::RawPeer silent((*server)->port()), plain((*server)->port());
  plain.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n");
  CHECK(!plain.receive_all().contains("HTTP/1.1 200"));
  const auto before = system_clock().now_ms();
  CHECK(silent.receive_all().empty());
  CHECK(system_clock().now_ms() - before < 20'000);  // the server closed before the client timed out
}

// The rest of the record may never arrive. Legitimate clients also send records in pieces.
TEST_CASE("a partial TLS record delays no other client") {
  const std::string record = std::string("\x17\x03\x03\x40\x00", 5) + std::string(1000, 'x');
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    for (const std::size_t size : {3, 5, 6, 1005}) {
      INFO(version << ", " << size << " bytes");
      Fixture f(false, ServerOptions().header_timeout_ms, 1);
      const auto pair = f.cluster.issue("alice", false, true, f.cluster.now_ms);
      const auto send_beginning = [&](SSL* ssl) {
        CHECK(send(SSL_get_fd(ssl), record.data(), size, MSG_NOSIGNAL) == static_cast<ssize_t>(size));
        CHECK(f.ask(f.cluster.ca.certificate_path, pair).ok());
      };
      CHECK(shake_hands(f.server->port(), {.version = version}, send_beginning).done);
      CHECK(shake_hands(f.server->port(), {.version = version, .certificate = &pair}, send_beginning).done);
    }
  }
}

// The server reads ahead, so only the first of these records makes the socket readable.
TEST_CASE("all TLS records of one packet are read") {
  const int version = GENERATE(TLS1_2_VERSION, TLS1_3_VERSION);
  const std::size_t record_bytes = GENERATE(1, 7, 27, 100);
  INFO(version << ", records of " << record_bytes << " bytes");
  Fixture f;
  const auto pair = f.cluster.issue("alice", false, true, f.cluster.now_ms);
  std::string requests;
  for (int i = 0; i < 19; ++i) requests += "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
  requests += "GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";
  std::string answers;
  shake_hands(f.server->port(), {.version = version, .certificate = &pair}, [&](SSL* ssl) {
    const timeval patience{20, 0};
    setsockopt(SSL_get_fd(ssl), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    const auto cork = [&](int on) { setsockopt(SSL_get_fd(ssl), IPPROTO_TCP, TCP_CORK, &on, sizeof(on)); };
    cork(1);
    for (std::size_t at = 0; at < requests.size(); at += record_bytes) {
      const std::string record = requests.substr(at, record_bytes);
      REQUIRE(SSL_write(ssl, record.data(), static_cast<int>(record.size())) > 0);
    }
    cork(0);
    char bytes[4096];
    for (std::size_t size = 0; SSL_read_ex(ssl, bytes, sizeof(bytes), &size) == 1;)
      answers.append(bytes, size);
  });
  int count = 0;
  for (std::size_t at = 0; (at = answers.find("alice:", at)) != std::string::npos; ++at) ++count;
  CHECK(count == 20);
}

TEST_CASE("the threads that serve clients do no handshakes") {
  const auto cpu_ms = [](clockid_t clock) {
    timespec now{};
    clock_gettime(clock, &now);
    return static_cast<double>(now.tv_sec) * 1e3 + static_cast<double>(now.tv_nsec) / 1e6;
  };
  Authority cluster;
  const auto pair = cluster.issue("server", true, false, cluster.now_ms);
  ServerOptions server_options;
  server_options.io_threads = 1;
  server_options.tls = {pair.certificate_path, pair.key_path, cluster.ca.certificate_path, false};
  std::atomic<clockid_t> serving{};
  const auto server = *serve(server_options, [&](std::shared_ptr<Exchange> exchange) {
    clockid_t clock{};
    pthread_getcpuclockid(pthread_self(), &clock);
    serving = clock;
    whoami(std::move(exchange));
  });
  ClientOptions options;
  options.base_url = "https://127.0.0.1:" + std::to_string(server->port());
  options.ca_pem_path = cluster.ca.certificate_path;
  REQUIRE((*make_client(options))->send({}).ok());
  const double thread_before = cpu_ms(serving), all_before = cpu_ms(CLOCK_PROCESS_CPUTIME_ID);
  for (int i = 0; i < 300; ++i) REQUIRE(shake_hands(server->port(), {}).done);
  const double share = (cpu_ms(serving) - thread_before) / (cpu_ms(CLOCK_PROCESS_CPUTIME_ID) - all_before);
  CHECK(share < 0.15);  // the fraction of CPU time would be 0.4 if these threads did the handshakes
}

#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)  // sanitizers add memory overhead
TEST_CASE("unfinished handshakes take little memory, and keep no other client out") {
  const auto resident_bytes = [] {
    std::size_t total = 0, resident = 0;
    std::ifstream("/proc/self/statm") >> total >> resident;
    return resident * 4096;
  };
  Fixture f;
  const std::string half =
      std::string("\x16\x03\x01\x1f\xf0\x01\0\x1f\xec\x03\x03", 11) + std::string(6000, 'x');
  const std::size_t before = resident_bytes();
  std::vector<std::unique_ptr<http::testing::RawPeer>> strangers;
  for (int i = 0; i < 2000; ++i) {
    strangers.push_back(std::make_unique<http::testing::RawPeer>(f.server->port()));
    REQUIRE(strangers.back()->send(half));
  }
  // Without the limits, 2,000 unfinished handshakes take 90 MB.
  CHECK(shake_hands(f.server->port(), {}).done);
  CHECK(resident_bytes() - before < 50'000'000);
}

TEST_CASE("stalled handshakes do not keep out a client with the same address") {
  Fixture f(false, 60'000);
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()),
                                                                  SSL_CTX_free);
  const std::unique_ptr<SSL, decltype(&SSL_free)> ssl(SSL_new(context.get()), SSL_free);
  SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_connect(ssl.get());
  char* hello = nullptr;
  const long size = BIO_get_mem_data(SSL_get_wbio(ssl.get()), &hello);
  std::vector<std::unique_ptr<http::testing::RawPeer>> stalled;
  for (int i = 0; i < 2000; ++i) {
    stalled.push_back(std::make_unique<http::testing::RawPeer>(f.server->port()));
    REQUIRE(stalled.back()->send({hello, static_cast<std::size_t>(size)}));
  }
  const auto began = std::chrono::steady_clock::now();
  CHECK(shake_hands(f.server->port(), {}).done);
  // If handshakes were served in the order of arrival, this client would wait for 20 s.
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(10));
}
#endif

TEST_CASE("a slow machine may begin more concurrent handshakes than there are slots") {
  Fixture f(false, 60'000);  // a long timeout, because sanitizers slow down the handshakes
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()),
                                                                  SSL_CTX_free);
  struct Peer {
    Peer(std::uint16_t port, SSL_CTX* tls) : socket(port), ssl(SSL_new(tls), SSL_free) {
      SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
      BIO_set_mem_eof_return(SSL_get_rbio(ssl.get()), -1);
      SSL_set_connect_state(ssl.get());
    }
    // Advances the handshake, then the request. Returns true once the answer has arrived.
    bool go_on() {
      constexpr std::string_view kRequest = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
      if (!asked) asked = SSL_write(ssl.get(), kRequest.data(), static_cast<int>(kRequest.size())) > 0;
      char* bytes = nullptr;
      const long size = BIO_get_mem_data(SSL_get_wbio(ssl.get()), &bytes);
      socket.send({bytes, static_cast<std::size_t>(size)});
      (void)BIO_reset(SSL_get_wbio(ssl.get()));
      char answer = 0;
      return asked && SSL_read(ssl.get(), &answer, 1) == 1;
    }
    http::testing::RawPeer socket;
    std::unique_ptr<SSL, decltype(&SSL_free)> ssl;
    bool asked = false;
  };
  const auto began = std::chrono::steady_clock::now();
  std::vector<std::unique_ptr<Peer>> peers;
  for (int i = 0; i < 600; ++i) {  // only 500 handshakes can run at once
    peers.push_back(std::make_unique<Peer>(f.server->port(), context.get()));
    CHECK_FALSE(peers.back()->go_on());
  }
  std::this_thread::sleep_for(std::chrono::milliseconds(1500));
  const auto is_answered = [](Peer& peer) {
    for (std::string part = peer.socket.receive(); !part.empty(); part = peer.socket.receive()) {
      BIO_write(SSL_get_rbio(peer.ssl.get()), part.data(), static_cast<int>(part.size()));
      if (peer.go_on()) return true;
    }
    return false;
  };
  // On a busy machine, an answer may take longer than a peer waits for it.
  for (int round = 0; round < 5 && !peers.empty(); ++round)
    std::erase_if(peers, [&](const auto& peer) { return is_answered(*peer); });
  // After Handshakes::kStalledMs, the 100 waiting clients may displace running handshakes.
  const bool was_too_slow = std::chrono::steady_clock::now() - began >= std::chrono::seconds(3);
  CHECK(peers.size() <= (was_too_slow ? 100 : 0));
}

TEST_CASE("the error for an unusable TLS file names the file") {
  Authority cluster;
  const auto pair = cluster.issue("server", true, false, cluster.now_ms);
  const auto other = cluster.issue("other", true, false, cluster.now_ms);
  const std::pair<TlsConfig, std::string> rows[] = {
      {{"/nowhere.crt", pair.key_path, "", false}, "/nowhere.crt"},
      {{pair.certificate_path, "/nowhere.key", "", false}, "/nowhere.key"},
      {{pair.certificate_path, other.key_path, "", false}, other.key_path},
      {{pair.certificate_path, pair.key_path, "/nowhere.ca", false}, "/nowhere.ca"},
  };
  for (const auto& [tls, named] : rows) {
    ServerOptions options;
    options.tls = tls;
    const auto server = serve(options, whoami);
    REQUIRE_FALSE(server.ok());
    CHECK(server.error().message.contains(named));
  }
}

TEST_CASE("many TLS watches can be cancelled at once, and the server shuts down promptly") {
  Fixture f;
  ClientOptions options;
  options.base_url = "https://127.0.0.1:" + std::to_string(f.server->port());
  options.ca_pem_path = f.cluster.ca.certificate_path;
  auto client = std::move(*make_client(options));
  std::stop_source stop;
  std::atomic<int> started{0}, cancelled{0}, ended{0};
  std::vector<std::thread> watchers;
  for (int i = 0; i < 20; ++i) {
    watchers.emplace_back([&, i] {
      ClientRequest request;
      request.target = "/watch";
      request.timeout_ms = 0;
      const auto token = i % 2 == 0 ? stop.get_token() : std::stop_token();
      const auto result = client->stream(
          request, {},
          [&](std::string_view) {
            ++started;
            return true;
          },
          token);
      if (!result.ok() && result.error().code == ErrorCode::kCancelled)
        ++cancelled;
      else
        ++ended;
    });
  }
  while (started < 20) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  stop.request_stop();
  const auto before = system_clock().now_ms();
  while (cancelled < 10 && system_clock().now_ms() - before < 30'000)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  CHECK(cancelled == 10);
  const auto closing = system_clock().now_ms();
  f.server->shutdown(30'000);
  CHECK(system_clock().now_ms() - closing < 20'000);
  for (auto& watcher : watchers) watcher.join();
  CHECK(ended == 10);
}
