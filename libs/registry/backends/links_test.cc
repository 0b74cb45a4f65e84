#include "libs/registry/backends/links.h"

#include <string>
#include <utility>
#include <catch2/catch.hpp>

using namespace coxswain::registry;  // NOLINT: a test

namespace {

const LinkPlaces kPlaces = {"10.0.0.5:80", "api:6443", "/p"};

}  // namespace

TEST_CASE("links to the backend get the prefix of the proxy") {
  const std::pair<const char*, const char*> rows[] = {
      {"/", "/p/"},
      {"/a?b=/c#d", "/p/a?b=/c#d"},
      {"/p/a", "/p/a"},
      {"a/b", "a/b"},
      {"", ""},
      {"mailto:a@b", "mailto:a@b"},
      {"http://10.0.0.5:80/a", "/p/a"},
      {"//10.0.0.5:80/a", "/p/a"},
      {"https://api:6443/a", "https://api:6443/p/a"},
      {"https://example.com/a", "https://example.com/a"},
      {"//example.com/a", "//example.com/a"},
  };
  for (const auto& [link, rewritten] : rows) CHECK(rewrite_link(link, kPlaces) == rewritten);
}

TEST_CASE("a redirect may not lead out of the prefix, however it is spelled") {
  const auto stays = [](const char* link) {
    return stays_below_prefix(rewrite_link(link, kPlaces), "/p/a/b", kPlaces);
  };
  for (const char* link : {"/", "/p", "/x/../y", "c", "../c", "?to=http://x/../..", "http://10.0.0.5:80/a",
                           "https://api:6443/a", "/a%2Fb%20c"}) {
    INFO(link);
    CHECK(stays(link));
  }
  for (const char* link : {"/..",
                           "/p/../api",
                           "/pods",
                           "../../api",
                           "/%2e%2E/api",
                           "//../x",
                           "/x//../..",
                           "/.\t./api",
                           "\\\\evil",
                           " //evil",
                           "//evil/p/",
                           "https://evil/p/",
                           "https:evil",
                           "http://api:6443/p/",
                           "https://api:6443",
                           "https://api:6443@evil/p/",
                           "/../p/a",
                           "/{%2F..%2F..%2Fapi",
                           "%2F{/../api",
                           "/.%2F/../{"}) {
    INFO(link);
    CHECK_FALSE(stays(link));
  }
  CHECK_FALSE(stays_below_prefix("exec", "/p", kPlaces));
}

TEST_CASE("only the links of a page are rewritten") {
  const std::pair<const char*, const char*> changed[] = {
      {R"(<a href="/x">/y</a>)", R"(<a href="/p/x">/y</a>)"},
      {"<IMG alt='/a > b' SRC = '/x'/><form hidden action=/y>",
       "<IMG alt='/a > b' SRC = '/p/x'/><form hidden action=/p/y>"},
      {R"(<script src="/s">"<a href='/x'>"</b></SCRIPT><a href=/y>)",
       R"(<script src="/p/s">"<a href='/x'>"</b></SCRIPT><a href=/p/y>)"},
      {R"(<a href="/x)", R"(<a href="/p/x)"},
  };
  for (const auto& [page, rewritten] : changed) CHECK(rewrite_page(page, kPlaces) == rewritten);
  for (const char* page : {"", "<", "<a", "<a href", "<a href=", "<a =/x>", "<a href=\"", "1 < 2 href=/x",
                           "<!-- <a href=/x> -->", "<div href=/x>", "<a src=/x>", "<script></"}) {
    CHECK(rewrite_page(page, kPlaces) == page);
  }
}

TEST_CASE("a page that would grow too much keeps its links") {
  std::string page;
  for (int i = 0; i < 10'000; ++i) page += "<a href=/>";
  CHECK(rewrite_page(page, kPlaces).has_value());
  CHECK_FALSE(rewrite_page(page, {"", "", std::string(300, 'p')}).has_value());
}
