#include "services/kubelet/server/reviews.h"

#include <catch2/catch.hpp>

namespace coxswain::kubelet {

TEST_CASE("strangers cannot lock out a client that was allowed before") {
  using enum ReviewBook::Step;
  const auto request = [](int host, const char* token, const char* path = "/pods") {
    return http::Request{.path = path,
                         .headers = {{"Authorization", token}},
                         .remote_address = "10.0.0." + std::to_string(host) + ":1"};
  };
  ReviewBook book;
  REQUIRE(book.begin(request(0, "good"), 0) == kReview);
  book.end(request(0, "good"), true, 0);
  int reviews = 0;
  for (int i = 10; i < 2'000; ++i) reviews += book.begin(request(i / 10, "bad"), 0) == kReview ? 1 : 0;
  CHECK(reviews == 64);
  CHECK(book.begin(request(0, "good"), 1'000) == kAllow);
  CHECK(book.begin(request(0, "good", "/healthz"), 1'000) == kRefuse);
  CHECK(book.begin(request(0, "good"), 120'000) == kReview);
}

}  // namespace coxswain::kubelet
