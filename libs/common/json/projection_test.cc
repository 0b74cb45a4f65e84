#include "libs/common/json/projection.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

TEST_CASE("a projection keeps the chosen fields") {
  const struct {
    std::string paths, text, kept;
  } cases[] = {
      {"a", "{}", "{}"},
      {"c a", R"({"a":{"x":[1]},"b":"}","c":null,"aa":2})", R"({"a":{"x":[1]},"c":null})"},
      {"a.x", R"({"x":1,"a":{"y":{"x":1},"x":"\""}})", R"({"a":{"x":"\""}})"},
      {"a.x b", R"({"a":[{"x":1,"y":2},{"y":3},{},4,[{"y":5}]],"b":6})",
       R"({"a":[{"x":1},{},{},4,[{"y":5}]],"b":6})"},
      {"a.x b.x c", R"({"a":[],"b":"text","c":1})", R"({"a":[],"b":"text","c":1})"},
      {"a.x a b b.x", R"({"a":{"y":1},"b":{"y":2}})", R"({"a":{"y":1},"b":{"y":2}})"},
  };
  for (const auto& c : cases) {
    coxswain::json::Projection projection;
    for (const std::string& path : coxswain::split(c.paths, ' ')) projection.add(path);
    std::string out;
    projection.copy(c.text, out);
    CHECK(out == c.kept);
    for (std::size_t size = 0; size < c.text.size(); ++size)
      CHECK_NOTHROW(projection.copy(c.text.substr(0, size), out));
  }
}
