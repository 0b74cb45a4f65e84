#include "libs/store/membership/confirmed.h"

#include <catch2/catch.hpp>

#include "libs/store/mvcc/command.h"

namespace coxswain::store {
namespace {

TEST_CASE("the leader records the last entry that each member has confirmed") {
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

TEST_CASE("records of confirmed entries take effect from the log, before they are applied") {
  const auto entry = [](std::string_view key, const char* value) {
    const Txn txn{{}, {{Op::Type::kPut, std::string(key), value}}};
    return raft::Entry{1, 1, raft::EntryKind::kData, std::make_shared<const std::string>(encode_txn(txn))};
  };
  Confirmed confirmed = {{11, 5}, {22, 5}};
  add_confirmed({{}, entry(kConfirmedKey, "11 9\n22 3\nno number\n"), entry("other", "22 99\n")}, confirmed);
  CHECK(confirmed == Confirmed{{11, 9}, {22, 5}});
}

}  // namespace
}  // namespace coxswain::store
