#include "services/kubelet/server/reviews.h"

#include <catch2/catch.hpp>

namespace coxswain::kubelet {

TEST_CASE("unauthenticated clients cannot lock out a client that was allowed before") {
  using enum ReviewBook::Step;
  const auto request = [](int host, const char* token, const char* path = "/pods") {
    return http::Request{.path = path,
                         .headers = {{"Authorization", std::string("Bearer ") + token}},
                         .remote_address = "10.0.0." + std::to_string(host) + ":1"};
  };
  ReviewBook book;
  REQUIRE(book.begin(request(0, "good"), 0) == kReview);
  book.end(request(0, "good"), {}, 0);
  int reviews = 0;
  for (int i = 10; i < 2'000; ++i) reviews += book.begin(request(i / 10, "bad"), 0) == kReview ? 1 : 0;
  CHECK(reviews == 64);
  CHECK(book.begin(request(0, "good"), 1'000) == kAllow);
  CHECK(book.begin(request(0, "good", "/healthz"), 1'000) == kRefuse);
  CHECK(book.begin(request(0, "good"), 120'000) == kReview);
  book.end(request(0, "good"), make_error(ErrorCode::kUnavailable, "no answer"), 120'000);
  CHECK(book.begin(request(1, "good"), 120'000) == kReview);  // from the address of an attacker
  book.end(request(1, "good"), make_error(ErrorCode::kUnauthenticated, "revoked"), 120'000);
  CHECK(book.begin(request(1, "good"), 120'000) == kRefuse);
}

TEST_CASE("a certificate alone allows nothing, and one address gets four reviews at a time") {
  const http::Request request{.method = "GET", .path = "/pods", .peer = {"system:node:other", {}}};
  const auto refuse = [](std::string_view, const json::Value& spec) {
    CHECK(spec.get_string("user") == "system:node:other");
    return json::parse(R"({"status":{"allowed":false}})");
  };
  CHECK(review_request(refuse, "n", request).error().code == ErrorCode::kPermissionDenied);
  using enum ReviewBook::Step;
  ReviewBook book;
  for (const auto wanted : {kReview, kReview, kReview, kReview, kRefuse})
    CHECK(book.begin(request, 0) == wanted);
}

}  // namespace coxswain::kubelet
