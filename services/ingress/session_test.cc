#include "services/ingress/session.h"

#include <catch2/catch.hpp>

#include <utility>

using namespace coxswain;
using namespace coxswain::ingress;

namespace {

const std::string kGet = "GET / HTTP/1.1\r\nHost: a\r\n", kPost = "POST / HTTP/1.1\r\nHost: a\r\n";
const std::string kOk = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
const std::string kUpgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n";

// The host "a" has two endpoints.
struct Talk : Session {
  Talk() : Session({"198.51.100.7", 80, false}, 1) {
    table.sites["a"] = {
        .ns = "a",
        .fallback = std::make_shared<std::vector<Endpoint>>(std::vector<Endpoint>{{1, 80}, {2, 80}})};
  }
  // These functions send bytes, and return the bytes that the other side receives.
  std::string client(const std::string& bytes) {
    from_client += bytes;
    advance(table);
    return std::exchange(to_backend, {});
  }
  std::string backend(const std::string& bytes) {
    from_backend += bytes;
    advance(table);
    return std::exchange(to_client, {});
  }
  Table table;
};

}  // namespace

TEST_CASE("an ambiguous request reaches no backend") {
  const std::vector<std::string> heads{kPost + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n",
                                       kPost + "Content-Length: 1\r\nContent-Length: 1\r\n",
                                       kPost + "Content-Length: +1\r\n",
                                       kPost + "Content-Length: 1, 1\r\n",
                                       kPost + "Content-Length: 18446744073709551617\r\n",
                                       kPost + "Content-Length : 1\r\n",
                                       kPost + "Transfer-Encoding: gzip, chunked\r\n",
                                       kPost + "Transfer-Encoding:\vchunked\r\n",
                                       kPost + "X: a\r\n Transfer-Encoding: chunked\r\n",
                                       kPost + "X: a\nContent-Length: 1\r\n",
                                       kPost + "X: a\rContent-Length: 1\r\n",
                                       kPost + "Transfer-Encoding: chunked\r\n\r\n1\nx",
                                       "POST / HTTP/1.0\r\nHost: a\r\nTransfer-Encoding: chunked\r\n",
                                       kGet + "Host: b\r\n",
                                       kGet + "Connection: " + std::string(32, ',') + "\r\n",
                                       "GET / HTTP/1.1\r\n",
                                       "GET / HTTP/1.1\r\nHost: a:x@b\r\n",
                                       "GET /a b HTTP/1.1\r\nHost: a\r\n",
                                       "GET /x/../y HTTP/1.1\r\nHost: a\r\n",
                                       "GET /x/%2e%2E%2fy HTTP/1.1\r\nHost: a\r\n",
                                       "GET /x/..;/y HTTP/1.1\r\nHost: a\r\n",
                                       kGet + "X: " + std::string(kLongestHead, 'x') + "\r\n"};
  for (const std::string& head : heads) {
    INFO(head.substr(0, 100));
    Talk talk;
    CHECK(talk.client(head + "\r\n" + kGet + "\r\n").empty());
    CHECK(talk.to_client.starts_with("HTTP/1.1 4"));
    CHECK(talk.finished());
  }
}

TEST_CASE("the proxy writes the forwarding and framing headers itself") {
  CHECK(Talk().client("POST http://A.:80/x?y=%20 HTTP/1.1\r\nHost: b\r\nX-Forwarded-For: "
                      "1\r\nX_Forwarded.Proto: https\r\n"
                      "Forwarded: for=1\r\nConnection: upgrade, x-hop, transfer-encoding\r\nX-Hop: "
                      "1\r\nUpgrade: h2c\r\nAccept: */*\r\n"
                      "Transfer-Encoding: Chunked\r\n\r\n02;x\r\nab\r\n0\r\nX-Real-IP: 1\r\n\r\n" +
                      kGet + "\r\n") ==
        "POST /x?y=%20 HTTP/1.1\r\nHost: A.:80\r\nAccept: */*\r\nTransfer-Encoding: "
        "chunked\r\nX-Forwarded-For: 198.51.100.7\r\n"
        "X-Real-IP: 198.51.100.7\r\nX-Forwarded-Host: A.:80\r\nX-Forwarded-Port: 80\r\nX-Forwarded-Proto: "
        "http\r\nCDN-Loop: coxswain-ingress\r\n\r\n2\r\nab\r\n0\r\n\r\n");
}

