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

TEST_CASE("the api-server needs a role, unless an earlier release answers the review") {
  const http::Request command{.method = "GET",
                              .path = "/exec/a/b/c",
                              .headers = {{"Upgrade", "websocket"}},
                              .peer = {"kube-apiserver-kubelet-client", {}}};
  const auto review = [](const http::Request& request, const std::string& status) {
    return review_request(
        [&](std::string_view, const json::Value&) { return json::parse("{\"status\":" + status + "}"); }, "n",
        request);
  };
  CHECK(review(command, R"({"allowed":true})").ok());
  CHECK(review(command, R"({"allowed":false})").ok());
  CHECK(review(command, R"({"denied":true})")
            .error()
            .message.ends_with("verb=create, resource=nodes, subresource(s)=[proxy])"));
  CHECK_FALSE(
      review({.method = "GET", .path = "/pods", .headers = {{"Authorization", "Bearer t"}}},
             R"({"allowed":true,"authenticated":true,"user":{"username":"kube-apiserver-kubelet-client"}})")
          .ok());
}

TEST_CASE("requests of api-servers share a review, and only a denial ends their permission") {
  using enum ApiServerReviews::Step;
  const http::Request log{.method = "GET", .path = "/containerLogs/a/b/c"};
  const Error no_answer = make_error(ErrorCode::kUnavailable, "no answer");
  ApiServerReviews reviews;
  CHECK(reviews.begin(log, nullptr, 0) == kReview);
  CHECK(reviews.begin({.method = "GET", .path = "/containerLogs/d/e/f"}, nullptr, 0) == kWait);
  CHECK(reviews.end(log, {}, 0).waiting.size() == 2);
  CHECK(reviews.begin(log, nullptr, 1) == kAllow);
  CHECK(reviews.begin({.method = "POST", .path = "/exec/a/b/c"}, nullptr, 1) == kReview);
  const auto is_allowed_after = [&](const Error& error, std::int64_t now_ms) {
    CHECK(reviews.begin(log, nullptr, now_ms) == kReview);
    return reviews.end(log, error, now_ms).allowed.ok();
  };
  CHECK(is_allowed_after(no_answer, 120'000));
  CHECK_FALSE(is_allowed_after(make_error(ErrorCode::kPermissionDenied, "revoked"), 240'000));
  CHECK_FALSE(is_allowed_after(no_answer, 240'000));
}

}  // namespace coxswain::kubelet
