#include "services/ingress/time_slices.h"

#include <catch2/catch.hpp>

#include <vector>

using coxswain::ingress::TimeSlices;

TEST_CASE("an address with many busy connections does not delay other addresses") {
  using Ids = std::vector<std::uint64_t>;
  TimeSlices turns;
  const auto round = [&turns] {
    Ids served;
    turns.run_round([&](std::uint64_t id) -> std::int64_t {
      served.push_back(id);
      if (id > 3) return 1;
      turns.add(id, "flood");
      return TimeSlices::kAddressUs;
    });
    return served;
  };
  for (const std::uint64_t id : {1, 2, 3, 1}) turns.add(id, "flood");
  for (const std::uint64_t id : {4, 5}) turns.add(id, "honest");
  CHECK(round() == Ids{1, 4, 5});
  CHECK(round() == Ids{2});
  CHECK(round() == Ids{3});
  CHECK(round() == Ids{1});
}
