// Tests which history a log belongs to, and how members handle messages from another history.
#include "libs/store/membership/group_history.h"

#include <algorithm>
#include <array>

#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"
#include "libs/store/env/fault_env.h"
#include "libs/store/member/member.h"
#include "libs/store/mvcc/command.h"

namespace coxswain::store::testing {
namespace {

raft::Entry entry(raft::Index index, const Txn& txn) {
  return {1, index, raft::EntryKind::kData, std::make_shared<const std::string>(encode_txn(txn))};
}
raft::Entry number(raft::Index index, std::uint64_t history) { return entry(index, begin_history(history)); }
raft::Entry write(raft::Index index) { return entry(index, {{}, {put("key", "value")}}); }
raft::Entry first_of_leader(raft::Index index) { return {1, index, raft::EntryKind::kData, nullptr}; }

TEST_CASE("a history is settled when its id is applied, or when a command follows it in the log") {
  struct Row {
    std::string what;
    std::vector<raft::Entry> log;
    HistoryMark mark;
  };
  const std::vector<Row> rows = {
      {"an empty log has none", {}, kNoHistory},
      {"nor has that of an earlier release", {first_of_leader(1), write(2), write(3)}, kNoHistory},
      {"a number may be replaced", {first_of_leader(1), number(2, 8)}, 8},
      {"a new leader proves nothing", {first_of_leader(1), number(2, 8), first_of_leader(3)}, 8},
      {"a write behind it does", {first_of_leader(1), number(2, 8), first_of_leader(3), write(4)}, 9},
      {"it was replaced by another one", {first_of_leader(1), number(2, 8), number(2, 10)}, 10},
      {"it was replaced by nothing", {number(1, 8), first_of_leader(2), first_of_leader(1)}, kNoHistory},
      {"what is settled stays", {number(1, 8), write(2), number(1, 10)}, 9},
      {"data of an earlier release gets a number", {write(1), number(2, 8), write(3)}, 9},
  };
  for (const Row& row : rows) {
    CAPTURE(row.what);
    OwnHistory all_at_once, one_by_one;
    all_at_once.stored(row.log);
    for (const raft::Entry& entry : row.log) one_by_one.stored({entry});
    CHECK(all_at_once.mark() == row.mark);
    CHECK(one_by_one.mark() == row.mark);
    CHECK_FALSE(all_at_once.is_applied());
  }
}

TEST_CASE("the state records its history, and whether the group began without data") {
  const auto applied = [](const std::vector<EntryPtr>& entries) {
    State state;
    for (const EntryPtr& entry : entries) state.load(entry);
    return state.snapshot().index;
  };
  OwnHistory own;
  own.applied(applied({}));
  CHECK(own.mark() == kNoHistory);
  CHECK_FALSE(own.is_applied());
  const Index begun = applied({make_entry(kHistoryKey, "8", 1, 1, 1)});
  own.applied(begun);
  CHECK(own.mark() == 9);
  CHECK(own.is_applied());
  CHECK(began_empty(begun));
  CHECK_FALSE(began_empty(applied({})));
  CHECK_FALSE(began_empty(applied({restored_history({7, 8}, 5)})));

  const auto restored = [&](const StateHash& content, Revision at) {
    OwnHistory history;
    history.applied(applied({restored_history(content, at)}));
    CHECK(is_settled(history.mark()));
    return history.mark();
  };
  CHECK(restored({7, 8}, 5) == restored({7, 8}, 5));
  CHECK(restored({7, 8}, 5) != restored({7, 9}, 5));
  CHECK(restored({7, 8}, 5) != restored({7, 8}, 6));
  for (const std::uint64_t random : {std::uint64_t{0}, std::uint64_t{1}, ~std::uint64_t{0}})
    CHECK(history_number(make_history_number(random) + 1) > kNoHistory);
}

TEST_CASE("members of different histories do not follow or elect each other") {
  constexpr HistoryMark kSettled = 9, kSame = 8, kOther = 10, kOtherSettled = 11;
  using Kind = raft::MessageKind;
  const std::vector<Kind> of_leaders = {Kind::kAppend, Kind::kHeartbeat, Kind::kSnapshot, Kind::kTimeoutNow};
  const std::vector<Kind> questions = {Kind::kVote, Kind::kPreVote};
  const std::vector<Kind> others = {Kind::kAppendReply, Kind::kVoteReply, Kind::kHeartbeatReply,
                                    Kind::kReadIndex, Kind::kForward};
  struct Row {
    std::string what;
    HistoryMark own, theirs;
    HistoryVerdict of_leader, question, other;
  };
  const HistoryVerdict take = HistoryVerdict::kTake, ignore = HistoryVerdict::kIgnore,
                       refuse = HistoryVerdict::kRefuseVote;
  const std::vector<Row> rows = {
      {"one history", kSettled, kSettled, take, take, take},
      {"the other one does not know yet that it is committed", kSettled, kSame, take, take, take},
      {"an earlier release does not say", kSettled, kUntoldHistory, take, take, take},
      {"an empty member, or one that is far behind", kSettled, kNoHistory, ignore, refuse, take},
      {"one that has entries of a leader without followers", kSettled, kOther, ignore, refuse, take},
      {"data of another cluster", kSettled, kOtherSettled, ignore, ignore, ignore},
      {"nothing to lose", kNoHistory, kOtherSettled, take, take, take},
      {"nothing that is committed", kSame, kOtherSettled, take, take, take},
  };
  for (const Row& row : rows) {
    CAPTURE(row.what);
    const auto verdict = [&](Kind kind, raft::Term term = 5) {
      raft::Message message;
      message.kind = kind;
      message.term = term;
      message.history = row.theirs;
      return judge(row.own, 5, message);
    };
    for (const Kind kind : of_leaders) CHECK(verdict(kind) == row.of_leader);
    for (const Kind kind : questions) CHECK(verdict(kind) == row.question);
    for (const Kind kind : others) CHECK(verdict(kind) == row.other);
    // A leader of an earlier term learns that it is no longer the leader.
    if (row.theirs != kOtherSettled) CHECK(verdict(Kind::kHeartbeat, 4) == take);
  }
}

// Three members in one thread, without handshakes. Only the messages carry the history of each member.
class Three : private MemberHost {
 public:
  void start(std::uint64_t id) {
    Machine& machine = machines_[id - 1];
    MemberOptions options;
    options.raft.id = id;
    options.raft.seed = id;
    options.initial.voters = {1, 2, 3};
    options.clock = &clock_;
    options.engine = open_memory_engine(machine.rows);
    options.env = machine.disk.get();
    options.log_dir = "/log";
    options.log_segment_bytes = 16 << 10;
    options.incarnation = ++starts_;
    options.new_history = make_history_number(++starts_ * 1000);
    machine.member = std::make_unique<Member>(std::move(options), static_cast<MemberHost&>(*this));
    REQUIRE(machine.member->start().ok());
  }
  void crash(std::uint64_t id) {  // Unsynced data is lost.
    machines_[id - 1].disk->crash_after(0);
    machines_[id - 1].member.reset();
    machines_[id - 1].disk->power_on();
  }
  void wipe(std::uint64_t id) { machines_[id - 1] = {}; }
  void run(int ticks) {
    for (int i = 0; i < ticks; ++i) {
      clock_.advance_ms(10);
      for (Machine& machine : machines_)
        if (machine.member != nullptr) machine.member->tick();
      while (!mail_.empty())
        for (raft::Message& message : std::exchange(mail_, {}))
          if (auto& to = machines_[message.to - 1].member; to != nullptr) to->step({std::move(message)});
    }
  }
  bool write(std::uint64_t through, const std::string& key) {
    auto written = std::make_shared<bool>(false);
    std::vector<Member::Proposal> batch;
    batch.push_back({encode_txn({{}, {put(key, "value")}}), [written](const auto& r) { *written = r.ok(); }});
    (*this)[through].propose(std::move(batch));
    run(60);
    return *written;
  }
  bool has(std::uint64_t id, const std::string& key) {
    return (*this)[id].state().snapshot().index.find(key) != nullptr;
  }
  Member& operator[](std::uint64_t id) { return *machines_[id - 1].member; }
  bool cut = false;  // If true, no entry with data reaches another member.

