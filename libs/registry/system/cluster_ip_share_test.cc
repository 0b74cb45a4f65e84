#include "libs/registry/system/cluster_ip_share.h"

#include <map>

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

namespace coxswain::registry {

TEST_CASE("a namespace may take cluster IPs while it holds fewer than are free") {
  struct Row {
    const char* why;
    const char* ranges;
    std::map<std::string, std::int64_t> used;
    std::int64_t services, wanted;
    bool may;
  };
  const Row rows[] = {
      {"the last one of its half", "10.96.0.0/16", {{"10.96.", 32'766}}, 32'766, 1, true},
      {"one more", "10.96.0.0/16", {{"10.96.", 32'767}}, 32'767, 1, false},
      {"several at once", "10.96.0.0/16", {{"10.96.", 32'700}}, 32'700, 100, false},
      {"the first Services", "10.96.0.0/16", {{"10.96.", 65'530}}, 31, 1, true},
      {"a small range", "10.96.0.0/24", {{"10.96.0.", 250}}, 250, 1, true},
      {"Services without an address", "10.96.0.0/22", {{"10.96.1.", 10}}, 5'000, 1, true},
      {"the addresses of a deleted range",
       "10.96.0.0/22",
       {{"10.96.4.", 250}, {"10.97.", 1'000}},
       400,
       1,
       true},
      {"all blocks of a range",
       "10.96.0.0/22",
       {{"10.96.0.", 250}, {"10.96.2.", 250}, {"10.96.3.", 11}},
       511,
       1,
       false},
      {"a range inside of a later one",
       "10.96.0.0/16 10.96.0.0/15",
       {{"10.96.", 60'000}, {"10.97.", 6'000}},
       66'000,
       1,
       false},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    std::vector<Ipv4Range> ranges;
    for (const std::string& text : split(row.ranges, ' ')) ranges.push_back(Ipv4Range::parse(text));
    const auto count = [&](const std::string& start) {
      return row.used.contains(start) ? row.used.at(start) : 0;
    };
    CHECK(may_take_cluster_ips(ranges, count, row.services, row.wanted) == row.may);
  }
}

}  // namespace coxswain::registry
