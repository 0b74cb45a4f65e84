#include "libs/api/rules/row_order.h"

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

}  // namespace coxswain::api