TEST_CASE("a request that loops through the proxy is refused") {
  std::string request = kGet + "Connection: cdn-loop\r\n\r\n";
  for (int pass = 0; pass < 5; ++pass) request = Talk().client(request);
  REQUIRE(!request.empty());
  Talk talk;
  CHECK(talk.client(request).empty());
  CHECK(talk.to_client.starts_with("HTTP/1.1 508"));
}

TEST_CASE("a backend connection is reused, and a request is retried once if the backend closes it") {
  Talk talk;
  const std::string request = talk.client(kGet + "\r\n");
  CHECK(talk.backend(kOk) == "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: keep-alive\r\n\r\nok");
  CHECK(talk.client(kGet + "\r\n") == request);
  CHECK(talk.link() == 1);
  talk.backend_ended(true);
  CHECK(talk.client("") == request);
  CHECK(talk.link() == 2);
  talk.backend_ended(true);
  CHECK(talk.backend("").starts_with("HTTP/1.1 502"));
}

TEST_CASE("extra bytes after a backend's response are not used as the next response") {
  Talk talk;
  talk.client(kGet + "\r\n" + kGet + "\r\n");
  CHECK(talk.backend(kOk + "HTTP/1.1 200 Forged\r\n\r\n").ends_with("ok"));
  CHECK(talk.link() == 2);
}

TEST_CASE("a complete response gets a last chunk, and a truncated response does not") {
  for (const bool in_order : {true, false}) {
    Talk talk;
    talk.client(kGet + "\r\n");
    CHECK(talk.backend("HTTP/1.0 200 OK\n\nab")
              .ends_with("chunked\r\nConnection: keep-alive\r\n\r\n2\r\nab\r\n"));
    talk.backend_ended(in_order);
    CHECK(talk.backend("") == (in_order ? "0\r\n\r\n" : ""));
    CHECK(talk.finished() == !in_order);
  }
  Talk talk;
  talk.client("HEAD / HTTP/1.1\r\nHost: a\r\n\r\n");
  CHECK_THAT(talk.backend("HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n"),
             Catch::Contains("Content-Length: 7"));
  CHECK(talk.client("GET / HTTP/1.0\r\nHost: a\r\n\r\n").starts_with("GET"));
  CHECK(talk.backend("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n")
            .ends_with("close\r\n\r\nx"));
}

TEST_CASE("the proxy tunnels bytes only after both sides have agreed to a WebSocket") {
  Talk talk;
  CHECK(talk.client(kGet + kUpgrade + "early").ends_with("\r\n\r\n"));
  CHECK(talk.backend("HTTP/1.1 101 Switching\r\n" + kUpgrade + "hello").ends_with(kUpgrade + "hello"));
  CHECK(talk.client("") == "early");
  Talk unasked;
  unasked.client(kGet + "\r\n");
  CHECK(unasked.backend("HTTP/1.1 101 Switching\r\n" + kUpgrade).starts_with("HTTP/1.1 502"));
}

TEST_CASE("a receiver that does not read applies back-pressure to the sender") {
  Talk talk;
  talk.client(kPost + "Content-Length: 1000000000\r\n\r\n");
  talk.backend("HTTP/1.1 200 OK\r\n\r\n");
  for (int i = 0; i < 100; ++i) {
    if (talk.wants_client_bytes()) talk.from_client.append(kBufferBytes, 'x');
    if (talk.wants_backend_bytes()) talk.from_backend.append(kBufferBytes, 'x');
    talk.advance(talk.table);
  }
  CHECK(talk.from_client.size() + talk.to_backend.size() + talk.from_backend.size() + talk.to_client.size() <
        5 * kBufferBytes);
}

TEST_CASE("the proxy answers by itself when no backend can") {
  Talk talk;
  talk.client("GET / HTTP/1.1\r\nHost: b\r\n\r\n");
  CHECK(talk.backend("").starts_with("HTTP/1.1 404"));
  talk.client(kGet + "\r\n");
  const Endpoint first = talk.endpoint();
  talk.backend_unreachable();
  CHECK(talk.endpoint() != first);
  talk.backend_unreachable();
  CHECK(talk.backend("").starts_with("HTTP/1.1 502"));
  talk.client(kGet + "\r\n");
  talk.time_out();
  CHECK(talk.backend("").starts_with("HTTP/1.1 504"));
  talk.certified_ns = "other";
  talk.client(kGet + "\r\n");
  CHECK(talk.backend("").starts_with("HTTP/1.1 421"));
  // The body of a refused request must not be read as the next one.
  CHECK(talk.client(kPost + "Content-Length: 100\r\n\r\n" + kGet + "\r\n").empty());
  CHECK(talk.finished());
}
