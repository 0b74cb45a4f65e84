// HTTP/2 against a real server. The client writes its frames by hand, so that it can misbehave.
#include <nghttp2/nghttp2.h>
#include <openssl/ssl.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <map>
#include <mutex>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/pki/pki.h"
#include "libs/http/blocking_stream.h"
#include "libs/http/pauses.h"
#include "libs/http/payer.h"
#include "libs/http/test_peer.h"

using namespace coxswain;
using namespace coxswain::http;

namespace h2_test {

std::string big_endian(std::size_t n, int bytes = 4) {
  std::string out;
  while (bytes-- > 0) out += static_cast<char>(n >> (8 * bytes));
  return out;
}

int number(std::string_view bytes) {
  int n = 0;
  for (const char byte : bytes) n = n << 8 | static_cast<unsigned char>(byte);
  return n;
}

std::string frame(int type, int flags, int stream, const std::string& payload = "") {
  return big_endian(payload.size(), 3) + big_endian(type, 1) + big_endian(flags, 1) + big_endian(stream) +
         payload;
}

// Names and values must be shorter than 127 bytes.
std::string fields(const Headers& all) {
  std::string out;
  for (const auto& [name, value] : all)
    out += '\0' + big_endian(name.size(), 1) + name + big_endian(value.size(), 1) + value;
  return out;
}

std::string head(const std::string& method, const std::string& path, const Headers& more = {{"user", "a"}}) {
  return fields({{":method", method}, {":scheme", "https"}, {":authority", "h"}, {":path", path}}) +
         fields(more);
}

constexpr int kEnd = NGHTTP2_FLAG_END_STREAM, kOpen = NGHTTP2_FLAG_END_HEADERS, kWhole = kOpen | kEnd;

struct Served {
  explicit Served(ServerOptions options = {}) {
    std::signal(SIGPIPE, SIG_IGN);
    REQUIRE(mkdtemp(folder.data()) != nullptr);
    pki::CertificateRequest request;
    request.common_name = "server";
    request.server = true;
    const std::int64_t now = system_clock().unix_ms();
    const pki::KeyPair pair =
        *pki::ensure_certificate(folder, "server", *pki::ensure_ca(folder, now), request, now);
    options.tls = {pair.certificate_path, pair.key_path, "", false};
    const auto gate = [](Request& r) {
      return r.path == "/refused" ? GateDecision{Response{403, {}, {}}} : GateDecision{};
    };
    const auto payer = [](const Request& r) { return NamedPayer{find_header(r.headers, "User")}; };
    server = *serve(
        options, [this](std::shared_ptr<Exchange> e) { handle(e); }, gate, payer, Protocols::kHttp1AndHttp2);
  }
  ~Served() {
    server->shutdown(0);
    let_go();
    std::filesystem::remove_all(folder);
  }

