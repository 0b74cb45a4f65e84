#include "cli/download.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("a URL in a message has its real host, and no password or token") {
  const std::pair<const char*, const char*> cases[] = {
      {"base/a?b.yaml", "base/a?b.yaml"},
      {"https://jane:secret@example.com:8443/a", "https://example.com:8443/a"},
      {"https://secret@[::1]/a", "https://[::1]/a"},
      {"https://jane:se/cret@example.com/a", "https://example.com/a"},
      {"https://jane:se?cret@example.com/a", "https://example.com/a"},
      {"https://example.com/a?token=secret&ref=v1", "https://example.com/a?ref=v1"},
      {"https://example.com/a@1.0/b", "https://example.com/a@1.0/b"},
      {"https://evil.example:443/a@github.com/b", "https://evil.example:443/a@github.com/b"},
  };
  for (const auto& [url, shown] : cases) CHECK(cli::without_password(url) == shown);
}

TEST_CASE("the error of a download has no password") {
  for (const char* url : {"http://jane:secret@127.0.0.1:1/a", "http://jane:secret/more@127.0.0.1:1/a"}) {
    const auto text = cli::download(url);
    REQUIRE(!text.ok());
    CHECK_THAT(text.error().message, Catch::Contains("127.0.0.1:1") && !Catch::Contains("secret"));
  }
}