 private:
  struct Machine {
    std::unique_ptr<FaultEnv> disk = std::make_unique<FaultEnv>(1);
    std::shared_ptr<MemoryDisk> rows = make_memory_disk();
    std::unique_ptr<Member> member;
  };
  void send(raft::Message message) override {
    const auto has_data = [](const raft::Entry& entry) { return entry.data != nullptr; };
    if (!cut || std::none_of(message.entries.begin(), message.entries.end(), has_data))
      mail_.push_back(std::move(message));
  }
  void flush_engine() override {}
  void health_changed(Health, const std::string&) override {}

  ManualClock clock_{1000};
  std::array<Machine, 3> machines_;
  std::vector<raft::Message> mail_;
  std::uint64_t starts_ = 0;
};

TEST_CASE("a member keeps its data when a majority begins a new history without it") {
  for (const int later_writes : {0, 1, 100}) {
    CAPTURE(later_writes);
    Three group;
    for (const std::uint64_t id : {1, 2}) group.start(id);
    group.run(60);
    for (int i = 0; i < 20; ++i) REQUIRE(group.write(1, "old-" + std::to_string(i)));
    REQUIRE(is_settled(group[1].history_mark()));
    CHECK(group[1].history_mark() == group[2].history_mark());
    for (const std::uint64_t id : {1, 2}) group.crash(id);
    group.wipe(2);
    for (const std::uint64_t id : {2, 3}) group.start(id);
    group.run(60);
    for (int i = 0; i < later_writes; ++i) REQUIRE(group.write(3, "new-" + std::to_string(i)));
    group.start(1);  // Member 1 has forgotten its commit index.
    const HistoryMark history = group[1].history_mark();
    CHECK(is_settled(history));
    group.run(300);
    CHECK(group.write(3, "last"));
    CHECK(group[1].history_mark() == history);
    CHECK(group[3].history_mark() == group[2].history_mark());
    CHECK(group[3].history_mark() != history);
    CHECK_FALSE(group.has(1, "last"));
    CHECK_FALSE(group.has(3, "old-1"));
    // When members 2 and 3 are wiped and copy member 1's data, they get all writes of the old history.
    for (const std::uint64_t id : {2, 3}) group.wipe(id);
    for (const std::uint64_t id : {2, 3}) group.start(id);
    for (const std::uint64_t id : {2, 3}) group[id].await_history(history);
    group.run(100);
    REQUIRE(group.write(3, "again"));
    for (const std::uint64_t id : {1, 2, 3})
      for (const char* key : {"old-0", "old-19", "again"}) CHECK(group.has(id, key));
  }
}

TEST_CASE("the first leader accepts no write before the history id is committed") {
  Three group;
  group.cut = true;
  for (const std::uint64_t id : {1, 2}) group.start(id);
  group.run(60);
  const std::uint64_t leader = group[1].raft().leader();
  REQUIRE(leader != raft::kNoMember);
  CHECK_FALSE(group.write(leader, "key"));
  CHECK_FALSE(is_settled(group[leader].history_mark()));
  CHECK(group[leader].history_mark() != kNoHistory);
  CHECK(group[3 - leader].history_mark() == kNoHistory);
  group.cut = false;
  group.crash(leader);
  // Member 3 forms a majority with the member that has only the crashed leader's first entry.
  group.start(3);
  group.run(60);
  REQUIRE(group.write(3, "key"));
  group.start(leader);
  group.run(100);
  CHECK(group.has(leader, "key"));
  CHECK(group[leader].history_mark() == group[3].history_mark());
}

}  // namespace
}  // namespace coxswain::store::testing