  void handle(const std::shared_ptr<Exchange>& exchange) {
    const Request& r = exchange->request();
    if (r.path == "/throw") throw std::runtime_error("planted");
    if (r.path == "/large") {
      Response large{200, {}, {Chunk::of(std::string(1 << 20, 'x'))}};
      return exchange->respond(std::move(large));
    }
    if (r.path == "/") {
      std::string seen = std::string(r.query_value("q")) + r.body;
      for (const auto& [name, value] : r.headers) seen += " " + name + "=" + value;
      return exchange->respond({200, {}, {Chunk::of(seen)}});
    }
    if (r.path == "/turn") return exchange->take_turn(600'000, [] {});
    if (r.path == "/log") allow_pauses(*exchange, 60'000);
    if (r.path != "/silent") exchange->begin(200, {});
    if (r.path == "/log") exchange->write({Chunk::of(std::string(16 << 20, 'x'))});
    if (r.path == "/broken") return (void)exchange->write({Chunk::literal("last ")});
    const std::lock_guard lock(mutex);
    kept.push_back(exchange);
  }
  std::vector<std::shared_ptr<Exchange>> let_go() {
    const std::lock_guard lock(mutex);
    return std::exchange(kept, {});
  }

  std::string folder = std::filesystem::temp_directory_path() / "coxswain-http2-XXXXXX";
  std::unique_ptr<Server> server;
  std::mutex mutex;
  std::vector<std::shared_ptr<Exchange>> kept;
};

struct Client {
  explicit Client(const Served& served, std::size_t window = 1 << 30) : socket(served.server->port()) {
    nghttp2_hd_inflate_new(&inflater);
    SSL_set_fd(ssl, socket.fd());
    SSL_set_alpn_protos(ssl, reinterpret_cast<const unsigned char*>("\2h2"), 3);
    REQUIRE(SSL_connect(ssl) == 1);
    send(NGHTTP2_CLIENT_MAGIC);
    set_window(window);
    send(frame(NGHTTP2_WINDOW_UPDATE, 0, 0, big_endian(1 << 30)));
  }
  ~Client() {
    nghttp2_hd_inflate_del(inflater);
    SSL_free(ssl);
    SSL_CTX_free(context);
  }

  bool send(const std::string& bytes) {
    return SSL_write(ssl, bytes.data(), static_cast<int>(bytes.size())) > 0;
  }
  void set_window(std::size_t bytes) {
    send(frame(NGHTTP2_SETTINGS, 0, 0,
               big_endian(NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 2) + big_endian(bytes)));
  }
  int open(const std::string& block, int flags = kWhole) {
    send(frame(NGHTTP2_HEADERS, flags, last += 2, block));
    return last;
  }
  int get(const std::string& path) { return open(head("GET", path)); }

  // Both return what the stream has received, such as "200 body.", or "200 reset 2.".
  std::string start_of(int stream) {
    while (seen[stream].empty() && read_frame()) continue;
    return seen[stream];
  }
  std::string result(int stream) {
    while (!seen[stream].ends_with('.') && read_frame()) continue;
    return seen[stream];
  }
  bool is_closed_by_server() {
    while (read_frame()) continue;
    return !SSL_want_read(ssl);
  }

  bool read(std::string& bytes) {
    for (std::size_t at = 0, got = 0; at < bytes.size(); at += got)
      if (SSL_read_ex(ssl, bytes.data() + at, bytes.size() - at, &got) != 1) return false;
    return true;
  }

  bool read_frame() {
    std::string start(9, '\0');
    if (!read(start)) return false;
    std::string payload(number(start.substr(0, 3)), '\0');
    if (!read(payload)) return false;
    std::string& text = seen[number(start.substr(5))];
    if (start[3] == NGHTTP2_HEADERS) text += status_in(payload) + " ";
    if (start[3] == NGHTTP2_DATA) text += payload;
    if (start[3] <= NGHTTP2_HEADERS && (start[4] & kEnd) != 0) text += '.';
    if (start[3] == NGHTTP2_RST_STREAM) text += "reset " + std::to_string(number(payload)) + ".";
    if (start[3] == NGHTTP2_GOAWAY) text += "goaway " + std::to_string(number(payload.substr(4, 4))) + ".";
    return true;
  }

  std::string status_in(std::string_view block) {
    std::string status;
    for (int flags = 0; (flags & NGHTTP2_HD_INFLATE_FINAL) == 0;) {
      nghttp2_nv field;
      const ssize_t used = nghttp2_hd_inflate_hd2(
          inflater, &field, &flags, reinterpret_cast<const std::uint8_t*>(block.data()), block.size(), 1);
      REQUIRE(used >= 0);
      block.remove_prefix(used);
      if (status.empty() && (flags & NGHTTP2_HD_INFLATE_EMIT) != 0)
        status.assign(field.value, field.value + field.valuelen);
    }
    nghttp2_hd_inflate_end_headers(inflater);
    return status;
  }

  testing::RawPeer socket;
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  SSL* ssl = SSL_new(context);
  nghttp2_hd_inflater* inflater = nullptr;
  int last = -1;
  std::map<int, std::string> seen;
};

const std::string kEcho = "200  host=h user=a.";

TEST_CASE("HTTP/2: a request that fails leaves the other streams of its connection alone") {
  Served served;
  Client client(served);
  const int watch = client.get("/stream");
  for (const auto& [block, start] :
       Headers{{head("GET", "/?q=a%20b", {{"cookie", "a"}, {"cookie", "b"}}), "200 a b host=h cookie=a; b."},
               {head("HEAD", "/large"), "200 ."},
               {head("HEAD", "/large", {{"authorization", "Bearer "}}), "200 ."},
               {head("GET", "/a "), "reset 1."},
               {head("GET", "/refused"), "403 ."},
               {head("GET", "/throw"), "500 {"},
               {head("GET", "/%zz"), "400 {"},
               {head("GET", "/a b"), "reset 1."},
               {head("GET", "/", {{"x", "a\r\nb: c"}}), "reset 1."},
               {head("GET", "/", {{"upgrade", "websocket"}}), "reset 1."}})
    CHECK_THAT(client.result(client.open(block)), Catch::StartsWith(start));
  CHECK(client.result(client.get("/broken")) == "200 last reset 2.");
  CHECK(client.result(client.get("/large")).size() == (1 << 20) + 5);
  const auto kept = served.let_go();
  kept.at(0)->write({Chunk::literal("a"), Chunk::literal(""), Chunk::literal("b")});
  kept.at(0)->end();
  CHECK(client.result(watch) == "200 ab.");
}

TEST_CASE("HTTP/2: bodies have the gate, the limits and the deadline of HTTP/1.1") {
  ServerOptions options;
  options.max_body_bytes = 10;
  options.body_timeout_ms = 2'000;
  Served served(options);
  Client client(served);
  int stream = client.open(head("POST", "/"), kOpen);
  client.send(frame(NGHTTP2_DATA, 0, stream, "ab") +
              frame(NGHTTP2_HEADERS, kWhole, stream, fields({{"user", "b"}})));
  CHECK(client.result(stream) == "200 ab host=h user=a.");
  stream = client.open(head("POST", "/"), kOpen);
  client.send(frame(NGHTTP2_DATA, kEnd, stream, "eleven byte"));
  CHECK(client.result(stream).starts_with("413"));
  CHECK(client.result(client.open(head("POST", "/", {{"content-length", "11"}}), kOpen)).starts_with("413"));
  CHECK(client.result(client.open(head("POST", "/refused"), kOpen)) == "403 .");
  CHECK(client.result(client.open(head("POST", "/", {{"expect", "100-continue"}}), kOpen))
            .starts_with("100 408"));
  CHECK(client.seen[client.last - 2] == "403 .reset 0.");
}

TEST_CASE("HTTP/2: unfinished bodies and unread answers are charged to their client") {
  ServerOptions options;
  options.max_request_bytes_held = 512 << 10;
  options.max_answer_bytes_held = 4 << 20;
  options.write_stall_timeout_ms = 2'000;
  Served served(options);
  Client client(served, 0);
  const int unread = client.get("/large");
  CHECK(client.start_of(client.get("/large")) == "429 ");
  for (int i = 0; i < 3; ++i)
    client.send(frame(NGHTTP2_DATA, 0, client.open(head("POST", "/"), kOpen), std::string(16 << 10, 'x')));
  CHECK(client.start_of(client.last) == "429 ");
  CHECK(client.result(unread) == "200 reset 2.");
  CHECK(client.start_of(client.get("/large")) == "200 ");
}

TEST_CASE("HTTP/2: each stream takes a slot, and unauthenticated clients get few streams") {
  ServerOptions options;
  options.max_connections = 16;
  Served served(options);
  Client client(served);
  const Headers identity = GENERATE(Headers{}, Headers{{"user", "a"}});
  int open = 0;
  while (client.start_of(client.open(head("GET", "/stream", identity))) == "200 ") ++open;
  CHECK(open == (identity.empty() ? 4 : 14));
  CHECK(client.result(client.last) == "reset 7.");
  Client other(served);
  CHECK(other.result(other.open(head("GET", "/", {{"user", "b"}}))).starts_with("200"));
}

TEST_CASE("HTTP/2: cancelled requests count until their handlers are done, also on other connections") {
  Served served;
  for (int connection = 0; connection < 3; ++connection) {
    Client client(served);
    for (int i = 0; i < 500; ++i)
      client.send(frame(NGHTTP2_RST_STREAM, 0, client.get("/silent"), big_endian(NGHTTP2_CANCEL)));
    CHECK(client.result(client.get("/")).starts_with(connection < 2 ? "200" : "429"));
  }
  {
    const auto kept = served.let_go();
    CHECK(kept.size() == 1024);
    CHECK(kept.at(0)->closed());
  }
  Client client(served);
  CHECK(client.result(client.get("/")) == kEcho);
}

TEST_CASE("HTTP/2: a request that has ended counts while one of its turns is queued") {
  Served served;
  Client client(served);
  for (int i = 0; i < 1024; ++i) client.result(client.get("/turn"));
  CHECK(client.result(client.get("/")).starts_with("429"));
}

TEST_CASE("HTTP/2: a producer of tiny pieces waits after a few of them") {
  Served served;
  Client client(served, 0);
  CHECK(client.start_of(client.get("/stream")) == "200 ");
  const std::shared_ptr<Exchange> exchange = served.let_go().at(0);
  const auto stream = std::make_shared<BlockingStream>(exchange);
  const std::jthread producer([&] {
    while (stream->push("x")) continue;
  });
  std::this_thread::sleep_for(std::chrono::milliseconds(300));
  stream->cancel();
  CHECK(exchange->queued_bytes() < 100);
}

TEST_CASE("HTTP/2: oversized, endless and malformed frames end the connection") {
  ServerOptions options;
  options.header_timeout_ms = 2'000;
  Served served(options);
  // This field of 3,967 bytes is added to the table of HPACK, and each byte 0xbe repeats it.
  const std::string bomb = "\x40\x01x\x7f\x80\x1e" + std::string(3967, 'x') + std::string(10'000, '\xbe');
  for (const auto& [bytes, answer] :
       Headers{{frame(NGHTTP2_HEADERS, kWhole, 3, head("GET", "/") + bomb), "goaway 11."},
               {frame(NGHTTP2_DATA, 0, 1, std::string(20'000, 'x')), "goaway 6."},
               {frame(NGHTTP2_DATA, 0, 0, "x"), "goaway 1."},
               {frame(NGHTTP2_HEADERS, 0, 3, head("GET", "/")), ""}}) {
    Client client(served);
    CHECK(client.start_of(client.get("/stream")) == "200 ");
    client.send(bytes);
    CHECK(client.is_closed_by_server());
    CHECK(client.seen[0] == answer);
  }
  CHECK(Client(served).result(0) == "goaway 0.");  // a client that sends no request
}

TEST_CASE("HTTP/2: the server stops reading from a client that does not read the answers to its pings") {
  Served served;
  Client client(served);
  client.get("/stream");
  client.socket.set_timeout_ms(500);
  std::string pings;
  while (pings.size() < 1 << 20) pings += frame(NGHTTP2_PING, 0, 0, "12345678");
  int megabytes = 0;
  while (megabytes < 200 && client.send(pings)) ++megabytes;
  CHECK(megabytes < 200);
  CHECK(SSL_want_write(client.ssl));
  for (const auto& exchange : served.let_go()) CHECK_FALSE(exchange->closed());
}

TEST_CASE("HTTP/2: uploads go on while the client does not read, and a log may pause") {
  ServerOptions options;
  options.write_stall_timeout_ms = 100;
  Served served(options);
  Client client(served);
  client.get("/log");
  std::this_thread::sleep_for(std::chrono::milliseconds(1'200));  // two checks of the deadlines
  client.send(frame(NGHTTP2_DATA, kEnd, client.open(head("POST", "/silent"), kOpen), "body"));
  std::vector<std::shared_ptr<Exchange>> kept;
  for (int i = 0; i < 3'000 && kept.size() < 2; ++i) {
    for (const auto& exchange : served.let_go()) kept.push_back(exchange);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  REQUIRE(kept.size() == 2);
  CHECK(kept[0]->queued_bytes() > 0);
}

TEST_CASE("HTTP/2: a refused request does not let strangers displace the watches of its connection") {
  ServerOptions options;
  options.max_connections = 4;
  Served served(options);
  Client client(served);
  CHECK(client.start_of(client.get("/stream")) == "200 ");
  CHECK(client.result(client.open(head("GET", "/refused", {}))) == "403 .");
  const Client first(served), second(served), third(served);
  CHECK(client.result(client.get("/")) == kEcho);
}

TEST_CASE("HTTP/2: a stranger pays for declared fields, and may send little before its first request") {
  ServerOptions options;
  options.header_timeout_ms = 600'000;
  options.max_request_bytes_held = 256 << 10;
  Served served(options);
  Client talker(served), user(served), declarer(served);
  for (int i = 0; i < 8; ++i) talker.send(frame(99, 0, 0, std::string(16'000, 'x')));
  CHECK(talker.is_closed_by_server());
  user.send(frame(NGHTTP2_DATA, 0, user.open(head("POST", "/", {}), kOpen), std::string(16 << 10, 'x')));
  CHECK(user.result(user.get("/")) == kEcho);  // the unauthenticated budget is now exhausted
  declarer.open(head("GET", "/") + "\x40\x01x\xff\xff\xff\x02", 0);  // a value of 48 KiB is to follow
  CHECK(declarer.is_closed_by_server());
}

TEST_CASE("HTTP/2: a long answer does not hold up later ones") {
  Served served;
  Client client(served, 0);
  const int large = client.get("/large"), small = client.get("/");
  CHECK(client.start_of(small) == "200 ");
  client.set_window(1 << 30);
  CHECK(client.result(small) == kEcho);
  CHECK(client.seen[large].size() < 100'000);
}

TEST_CASE("HTTP/2: a shutdown ends streams, and lets other requests finish") {
  Served served;
  Client client(served);
  const int slow = client.get("/silent"), watch = client.get("/stream");
  CHECK(client.start_of(watch) == "200 ");
  const auto kept = served.let_go();
  const std::jthread stopping([&] { served.server->shutdown(30'000); });
  CHECK(client.result(watch) == "200 .");
  CHECK(client.result(0) == "goaway 0.");
  kept.at(0)->respond({204, {}, {}});
  CHECK(client.result(slow) == "204 .");
  CHECK(client.is_closed_by_server());
}

}  // namespace h2_test
