#include "libs/store/membership/members.h"

#include <catch2/catch.hpp>

#include "libs/store/membership/roster.h"

namespace coxswain::store {
namespace {

constexpr auto kVoter = MemberRole::kVoter;
constexpr auto kLearner = MemberRole::kLearner;
constexpr auto kRemoved = MemberRole::kRemoved;

MemberRecord record(std::uint64_t id, MemberRole role, const std::string& name, std::uint64_t data_id = 7) {
  return {id, role, name, name.empty() ? "" : name + ":1", "", data_id};
}

MemberList list_of(std::vector<MemberRecord> records) {
  MemberList list;
  list.revisions.assign(records.size(), 10);
  list.records = std::move(records);
  list.version = 12;
  return list;
}

MemberRecord put_of(const Txn& txn, std::size_t i) {
  std::vector<MemberRecord> puts;
  for (const Op& op : txn.ops) {
    const auto decoded = decode_member(op.value);
    if (decoded.ok()) puts.push_back(*decoded);
  }
  REQUIRE(i < puts.size());
  return puts[i];
}

TEST_CASE("a claim by a member of another cluster raises an alarm while that member runs") {
  Roster roster({});
  CHECK(roster.alarm(0).empty());
  roster.claimed(2, 100, 1'000);
  CHECK(roster.alarm(2'000).starts_with("member 2 of another cluster, or with a wrong data directory"));
  CHECK(roster.alarm(60'000).empty());
  const std::int64_t long_before = -1'000'000'000, just_before = 0;
  roster.forget_old_claims(2'000, long_before);
  CHECK(roster.standing().claimed_by == 2);
  // If another cluster claims a member soon after that member has started, the member may have lost its disk.
  roster.forget_old_claims(60'000, just_before);
  CHECK(roster.standing().claimed_by == 2);
  roster.forget_old_claims(60'000, long_before);
  CHECK(roster.standing().claimed_by == raft::kNoMember);
}

TEST_CASE("a member is replaced in one transaction, and its successor keeps the name, address and vote") {
  for (const MemberRole role : {kVoter, kLearner}) {
    const MemberList list = list_of(
        {record(1, kVoter, "a"), record(2, role, "b"), record(3, kVoter, "c"), record(6, kRemoved, "old")});
    raft::Configuration now;
    now.voters = {1, 3};
    (role == kVoter ? now.voters : now.learners).push_back(2);
    const auto plan = plan_replace(list, now, 2);
    REQUIRE(plan.ok());
    CHECK(plan->removed == record(2, kRemoved, "b"));
    CHECK(plan->change.record == record(7, role, "b", 0));
    CHECK(put_of(plan->change.txn, 0) == plan->removed);
    CHECK(put_of(plan->change.txn, 1) == plan->change.record);
    CHECK(plan->change.txn.compares.size() == 3);  // both rows and the list's version
  }
}

TEST_CASE("a repeated replacement returns the same new member until that member has started") {
  raft::Configuration now;
  now.voters = {1, 3};
  MemberList list = list_of(
      {record(1, kVoter, "a"), record(2, kRemoved, "b"), record(3, kVoter, "c"), record(4, kVoter, "b", 0)});
  const auto again = plan_replace(list, now, 2);
  REQUIRE(again.ok());
  CHECK(again->change.txn.ops.empty());
  CHECK(again->change.record.id == 4);
  list.records[3].data_id = 99;
  CHECK(plan_replace(list, now, 2).error().message.contains("replaced by member 4"));
  CHECK(plan_replace(list, now, 4)->change.record.id == 5);
}

TEST_CASE("a member that never introduced itself is still found while it is being removed") {
  Roster roster({record(1, kVoter, "a"), record(2, kVoter, "b")});
  roster.update({record(2, kVoter, "")});  // The record has no address.
  CHECK(roster.records()[1].name.empty());
  CHECK(roster.records()[1].peer_address == "b:1");
  roster.update({record(2, kVoter, "c")});
  CHECK(roster.records()[1].peer_address == "c:1");
}

TEST_CASE("a member gets its vote when the others know its data directory") {
  raft::Configuration now;
  now.voters = {1};
  now.learners = {2};
  const auto all_is_well = [](raft::MemberId) { return true; };
  CHECK_FALSE(next_change(list_of({record(1, kVoter, "a"), record(2, kVoter, "b", 0)}), now, all_is_well)
                  .has_value());
  const auto change =
      next_change(list_of({record(1, kVoter, "a"), record(2, kVoter, "b")}), now, all_is_well);
  REQUIRE(change.has_value());
  CHECK(change->kind == raft::Change::Kind::kAddVoter);
}

TEST_CASE("a voter is removed when a majority of the others keeps up, and through a joint configuration") {
  const MemberList list = list_of({record(1, kVoter, "a"), record(2, kRemoved, "b"), record(3, kVoter, "c")});
  raft::Configuration now;
  now.voters = {1, 2, 3};
  now.learners = {4};
  CHECK_FALSE(next_change(list, now, [](raft::MemberId id) { return id != 3; }).has_value());
  const auto change = next_change(list, now, [](raft::MemberId id) { return id != 2; });
  REQUIRE(change.has_value());
  const raft::Configuration joint = plan_configuration(now, *change).value();
  CHECK(joint == raft::Configuration{{1, 3}, {1, 2, 3}, {4}, {}});
  CHECK_FALSE(has_left(2, joint));
  CHECK(has_left(2, raft::leave_joint(joint)));
  CHECK_FALSE(plan_configuration(now, {raft::Change::Kind::kRemove, 4})->joint());
}

TEST_CASE("a member without a configuration treats no removal as complete") {
  CHECK_FALSE(has_left(2, {}));
  CHECK_FALSE(is_settled(record(2, kRemoved, "b"), {}));
}

TEST_CASE("the last voter cannot be removed until another member has its vote") {
  MemberList list = list_of({record(1, kVoter, "a"), record(2, kVoter, "b")});  // 2 was promoted a moment ago
  raft::Configuration now;
  now.voters = {1};
  now.learners = {2};
  CHECK(plan_remove(list, now, 1).error().message.contains("only one with a vote"));
  CHECK_FALSE(plan_replace(list, now, 1).ok());
  CHECK(plan_remove(list, now, 2).ok());  // Member 2 can be removed, because its machine may be lost.
  now.voters = {1, 2};
  now.learners = {};
  CHECK(plan_remove(list, now, 1).ok());
}

TEST_CASE("the operator is not told to move the store of a member that still votes") {
  raft::Configuration now;
  now.voters = {1, 2};
  const MemberList list =
      list_of({record(1, kVoter, "a"), record(2, kRemoved, "b"), record(3, kRemoved, "c")});
  CHECK_THAT(plan_promote(list, now, 2).error().message, Catch::Contains("keep its data"));
  CHECK_THAT(plan_promote(list, now, 3).error().message, Catch::Contains("move the folder store"));
}

TEST_CASE("an impossible replacement is refused") {
  struct Row {
    MemberList list;
    std::uint64_t id;
    ErrorCode code;
    const char* why;
  };
  raft::Configuration now;
  now.voters = {1, 2};
  const Row rows[] = {
      {list_of({record(1, kVoter, "a"), record(2, kVoter, "b")}), 5, ErrorCode::kNotFound, "no member 5"},
      {list_of({record(1, kVoter, "a")}), 2, ErrorCode::kConflict, "not reported its address"},
      {list_of({record(1, kVoter, "a"), record(3, kRemoved, "c")}), 3, ErrorCode::kConflict, "was removed"},
      {list_of({record(1, kVoter, "a"), record(2, kRemoved, "b")}), 2, ErrorCode::kConflict, "still votes"},
      {list_of({record(1, kVoter, "a"), record(2, kLearner, "b")}), 1, ErrorCode::kConflict, "only one"},
  };
  for (const Row& row : rows) {
    const auto plan = plan_replace(row.list, now, row.id);
    REQUIRE_FALSE(plan.ok());
    CHECK(plan.error().code == row.code);
    CHECK(plan.error().message.contains(row.why));
  }
}

}  // namespace
}  // namespace coxswain::store
