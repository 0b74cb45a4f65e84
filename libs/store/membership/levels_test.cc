// Tests the level of a group, which member keeps it from rising, and how members of an older release behave.
#include "libs/store/membership/levels.h"

#include <algorithm>
#include <map>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"
#include "libs/store/env/fault_env.h"
#include "libs/store/member/member.h"
#include "libs/store/membership/members.h"
#include "libs/store/membership/roster.h"

namespace coxswain::store::testing {
namespace {

constexpr Level kOld = 1, kNew = 2;
constexpr Level kBeforeLevels = 99;  // a release that ignores levels and always uses all its commands

std::string describe(const Txn& txn) {
  std::string out;
  for (const Op& op : txn.ops) out += op.key + "=" + op.value + " ";
  for (const Compare& compare : txn.compares)
    out += "if " + compare.key + "@" + std::to_string(compare.mod_revision) + " ";
  return out;
}

TEST_CASE("the level of a group rises only when all members support the new level") {
  struct Row {
    std::string what;
    Level group;
    std::map<raft::MemberId, Level> said;  // the level that each member reported; 0: none
    Level own;                             // the level of member 1
    bool leads;
    std::string written;
  };
  const std::string held = "if coxswain/level@0 if coxswain/members-version@5 ";
  const std::vector<Row> rows = {
      {"a single member raises it at once", 1, {{1, 0}}, 2, true, "coxswain/level=2 " + held},
      {"to all that it knows", 1, {{1, 0}}, 7, true, "coxswain/level=7 " + held},
      {"a member that has said nothing holds it back", 1, {{1, 2}, {2, 2}, {3, 0}}, 2, true, ""},
      {"so does one that says that it knows less", 1, {{1, 2}, {2, 2}, {3, 1}}, 2, true, ""},
      {"all know it",
       1,
       {{1, 2}, {2, 2}, {3, 2}},
       2,
       true,
       "coxswain/level=2 " + held + "if coxswain/levels/2@12 if coxswain/levels/3@13 "},
      {"the one that knows least decides",
       1,
       {{1, 4}, {2, 3}, {3, 5}},
       4,
       true,
       "coxswain/level=3 " + held + "if coxswain/levels/2@12 if coxswain/levels/3@13 "},
      {"only the leader raises it", 1, {{1, 2}, {2, 2}, {3, 2}}, 2, false, ""},
      {"a member says what it knows", 1, {{1, 0}, {2, 2}, {3, 2}}, 2, false, "coxswain/levels/1=2 "},
      {"also the leader, while others hold the level back",
       1,
       {{1, 0}, {2, 2}, {3, 0}},
       2,
       true,
       "coxswain/levels/1=2 "},
      {"and corrects it after a downgrade", 1, {{1, 2}, {2, 0}}, 1, false, "coxswain/levels/1=1 "},
      {"nothing is written when all is said", 2, {{1, 0}, {2, 2}, {3, 0}}, 2, true, ""},
      {"it never falls", 2, {{1, 2}, {2, 1}}, 2, true, ""},
  };
  for (const Row& row : rows) {
    CAPTURE(row.what);
    Levels levels;
    levels.group.level = row.group;
    levels.members_version = 5;
    for (const auto& [id, level] : row.said)
      levels.members[id] =
          level == 0 ? LevelRow{row.group, 0} : LevelRow{level, static_cast<Revision>(10 + id)};
    CHECK(describe(plan_levels(levels, 1, row.own, row.leads)) == row.written);
  }
}

TEST_CASE("added members count for the level before they have joined, and removed members do not") {
  State state;
  const auto row = [&](std::uint64_t id, MemberRole role) {
    MemberRecord record;
    record.id = id;
    record.role = role;
    state.load(make_entry(std::string(kMembersPrefix) + std::to_string(id), encode_member(record), 1, 1, 1));
  };
  row(2, MemberRole::kVoter);
  row(3, MemberRole::kLearner);
  row(4, MemberRole::kRemoved);
  state.load(make_entry("coxswain/levels/2", "3", 1, 9, 1));
  state.load(make_entry("coxswain/levels/3", "no number", 1, 9, 1));
  raft::Configuration now;
  now.voters = {1, 2};
  const Levels levels = read_levels(state.snapshot(), now, 1, {});
  CHECK(levels.members == std::map<raft::MemberId, LevelRow>{{1, {1, 0}}, {2, {3, 9}}, {3, {1, 9}}});
  CHECK(levels.group == LevelRow{1, 0});
  // Member 2 was downgraded to a release that does not write its row.
  const Levels met = read_levels(state.snapshot(), now, 1, {{2, 1}, {3, 7}, {4, 1}});
  CHECK(met.members == std::map<raft::MemberId, LevelRow>{{1, {1, 0}}, {2, {1, 9}}, {3, {1, 9}}});
}

TEST_CASE("the level does not rise if levels or members have changed since the leader read them") {
  raft::Configuration now;
  now.voters = {1, 2};
  const std::vector<std::pair<std::string, bool>> changes = {
      {"a-pod", true},               // an unrelated key
      {"coxswain/levels/2", false},  // member 2 was downgraded
      {"coxswain/members-version", false},
      {"coxswain/level", false},  // another leader changed the level
  };
  for (const auto& [key, rises] : changes) {
    CAPTURE(key);
    State state;
    const auto write = [&](Txn txn) {
      Command command;
      command.txn = std::move(txn);
      const State::Plan plan = state.plan(std::move(command));
      state.commit(plan);
      return plan.result.succeeded;
    };
    REQUIRE(write({{}, {put("coxswain/levels/2", "2")}}));
    const Txn rise = plan_levels(read_levels(state.snapshot(), now, 1, {}), 1, 2, true);
    REQUIRE(write({{}, {put(key, "1")}}));
    CHECK(write(rise) == rises);
    CHECK(group_level(state.snapshot().index, kOld) == (rises ? kNew : kOld));
  }
}

TEST_CASE("every command has a level, and a release refuses commands above its own level") {
  const std::vector<std::pair<std::string, Level>> commands = {
      {encode_txn({}), 1},  {encode_compact(7), 1},
      {encode_check(), 2},  {encode_report(3, {}), 2},
      {encode_raise(9), 2}, {encode_txn({.ops = {{.key = "a", .begins_revision = true}}}), 5},
  };
  for (const auto& [command, level] : commands) {
    CHECK(level_of(command) == level);
    const std::string entry = encode_with_origin({1, 2, 3, 1}, command);
    for (const Level known : {kOld, kNew, this_release().level}) {
      const auto decoded = decode_command(entry, known);
      CHECK(decoded.ok() == (known >= level));
      if (!decoded.ok()) CHECK(decoded.error().code == ErrorCode::kInvalidArgument);
    }
  }
  CHECK(decode_command("\x63").error().message.contains("this release is too old"));
}

TEST_CASE("a member whose release is too old for the group is refused") {
  Roster roster({{3, MemberRole::kVoter, "three", "h:1", "", 8}});
  const auto admit = [&](std::uint64_t id, Level level) {
    const Result<void> outcome = roster.admit(id, {8, {}, level});
    return outcome.ok() ? std::string() : outcome.error().message;
  };
  CHECK(admit(3, kOld).empty());
  CHECK(roster.set_level(kNew));
  CHECK_FALSE(roster.set_level(kNew));
  for (const std::uint64_t id : {3, 4}) {  // A newly added member is checked too.
    CHECK(admit(id, kOld).contains("Install the release of the other members there"));
    CHECK(admit(id, kNew).empty());
  }
}

// Members in one thread, on disks that survive a restart. Members with level 0 are not started yet.
class Group : private MemberHost {
 public:
  explicit Group(std::vector<Level> releases, Revision restored = 0) : machines_(releases.size()) {
    for (std::size_t i = 0; i < releases.size(); ++i) initial_.voters.push_back(i + 1);
    if (restored != 0)
      for (Machine& machine : machines_) restore(&machine, restored);
    for (std::size_t i = 0; i < releases.size(); ++i)
      if (releases[i] != 0) begin(i + 1, releases[i]);
    run(100);
  }
  Result<void> start(std::uint64_t id, Level release) {
    Machine& machine = machines_[id - 1];
    machine.member.reset();
    MemberOptions options;
    options.raft.id = id;
    options.raft.seed = id;
    options.initial = initial_;
    options.clock = &clock_;
    options.engine = machine.engine = open_memory_engine(machine.rows);
    options.env = &machine.disk;
    options.log_dir = "/log";
    options.log_segment_bytes = 16 << 10;
    options.incarnation = ++incarnation_;
    options.checks.compare_ms = 50;
    options.level = release == kBeforeLevels ? kNew : release;
    options.first_level = release == kBeforeLevels ? kNew : kFirstLevel;
    machine.member = std::make_unique<Member>(std::move(options), static_cast<MemberHost&>(*this));
    const Result<void> started = machine.member->start();
    if (!started.ok()) machine.member.reset();
    return started;
  }
  void begin(std::uint64_t id, Level release) {
    const Result<void> started = start(id, release);
    if (!started.ok()) FAIL(started.error().message);
  }
  void stop(std::uint64_t id) { machines_[id - 1].member.reset(); }
  void run(int ticks) {
    for (int i = 0; i < ticks; ++i) {
      clock_.advance_ms(10);
      for (Machine& machine : machines_) {
        if (machine.member == nullptr) continue;
        machine.member->tick();
        machine.member->upkeep();
      }
      while (!mail_.empty())
        for (raft::Message& message : std::exchange(mail_, {}))
          if (auto& to = machines_[message.to - 1].member; to != nullptr) to->step({std::move(message)});
    }
  }
  void put(std::uint64_t through, const std::string& key, const std::string& value) {
    std::vector<Member::Proposal> batch;
    batch.push_back({encode_txn({{}, {testing::put(key, value)}}), [](const auto&) {}});
    member(through).propose(std::move(batch));
    run(20);
  }
  std::string check(std::uint64_t through) {
    std::string said = "no answer";
    member(through).check_replicas(
        [&](const Result<TxnResult>& result) { said = result.ok() ? "" : result.error().message; });
    run(20);
    return said;
  }
  void remove(std::uint64_t id) {
    for (Machine& machine : machines_) {
      if (machine.member == nullptr || machine.member->raft().role() != raft::Role::kLeader) continue;
      const auto target =
          raft::plan_change(machine.member->raft().configuration(), {{raft::Change::Kind::kRemove, id}});
      REQUIRE(machine.member->change_members(target.value()) == raft::Outcome::kAccepted);
    }
    run(100);
  }
  // Installs a level 2 state from the leader of the next term.
  void copy_state_to(std::uint64_t id) {
    Applied applied;
    applied.index = 1000;
    applied.term = member(id).raft().term() + 1;
    auto copy = machines_[id - 1].engine->start_copy().value();
    REQUIRE(copy->write(rows_of_level_two(&applied, 500)).ok());
    raft::Message message;
    message.kind = raft::MessageKind::kSnapshot;
    message.from = id == 1 ? 2 : 1;
    message.to = id;
    message.term = applied.term;
    message.snapshot = raft::Snapshot{applied.index, applied.term, applied.configuration};
    member(id).install(std::move(message), std::move(copy));
  }
  std::string get(std::uint64_t id, const std::string& key) {
    Revision revision = 0, compacted = 0;
    const EntryPtr found = member(id).state().find(key, &revision, &compacted);
    return found == nullptr ? "" : std::string(found->value);
  }
  Member& member(std::uint64_t id) { return *machines_[id - 1].member; }
  bool compared(std::uint64_t id) { return !member(id).applied().checks.points().empty(); }

