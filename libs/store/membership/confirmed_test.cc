#include "libs/store/membership/confirmed.h"

#include <catch2/catch.hpp>

namespace coxswain::store {
namespace {

TEST_CASE("the leader records what the members have confirmed") {
  MemberList list;
  list.records = {{1, MemberRole::kVoter, "", "", "", 11},
                  {2, MemberRole::kVoter, "", "", "", 22},
                  {3, MemberRole::kLearner, "", "", "", 0}};
  struct Case {
    const char* name;
    Confirmed recorded;
    std::map<raft::MemberId, raft::Index> seen;
    Confirmed written;
  };
  for (const Case& c : std::initializer_list<Case>{
           {"only known directories", {}, {{1, 9}, {2, 8}, {3, 7}}, {{11, 9}, {22, 8}}},
           {"a new leader keeps what it has not seen",
            {{11, 5}, {22, 5}},
            {{1, 9}, {2, 0}},
            {{11, 9}, {22, 5}}},
           {"directories that have left are dropped", {{44, 5}}, {{1, 9}, {2, 9}}, {{11, 9}, {22, 9}}},
           {"the last record is no news", {{11, 5}, {22, 5}}, {{1, 6}, {2, 6}}, {}},
           {"a single member writes nothing", {}, {{1, 9}}, {}}}) {
    INFO(c.name);
    Index state;
    for (const Op& op : plan_confirmed(c.recorded, list, c.seen).ops)
      state.put(make_entry(op.key, op.value, 1, 1, 1));
    CHECK(read_confirmed(state) == c.written);
  }
}

}  // namespace
}  // namespace coxswain::store
