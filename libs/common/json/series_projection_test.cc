#include "libs/common/json/series_projection.h"

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/json/projection.h"

TEST_CASE("a projection of a series gives the results of a plain one, and scans few of its objects") {
  const std::vector<std::string_view> paths = {"a", "b.x", "b.y.x"};
  coxswain::json::Projection plain;
  for (const std::string_view path : paths) plain.add(path);
  coxswain::json::SeriesProjection series(paths);
  const auto random = coxswain::seeded_random(1);
  constexpr const char* kTexts[] = {
      "", "p", "pq", R"(\")", R"(\\)", R"(p\\\"},:)", "a long text that fills some words"};
  constexpr const char* kOdd[] = {R"("a")", R"("x")", R"("y")"};
  constexpr std::size_t kObjects = 5000;
  for (std::size_t i = 0; i < kObjects; ++i) {
    std::string object, expected;
    // ? is any string, ! may be a chosen name, and # may be another type.
    for (const char c : std::string_view(
             R"({"a":{?:?,"n":#},!:{"x":?},"b":[{"x":?,!:?},{"y":{"x":#,"z":?}},?],"c":[?,#]})")) {
      const bool is_odd = random->below(100) == 0;
      if (c == '!' && is_odd)
        object += kOdd[random->below(3)];
      else if (c == '#')
        object += is_odd ? R"([{"x":""}])" : "1";
      else
        object +=
            c == '?' || c == '!' ? '"' + std::string(kTexts[random->below(7)]) + '"' : std::string(1, c);
    }
    plain.copy(object, expected);
    INFO(object);
    if (const std::string_view got = series.copy(object); got != expected)
      FAIL(std::string(got) + " is not " + expected);
  }
  CHECK(series.scans() < kObjects / 5);
}

TEST_CASE("a projection of a series takes strings out of its objects") {
  coxswain::json::SeriesProjection series({"a.x"}, {"a.name", "b"});
  for (const std::string name : {"one", "two", "", "one"}) {
    const std::string object = R"({"a":{"name":")" + name + R"(","x":"1"},"c":2})";
    CHECK(series.copy(object) == R"({"a":{"name":"","x":"1"}})");
    CHECK(series.taken(0) == name);
    CHECK(series.taken(1).empty());
  }
  CHECK(series.scans() == 1);
}
