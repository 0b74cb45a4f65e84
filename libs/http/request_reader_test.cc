// Tests the protocol without sockets. Each row is fed whole, byte by byte, and split at every position, and
// must always give the same result.
#include "libs/http/request_reader.h"

#include <catch2/catch.hpp>

#include "libs/http/gzip.h"

using namespace coxswain;
using namespace coxswain::http;

namespace {

using State = RequestReader::State;

constexpr ReaderLimits kLimits{512, 64};

// Returns the parse result as text: "GET /p?a=b [body] keep" per request, then the final state.
std::string outcome(const std::vector<std::string_view>& pieces) {
  RequestReader reader(kLimits);
  std::string out;
  for (const std::string_view piece : pieces) {
    State state = reader.feed(piece);
    while (state == State::kHead || state == State::kRequest || state == State::kContinue) {
      if (state == State::kHead) {
        state = reader.step();
        continue;
      }
      if (state == State::kContinue) {
        out += "100; ";
        state = reader.step();
        continue;
      }
      const Request request = reader.take_request();
      out += request.method + " " + request.path;
      for (const auto& [name, value] : request.query) out += "?" + name + "=" + value;
      out += " [" + request.body + "]" + (reader.keep_alive() ? "" : " close") + "; ";
      reader.next();
      state = reader.buffered() > 0 ? reader.step() : State::kNeedMore;
    }
    if (state == State::kError) return out + std::to_string(reader.error_status());
  }
  return out + (reader.idle() ? "idle" : "more");
}

struct Row {
  std::string name;
  std::string bytes;
  std::string expected;
};

std::string post(const std::string& headers, const std::string& body) {
  return "POST /p HTTP/1.1\r\nHost: h\r\n" + headers + "\r\n" + body;
}

std::vector<Row> good_rows() {
  return {
      {"nothing", "", "idle"},
      {"plain", "GET / HTTP/1.1\r\nHost: h\r\n\r\n", "GET / []; idle"},
      {"half", "GET / HTTP/1.1\r\nHost:", "more"},
      {"query", "GET /a%2Fb?x=1&y=%20z+w&flag& HTTP/1.1\r\nHost: h\r\n\r\n",
       "GET /a%2Fb?x=1?y= z w?flag= []; idle"},
      {"absolute form", "GET http://h:1/a?b=c HTTP/1.1\r\nHost: h\r\n\r\n", "GET /a?b=c []; idle"},
      {"absolute without path", "GET https://h HTTP/1.1\r\nHost: h\r\n\r\n", "GET / []; idle"},
      {"1.0 closes", "GET / HTTP/1.0\r\n\r\n", "GET / [] close; idle"},
      {"1.0 keep-alive", "GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", "GET / []; idle"},
      {"close", "GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n", "GET / [] close; idle"},
      {"length", post("Content-Length: 3\r\n", "abc"), "POST /p [abc]; idle"},
      {"length, short", post("Content-Length: 3\r\n", "ab"), "more"},
      {"chunked", post("Transfer-Encoding: chunked\r\n", "2\r\nab\r\n1;x=y\r\nc\r\n0\r\n\r\n"),
       "POST /p [abc]; idle"},
      {"chunked, trailer", post("Transfer-Encoding: chunked\r\n", "1\r\na\r\n0\r\nX: y\r\n\r\n"),
       "POST /p [a]; idle"},
      {"chunked, empty", post("Transfer-Encoding: chunked\r\n", "0\r\n\r\n"), "POST /p []; idle"},
      {"chunked, not ended", post("Transfer-Encoding: chunked\r\n", "0\r\n"), "more"},
      {"chunked, extensions", post("Transfer-Encoding: chunked\r\n", "001 ;x=\"y;z\"\r\na\r\n0;\r\n\r\n"),
       "POST /p [a]; idle"},
      {"Chunked in capitals", post("transfer-encoding: CHUNKED\r\n", "1\r\na\r\n0\r\n\r\n"),
       "POST /p [a]; idle"},
      {"pipelined", post("Content-Length: 1\r\n", "a") + "GET /2 HTTP/1.1\r\nHost: h\r\n\r\n",
       "POST /p [a]; GET /2 []; idle"},
      {"body at the limit", post("Content-Length: 64\r\n", std::string(64, 'x')),
       "POST /p [" + std::string(64, 'x') + "]; idle"},
      {"header at the limit", "GET / HTTP/1.1\r\nHost: h\r\nA: " + std::string(480, 'x') + "\r\n\r\n",
       "GET / []; idle"},
      {"empty line first", "\r\nGET / HTTP/1.1\r\nHost: h\r\n\r\n", "GET / []; idle"},
      {"empty line behind a body",
       post("Content-Length: 1\r\n", "a") + "\r\nGET /2 HTTP/1.1\r\nHost: h\r\n\r\n",
       "POST /p [a]; GET /2 []; idle"},
      {"own method", "FETCH / HTTP/1.1\r\nHost: h\r\n\r\n", "FETCH / []; idle"},
  };
}

std::vector<Row> bad_rows() {
  const std::string big(65, 'x');
  return {
      {"no HTTP", "hello\r\n\r\n", "400"},
      {"TLS to a plain port", std::string("\x16\x03\x01\x02\x00\x01\x00", 7), "400"},
      {"two empty lines", "\r\n\r\nGET / HTTP/1.1\r\nHost: h\r\n\r\n", "400"},
      {"no version", "GET /\r\n\r\n", "400"},
      {"half a version", "GET / H\r\n\r\n", "400"},
      {"version", "GET / HTTP/2.0\r\nHost: h\r\n\r\n", "400"},
      {"space before colon", "GET / HTTP/1.1\r\nHost : h\r\n\r\n", "400"},
      {"control character", std::string("GET / HTTP/1.1\r\nHost: h\r\nA: \x01\r\n\r\n"), "400"},
      {"bad escape", "GET /?a=%4 HTTP/1.1\r\nHost: h\r\n\r\n", "400"},
      {"star", "OPTIONS * HTTP/1.1\r\nHost: h\r\n\r\n", "400"},
      {"no host", "GET / HTTP/1.1\r\n\r\n", "400"},
      {"two hosts", "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n", "400"},
      {"length and chunked", post("Content-Length: 1\r\nTransfer-Encoding: chunked\r\n", "0\r\n\r\n"), "400"},
      {"chunked and length", post("Transfer-Encoding: chunked\r\nContent-Length: 1\r\n", "0\r\n\r\n"), "400"},
      {"two lengths", post("Content-Length: 1\r\nContent-Length: 2\r\n", "ab"), "400"},
      {"list of lengths", post("Content-Length: 1, 2\r\n", "ab"), "400"},
      {"negative length", post("Content-Length: -1\r\n", ""), "400"},
      {"length with plus", post("Content-Length: +1\r\n", "a"), "400"},
      {"huge length", post("Content-Length: 99999999999999999999999\r\n", ""), "400"},
      {"coding but chunked", post("Transfer-Encoding: gzip\r\n", "GET /smuggled HTTP/1.1\r\nHost: h\r\n\r\n"),
       "501"},
      {"coding before chunked", post("Transfer-Encoding: gzip, chunked\r\n", "0\r\n\r\n"), "501"},
      {"coding after chunked", post("Transfer-Encoding: chunked, identity\r\n", "0\r\n\r\n"), "501"},
      {"chunked twice", post("Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n", "0\r\n\r\n"),
       "400"},
      {"chunked in 1.0", "POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", "400"},
      {"chunk size", post("Transfer-Encoding: chunked\r\n", "zz\r\n"), "400"},
      {"chunk size, negative", post("Transfer-Encoding: chunked\r\n", "-1\r\na\r\n0\r\n\r\n"), "400"},
      {"chunk size, huge", post("Transfer-Encoding: chunked\r\n", "fffffffffffffffff\r\n"), "400"},
      {"chunk size, none", post("Transfer-Encoding: chunked\r\n", "\r\na\r\n0\r\n\r\n"), "400"},
      {"chunk size, line feed only", post("Transfer-Encoding: chunked\r\n", "1\na\r\n0\r\n\r\n"), "400"},
      {"extension with a line feed", post("Transfer-Encoding: chunked\r\n", "1;x\na\r\n0\r\n\r\n"), "400"},
      {"trailer with a line feed", post("Transfer-Encoding: chunked\r\n", "0\r\nA: b\n\r\n"), "400"},
      {"endless extension", post("Transfer-Encoding: chunked\r\n", "1;" + std::string(600, 'x')), "431"},
      {"endless trailer", post("Transfer-Encoding: chunked\r\n", "0\r\nA: " + std::string(600, 'x')), "431"},
      {"chunk longer than said", post("Transfer-Encoding: chunked\r\n", "1\r\nabc\r\n0\r\n\r\n"), "400"},
      {"length too large", post("Content-Length: 65\r\n", ""), "413"},
      {"chunks too large",
       post("Transfer-Encoding: chunked\r\n",
            "20\r\n" + big.substr(0, 32) + "\r\n21\r\n" + big.substr(0, 33) + "\r\n0\r\n\r\n"),
       "413"},
      {"header too large", "GET / HTTP/1.1\r\nHost: h\r\nA: " + std::string(600, 'x') + "\r\n\r\n", "431"},
      {"header one byte too large", "GET / HTTP/1.1\r\nHost: h\r\nA: " + std::string(481, 'x') + "\r\n\r\n",
       "431"},
      {"endless header", "GET /" + std::string(600, 'x'), "431"},
      {"expectation", post("Expect: 200-ok\r\nContent-Length: 1\r\n", "a"), "417"},
      {"second request bad", "GET / HTTP/1.1\r\nHost: h\r\n\r\nnonsense\r\n\r\n", "GET / []; 400"},
  };
}

void check_row(const Row& row) {
  INFO(row.name);
  const std::string_view bytes = row.bytes;
  CHECK(outcome({bytes}) == row.expected);
  std::vector<std::string_view> single;
  for (std::size_t i = 0; i < bytes.size(); ++i) single.push_back(bytes.substr(i, 1));
  CHECK(outcome(single) == row.expected);
  for (std::size_t i = 1; i < bytes.size(); ++i) {
    INFO("split at " << i);
    const std::string got = outcome({bytes.substr(0, i), bytes.substr(i)});
    CHECK(got == row.expected);
    if (got != row.expected) break;
  }
}

}  // namespace

