#include "libs/store/member/upkeep.h"

#include <catch2/catch.hpp>

namespace coxswain::store {
namespace {

TEST_CASE("history is compacted when it is older than the retention time") {
  struct Row {
    std::int64_t retention_ms;
    bool is_short;
    std::int64_t now_ms;
    Revision compacted;
    Revision wanted;
  };
  for (const Row& row :
       {Row{300'000, false, 299'999, 0, 0}, Row{300'000, false, 300'000, 0, 10},
        Row{300'000, false, 300'000, 10, 0}, Row{300'000, true, 1999, 0, 0}, Row{300'000, true, 2000, 0, 10},
        Row{500, true, 500, 0, 10}, Row{0, false, 1'000'000, 0, 0}, Row{0, true, 2000, 0, 10}}) {
    CAPTURE(row.retention_ms, row.is_short, row.now_ms, row.compacted);
    Upkeep upkeep(row.retention_ms);
    upkeep.start(10, 0);
    upkeep.set_short(row.is_short);
    CHECK(upkeep.compaction_by_age(50, row.compacted, row.now_ms) == row.wanted);
    CHECK(upkeep.compaction_by_age(60, row.compacted, row.now_ms) == 0);
  }
}

TEST_CASE("a member with a full log looks for space once a second") {
  Upkeep upkeep(0);
  upkeep.log_is_full(5000);
  CHECK_FALSE(upkeep.space_check_due(5999));
  CHECK(upkeep.space_check_due(6000));
  CHECK_FALSE(upkeep.space_check_due(6999));
  CHECK(upkeep.space_check_due(7000));
}

}  // namespace
}  // namespace coxswain::store