 private:
  struct Machine {
    FaultEnv disk{1};
    std::shared_ptr<MemoryDisk> rows = make_memory_disk();
    std::shared_ptr<Engine> engine;
    std::unique_ptr<Member> member;
  };
  EngineBatch rows_of_level_two(Applied* applied, Revision revision) const {
    applied->configuration = initial_;
    applied->revision = applied->compacted = applied->swept = revision;
    const EntryPtr level = make_entry(kLevelKey, std::to_string(kNew), revision, revision, 1);
    applied->content = hash_entry(*level);
    EngineBatch batch = {History::version_row(*level)};
    History::record_applied(*applied, &batch);
    return batch;
  }
  // Prepares the machine as `coxctl store snapshot restore` does.
  void restore(Machine* machine, Revision revision) const {
    Applied applied;
    applied.index = applied.term = 1;
    EngineBatch batch = rows_of_level_two(&applied, revision);
    History::record_restored(1000, &batch);
    const auto engine = open_memory_engine(machine->rows);
    REQUIRE(engine->write(batch).ok());
    REQUIRE(engine->flush().ok());
    REQUIRE(machine->disk.make_dir("/log").ok());
    const raft::HardState state{applied.term, raft::kNoMember, applied.index};
    REQUIRE(RaftLog::open({&machine->disk, "/log", 16 << 10}, {applied.index, applied.term, state}).ok());
  }
  void send(raft::Message message) override {
    if (!message.snapshot.has_value()) mail_.push_back(std::move(message));
  }
  void flush_engine() override {}
  void health_changed(Health, const std::string&) override {}