TEST_CASE("requests are parsed however their bytes are split") {
  for (const Row& row : good_rows()) check_row(row);
}

TEST_CASE("bad requests are refused however their bytes are split") {
  for (const Row& row : bad_rows()) check_row(row);
}

TEST_CASE("bare line feeds never make a request") {
  const std::string bytes = "GET / HTTP/1.1\nHost: h\n\n";
  CHECK(outcome({bytes}) == "400");
  for (std::size_t i = 1; i < bytes.size(); ++i)
    CHECK(!outcome({bytes.substr(0, i), bytes.substr(i)}).contains("GET"));
}

TEST_CASE("100 Continue is asked for once, and only while the body is missing") {
  const std::string head = post("Expect: 100-continue\r\nContent-Length: 3\r\n", "");
  CHECK(outcome({head}) == "100; more");
  CHECK(outcome({head, "ab", "c"}) == "100; POST /p [abc]; idle");
  CHECK(outcome({head + "abc"}) == "POST /p [abc]; idle");
  CHECK(outcome({post("Expect: 100-continue\r\nContent-Length: 9999\r\n", "")}) ==
        "413");  // refused before the body is sent
}

TEST_CASE("a query has at most 1,000 parameters") {
  std::string path;
  std::vector<std::pair<std::string, std::string>> query;
  std::string many;
  for (int i = 0; i < 999; ++i) many += "a&";
  CHECK(parse_target("/p?" + many + "a", path, query));
  CHECK(query.size() == 1000);
  CHECK_FALSE(parse_target("/p?" + many + "a&a", path, query));
}

