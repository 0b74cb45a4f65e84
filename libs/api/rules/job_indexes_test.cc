#include "libs/api/rules/job_indexes.h"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

using namespace coxswain;  // NOLINT: a test

TEST_CASE("indexes of Jobs are counted") {
  CHECK(api::count_job_indexes(*api::parse_job_indexes("", 5)) == 0);
  CHECK(api::count_job_indexes(*api::parse_job_indexes("0,2-4", 5)) == 4);
  const std::pair<const char*, const char*> bad[] = {
      {"5", R"(too large index: "5")"},
      {"1-9", R"(too large index: "9")"},
      {"3,3", "non-increasing order, previous: 3, current: 3"},
      {"3-1", "non-increasing order, previous: 3, current: 1"},
      {"1-2-3",
       "the fragment \"1-2-3\" violates the requirement that an index interval can have at most two "
       "parts separated by '-'"},
      {"1,", R"(cannot convert string to integer for index: "")"},
  };
  for (const auto& [text, message] : bad) {
    INFO(text);
    const auto ranges = api::parse_job_indexes(text, 5);
    REQUIRE_FALSE(ranges.ok());
    CHECK(ranges.error().message == message);
  }
}

TEST_CASE("the first index that two lists have in common is found") {
  const auto common = [](const char* a, const char* b) {
    return api::common_job_index(*api::parse_job_indexes(a, 100), *api::parse_job_indexes(b, 100));
  };
  CHECK(common("1,3-5,9", "2,6-8") == -1);
  CHECK(common("1,3-5,9", "0,4-8") == 4);
  CHECK(common("1-50", "2,40") == 2);
  CHECK(common("", "2,40") == -1);
}

TEST_CASE("the indexes of a scaled-down Job are truncated and merged with new indexes") {
  struct Row {
    const char* old;
    std::int64_t completions;
    std::vector<api::IndexRange> more;
    const char* result;
  };
  const Row rows[] = {
      {"", 5, {}, ""},
      {"", 5, {{3, 3}}, "3"},
      {"0,1", 5, {{2, 2}}, "0-2"},
      {"0,4-9", 7, {{1, 1}}, "0,1,4-6"},
      {"7-9", 5, {{0, 1}}, "0,1"},
      {"x,-1,1-2-3,2", 5, {{4, 4}}, "2,4"},
      {"1-3", 9, {{0, 0}, {2, 5}, {8, 8}}, "0-5,8"},
  };
  for (const Row& row : rows) {
    INFO(row.old << " below " << row.completions);
    const auto joined = api::join_job_indexes(api::known_job_indexes(row.old, row.completions), row.more);
    CHECK(api::write_job_indexes(joined) == row.result);
  }
  const auto ranges = api::known_job_indexes("1,4-6", 9);
  std::string found;
  for (int i = 0; i < 9; ++i) found += api::has_job_index(ranges, i) ? '1' : '0';
  CHECK(found == "010011100");
}