  ManualClock clock_{1000};
  raft::Configuration initial_;
  std::vector<Machine> machines_;
  std::vector<raft::Message> mail_;
  std::uint64_t incarnation_ = 0;
};

TEST_CASE("members are upgraded one by one, and use new commands only after the last upgrade") {
  Group group({kOld, kOld, kOld});
  for (const std::uint64_t id : {1, 2, 3}) {
    for (const std::uint64_t other : {1, 2, 3}) {
      CHECK(group.member(other).level() == kOld);
      CHECK_FALSE(group.compared(other));
      CHECK(group.check(other).contains("does not support this command"));
    }
    group.put(id, "key", std::to_string(id));
    REQUIRE(group.start(id, kNew).ok());
    group.run(100);
  }
  for (const std::uint64_t id : {1, 2, 3}) {
    CHECK(group.member(id).level() == kNew);
    CHECK(group.get(id, "key") == "3");
    CHECK(group.check(id).empty());
    CHECK(group.compared(id));
  }
}

// The release that predates levels always compares states, and stores no level.
TEST_CASE("a group is upgraded from the release that predates levels") {
  Group group({kBeforeLevels, kBeforeLevels, kBeforeLevels});
  group.put(1, "key", "0");
  group.run(100);
  for (const std::uint64_t id : {1, 2, 3}) {
    REQUIRE(group.compared(id));
    REQUIRE(group.start(id, kNew).ok());
    for (const std::uint64_t other : {1, 2, 3}) {
      group.put(other, "key", std::to_string(id));
      group.run(50);
      CHECK(group.get(other, "key") == std::to_string(id));
      CHECK(group.member(other).health() == Health::kServing);
    }
    CHECK(group.member(id).level() == (id == 3 ? kNew : kOld));
  }
  for (const std::uint64_t id : {1, 2, 3}) {
    CHECK(group.member(id).level() == kNew);
    CHECK(group.check(id).empty());
  }
}

TEST_CASE("a member that never comes back delays the new level until it is removed") {
  Group group({kNew, kNew, kOld});
  group.stop(3);
  group.run(200);
  for (const std::uint64_t id : {1, 2}) CHECK(group.member(id).level() == kOld);
  group.remove(3);
  for (const std::uint64_t id : {1, 2}) CHECK(group.member(id).level() == kNew);
}

TEST_CASE("a lower level in the handshake overrides the level in the member's row") {
  Group group({kNew, kNew, kOld});
  for (const std::uint64_t id : {1, 2}) group.member(id).set_met_levels({{3, kOld}});
  group.stop(3);
  group.run(100);
  group.put(1, "coxswain/levels/3", "2");  // Member 3 wrote this row before its downgrade.
  group.run(100);
  for (const std::uint64_t id : {1, 2}) CHECK(group.member(id).level() == kOld);
  for (const std::uint64_t id : {1, 2}) group.member(id).set_met_levels({{3, kNew}});
  group.run(100);
  for (const std::uint64_t id : {1, 2}) CHECK(group.member(id).level() == kNew);
}

TEST_CASE("a member with an older release does not take over a state that is too new") {
  Group group({kOld, kOld, kOld});
  group.put(1, "key", "value");
  for (const std::uint64_t id : {1, 2}) group.stop(id);
  group.copy_state_to(3);
  CHECK(group.member(3).health() == Health::kStopped);
  for (const std::uint64_t id : {1, 2, 3}) REQUIRE(group.start(id, kOld).ok());
  group.run(100);
  CHECK(group.get(3, "key") == "value");
  REQUIRE(group.start(3, kNew).ok());
  group.copy_state_to(3);
  CHECK(group.member(3).health() == Health::kServing);
  CHECK(group.member(3).level() == kNew);
  CHECK(group.get(3, "key").empty());
}

TEST_CASE("a member with an older release refuses a state that is too new, and changes nothing") {
  Group group({kNew, kNew, kNew});
  REQUIRE(group.member(3).level() == kNew);
  const Result<void> started = group.start(3, kOld);
  REQUIRE_FALSE(started.ok());
  CHECK(started.error().code == ErrorCode::kInvalidArgument);
  CHECK(started.error().message.contains("Install the release of the other members here"));
  group.put(1, "key", "value");
  REQUIRE(group.start(3, kNew).ok());
  group.run(100);
  CHECK(group.get(3, "key") == "value");
}

// The member had reported the new level, and was downgraded while it was down.
TEST_CASE("a member with an older release stops at the entry that raises the level, until it is upgraded") {
  Group group({kOld, kNew, kNew});
  group.stop(3);
  REQUIRE(group.start(1, kNew).ok());
  group.run(100);
  REQUIRE(group.member(1).level() == kNew);
  group.put(1, "key", "value");
  for (int starts = 0; starts < 2; ++starts) {
    REQUIRE(group.start(3, kOld).ok());
    group.run(100);
    CHECK(group.member(3).health() == Health::kStopped);
    CHECK_FALSE(group.member(3).needs_restart());
    CHECK(group.get(3, "key").empty());
  }
  REQUIRE(group.start(3, kNew).ok());
  group.run(100);
  CHECK(group.get(3, "key") == "value");
}

TEST_CASE("a restored group has the level of its first command, and an older release does not start there") {
  constexpr Revision kRestored = 7'000'000'000'000'000;  // greater than any current time in microseconds
  Group group({kNew, kNew, 0}, kRestored);
  for (const std::uint64_t id : {1, 2}) {
    CHECK(group.member(id).applied().revision >= kRestored + 1000);
    CHECK(group.member(id).level() == kNew);
  }
  const Result<void> started = group.start(3, kOld);
  REQUIRE_FALSE(started.ok());
  CHECK(started.error().message.contains("Install the release of the other members here"));
  REQUIRE(group.start(3, kNew).ok());
  group.run(100);
  CHECK(group.member(3).applied().revision == group.member(1).applied().revision);
  CHECK(group.check(3).empty());
}

// Such a command comes from a member that was downgraded, or from a release that does not know levels.
TEST_CASE("a leader logs no command above the group's level that another member sends") {
  Group group({kNew, kOld, kOld});
  const std::uint64_t leader = group.member(1).raft().leader();
  const std::uint64_t other = leader == 1 ? 2 : 1;
  const raft::Index last = group.member(leader).raft().last_index();
  raft::Message message;
  message.kind = raft::MessageKind::kForward;
  message.from = other;
  message.to = leader;
  message.term = group.member(leader).raft().term();
  for (const std::string& command : {encode_check(), encode_txn({{}, {put("key", "value")}})}) {
    const std::uint64_t number = message.entries.size() + 1;
    message.entries.push_back(
        {message.term, number, raft::EntryKind::kData,
         std::make_shared<const std::string>(encode_with_origin({other, 1ULL << 60, number, 1}, command))});
  }
  group.member(leader).step({std::move(message)});
  group.run(20);
  CHECK(group.member(leader).raft().last_index() == last + 1);
  CHECK(group.get(other, "key") == "value");
  CHECK_FALSE(group.compared(other));
}

TEST_CASE("a single member has the level of its release at once") {
  Group group({kNew});
  CHECK(group.member(1).level() == kNew);
  REQUIRE(group.start(1, kNew + 1).ok());
  group.run(20);
  CHECK(group.member(1).level() == kNew + 1);
  CHECK_FALSE(group.start(1, kNew).ok());
}

}  // namespace
}  // namespace coxswain::store::testing
