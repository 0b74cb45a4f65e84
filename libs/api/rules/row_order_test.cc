#include "libs/api/rules/row_order.h"

#include <span>
#include <string>
#include <catch2/catch.hpp>

namespace coxswain::api {

using Places = std::vector<std::size_t>;

TEST_CASE("cells sort by the numbers in them") {
  const std::vector<std::string_view> ascending = {"-3",  "250m",   "2",        "10",        "500Mi",
                                                   "2Gi", "",       "10.0.0.9", "10.0.0.10", "<none>",
                                                   "web", "web-01", "web-9",    "web-9a",    "web-10"};
  for (std::size_t a = 0; a < ascending.size(); ++a) {
    for (std::size_t b = a + 1; b < ascending.size(); ++b) {
      INFO(ascending[a] << " < " << ascending[b]);
      CHECK(sorted_window({ascending[b], ascending[a]}, false, 0, 2) == Places{1, 0});
      CHECK(sorted_window({ascending[a], ascending[b]}, true, 0, 2) == Places{1, 0});
    }
  }
}

TEST_CASE("a window keeps the order of equal cells") {
  const std::vector<std::string_view> cells = {"b", "a", "b", "a", "c"};
  CHECK(sorted_window(cells, false, 1, 3) == Places{3, 0, 2});
  CHECK(sorted_window(cells, true, 3, 9) == Places{1, 3});
  CHECK(sorted_window(cells, false, 5, 1).empty());
  CHECK(sorted_window(cells, false, 2, 0).empty());
}

TEST_CASE("a window of a long column is right, also if a sample of the column is not typical") {
  constexpr std::size_t kCells = 16 * 1024;
  const std::string shape = GENERATE("mixed", "equal", "each 16th is small", "each 16th is large");
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < kCells; ++i) {
    const char* start = i % 16 != 0 || shape == "mixed" ? "m-" : shape.ends_with("small") ? "a-" : "z-";
    texts.push_back(shape == "equal" ? "same" : start + std::to_string(i * 7919 % 5003));
  }
  const std::vector<std::string_view> cells(texts.begin(), texts.end());
  const bool descending = GENERATE(false, true);
  const Places all = sorted_window(cells, descending, 0, kCells);
  REQUIRE(all.size() == kCells);
  for (const std::size_t offset : {0UL, 1'100UL, kCells / 2, kCells - 1'100, kCells - 50}) {
    INFO(shape << ", from " << offset);
    const auto part = std::span(all).subspan(offset, 50);
    CHECK(sorted_window(cells, descending, offset, 50) == Places(part.begin(), part.end()));
  }
}

}  // namespace coxswain::api
