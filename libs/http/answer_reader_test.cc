#include "libs/http/answer_reader.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::http;

namespace {

// Returns the status, the body and the fate of the connection, or the error.
std::string outcome_of(std::string_view all, std::size_t piece_bytes, std::string_view method = "POST") {
  AnswerReader reader(method);
  std::string body;
  for (std::size_t at = 0; at < all.size(); at += piece_bytes) {
    std::string_view piece = all.substr(at, piece_bytes);
    Result<bool> is_complete = reader.take_head(piece);
    if (is_complete.ok() && *is_complete) is_complete = reader.take_body(piece, body);
    if (!is_complete.ok()) return is_complete.error().message;
    if (*is_complete)
      return std::to_string(reader.response().status) + " " + body +
             (reader.keeps_connection() ? " kept" : " closed");
  }
  return reader.ends_with_connection() ? body + " until the end" : "incomplete";
}

std::string repeated(std::string_view text, int count) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

const std::string kOk = "HTTP/1.1 200 OK\r\n", kChunked = "Transfer-Encoding: chunked\r\n";

}  // namespace

TEST_CASE("an answer is read in pieces of any size") {
  const auto [text, expected] = GENERATE(table<std::string, std::string>({
      {kOk + "content-length: 2\r\n\r\n{}", "200 {} kept"},
      {"HTTP/1.1 200\nContent-Length: 2\n\n{}", "200 {} kept"},
      {kOk + "Content-Length: 2\r\nContent-Length: 2\r\n\r\n{}", "200 {} kept"},
      {kOk + "Content-Length: 0\r\n\r\n", "200  kept"},
      {kOk + kChunked + "Content-Length: 1\r\n\r\n1\r\n{\r\n1\r\n}\r\n0\r\n\r\n", "200 {} kept"},
      {"HTTP/1.1 103 Early\r\nContent-Length: 9\r\n\r\n" + kOk + "Content-Length: 1\r\n\r\nx", "200 x kept"},
      {"HTTP/1.1 204 No Content\r\n" + kChunked + "\r\n", "204  kept"},
      {kOk + "Connection: TE, Close\r\nContent-Length: 2\r\n\r\n{}", "200 {} closed"},
      {"HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\n{}", "200 {} closed"},
      {"HTTP/1.1 101 Switching Protocols\r\n\r\n", "101  closed"},
      {kOk + "\r\n{}", "{} until the end"},
      {kOk, "incomplete"},
      {kOk + "Content-Length: 3\r\n\r\n{}", "incomplete"},
      {kOk + kChunked + "\r\n2\r\n{}\r\n", "incomplete"},
      {"SSH-2.0-OpenSSH 200\r\n", "is not HTTP/1.1"},
      {"HTTP/1.1 2000 OK\r\n", "is not HTTP/1.1"},
      {"HTTP/1.1 099 OK\r\n", "is not HTTP/1.1"},
      {kOk + "Content-Length: -1\r\n\r\n", "has an invalid Content-Length"},
      {kOk + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n{}", "has an invalid Content-Length"},
      {kOk + kChunked + " , gzip\r\n\r\n", "has an unsupported Transfer-Encoding"},
      {kOk + kChunked + "\r\nx\r\n", "has malformed chunks"},
      {kOk + std::string(300'000, ' '), "is too large"},
      {kOk + repeated("a:\n", 2'000), "is too large"},
      {repeated("HTTP/1.1 100 Continue\r\n\r\n", 2'000), "is too large"},
      {kOk + kChunked + "\r\n" + repeated("1;" + std::string(1'000, 'e') + "\r\nx\r\n", 200), "is too large"},
  }));
  CAPTURE(text.substr(0, 120));
  for (const std::size_t piece_bytes : {1U, 7U, 1U << 20}) CHECK(outcome_of(text, piece_bytes) == expected);
}

TEST_CASE("bytes after an answer end its connection") {
  CHECK(outcome_of(kOk + "Content-Length: 2\r\n\r\n{}x", 100) == "200 {} closed");
  CHECK(outcome_of(kOk + kChunked + "\r\n2\r\n{}\r\n0\r\n\r\nx", 100) == "200 {} closed");
}

TEST_CASE("the answer to HEAD has no body") {
  CHECK(outcome_of(kOk + "Content-Length: 2\r\n\r\n", 100, "HEAD") == "200  kept");
}