TEST_CASE("gzip bodies are inflated within the limit") {
  const auto unpacked = [](std::string encoding, std::string body) {
    Request request;
    request.headers = {{"content-encoding", std::move(encoding)}};
    request.body = std::move(body);
    const Result<void> done = unpack_body(request, 64);
    return done.ok() ? request.body : std::string(to_string(done.error().code));
  };
  CHECK(unpacked("gzip", gzip("hello", 9)) == "hello");
  CHECK(unpacked("GZIP", gzip(std::string(64, 'x'), 9)) == std::string(64, 'x'));
  CHECK(unpacked("identity", "hello") == "hello");
  CHECK(unpacked("gzip", gzip(std::string(100'000, '\0'), 9)) == to_string(ErrorCode::kResourceExhausted));
  CHECK(unpacked("gzip", "abc") == to_string(ErrorCode::kInvalidArgument));
  CHECK(unpacked("br", "a") == to_string(ErrorCode::kUnimplemented));
}

TEST_CASE("an answer is compressed piece by piece, as long as there is room for the output") {
  std::vector<Chunk> body;
  std::string text;
  std::uint32_t random = 1;
  for (int i = 0; i < 3'000; ++i) {  // 3 MB of nearly incompressible data
    std::string piece(1'000, ' ');
    for (char& c : piece) c = static_cast<char>((random = random * 1664525 + 1013904223) >> 24);
    text += piece;
    body.push_back(Chunk::of(std::move(piece)));
  }
  std::size_t most = 0;
  const auto up_to = [&most](std::size_t room) {
    return [&most, room](std::size_t bytes) {
      most = bytes;
      return bytes <= room;
    };
  };
  const auto pack = [&](std::size_t room, std::size_t expected_slices, std::string_view encoding) {
    ResponsePacker packer({200, {}, body}, up_to(room));
    std::size_t slices = 1;
    while (packer.pack_slice()) ++slices;
    CHECK(slices == expected_slices);
    const Response response = packer.take();
    CHECK(find_header(response.headers, "Content-Encoding") == encoding);
    std::string bytes;
    for (const Chunk& chunk : response.body) bytes += chunk.bytes;
    return bytes;
  };
  const std::string packed = pack(4'000'000, 12, "gzip");
  CHECK(packed.size() + body.size() * sizeof(Chunk) == most);
  CHECK(gunzip(packed, 4'000'000).value() == text);
  CHECK(pack(1'000'000, 4, "") == text);
  CHECK(most < 1'500'000);
}

TEST_CASE("the headers are available before the body, and the caller may lower the body limit") {
  const std::string head = post("X-A: 1\r\nContent-Length: 30\r\n", "");
  RequestReader reader(kLimits);
  REQUIRE(reader.feed(head) == State::kHead);
  CHECK(reader.head().path == "/p");
  CHECK(find_header(reader.head().headers, "x-a") == "1");
  SECTION("enough") {
    CHECK(reader.step_with_limit(30) == State::kNeedMore);
    CHECK(reader.feed(std::string(30, 'x')) == State::kRequest);
  }
  SECTION("too long for this one") {
    CHECK(reader.step_with_limit(29) == State::kError);
    CHECK(reader.error_status() == 413);
  }
}

TEST_CASE("a lower limit holds for chunks, too") {
  RequestReader reader(kLimits);
  REQUIRE(reader.feed(post("Transfer-Encoding: chunked\r\n", "3\r\nabc\r\n3\r\nabc\r\n0\r\n\r\n")) ==
          State::kHead);
  CHECK(reader.step_with_limit(5) == State::kError);
  CHECK(reader.error_status() == 413);
}

TEST_CASE("a trailer adds nothing to the headers") {
  RequestReader reader(kLimits);
  State state = reader.feed(post("Transfer-Encoding: chunked\r\n", "0\r\nImpersonate-User: x\r\n\r\n"));
  while (state == State::kHead) state = reader.step();
  REQUIRE(state == State::kRequest);
  CHECK(find_header(reader.take_request().headers, "Impersonate-User").empty());
}

TEST_CASE("bytes after a complete request wait for next()") {
  RequestReader reader(kLimits);
  REQUIRE(reader.feed("GET /1 HTTP/1.1\r\nHost: h\r\n\r\n") == State::kHead);
  REQUIRE(reader.step() == State::kRequest);
  reader.feed_later("GET /2 HTTP/1.1\r\nHost: h\r\n\r\n");
  CHECK(reader.take_request().path == "/1");
  reader.next();
  REQUIRE(reader.step() == State::kHead);
  REQUIRE(reader.step() == State::kRequest);
  CHECK(reader.take_request().path == "/2");
}

TEST_CASE("the memory of a parsed header counts until the request is answered") {
  constexpr std::size_t kFields = 900;
  std::string target = "/?a", headers = "Host: h\r\n";
  for (std::size_t i = 1; i < kFields; ++i) {
    target += "&a";
    headers += "a:\r\n";
  }
  RequestReader reader({64 * 1024, 1024});
  REQUIRE(reader.feed("GET " + target + " HTTP/1.1\r\n" + headers + "\r\n") == State::kHead);
  CHECK(reader.held_bytes() > 2 * kFields * 100);
  REQUIRE(reader.step() == State::kRequest);
  const Request request = reader.take_request();
  CHECK(request.query.size() == kFields);
  CHECK(reader.held_bytes() > 2 * kFields * 100);
  reader.next();
  CHECK(reader.held_bytes() == 0);
}
