// A member numbers its writes with the incarnation of its process. If the clock went back, an earlier process
// had a greater incarnation. The member must notice that, both in the log and in a copied state.
#include <algorithm>
#include <map>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/member/member.h"

namespace coxswain::store::testing {
namespace {

constexpr std::uint64_t kOwn = 50;  // the incarnation of this process

struct Host : MemberHost {
  std::vector<raft::Message> sent;
  bool slow = false;  // whether the link to the leader is slow
  void send(raft::Message message) override { sent.push_back(std::move(message)); }
  bool sends_entries(raft::MemberId) override { return slow; }
  void flush_engine() override {}
  void health_changed(Health, const std::string&) override {}
};

// Member 3. The test plays member 1, the leader of term 2.
struct Follower {
  Follower() : member(options(), host) { REQUIRE(member.start().ok()); }
  MemberOptions options() {
    MemberOptions options;
    options.raft.id = 3;
    options.raft.seed = 7;
    options.initial.voters = {1, 2, 3};
    options.clock = &clock;
    options.incarnation = kOwn;
    options.engine = engine;
    options.patience_ticks = 30;
    return options;
  }
  static raft::Message from_leader(raft::MessageKind kind) {
    raft::Message message;
    message.kind = kind;
    message.from = 1;
    message.to = 3;
    message.term = 2;
    return message;
  }
  void step(raft::Message message) { member.step({std::move(message)}); }
  void write(const std::string& key) {
    Txn txn;
    txn.ops.push_back({Op::Type::kPut, key, "v", kNoSplice});
    std::vector<Member::Proposal> batch;
    batch.push_back({encode_txn(txn), [this, key](const Result<TxnResult>& result) {
                       answers[key] = result.ok() ? "done" : to_string(result.error().code);
                     }});
    member.propose(std::move(batch));
  }
  // Simulates the leader, which appends and commits the forwarded commands.
  void commit_forwarded() {
    for (const raft::Message& forward : std::exchange(host.sent, {})) {
      if (forward.kind != raft::MessageKind::kForward) continue;
      for (const raft::Entry& entry : forward.entries) {
        raft::Message append = from_leader(raft::MessageKind::kAppend);
        append.index = last;
        append.log_term = last == 10 ? 1 : 2;
        append.entries.push_back({2, ++last, raft::EntryKind::kData, entry.data});
        append.commit = last;
        step(std::move(append));
      }
    }
  }
  // Installs a state at entry 10 that contains writes of this member with these origins.
  void install(const std::vector<Origin>& origins) {
    Applied applied;
    applied.index = 10;
    applied.term = 1;
    applied.configuration.voters = {1, 2, 3};
    applied.content = StateHash{};
    for (const Origin& origin : origins) applied.sessions.admit(origin);
    EngineBatch rows;
    History::record_applied(applied, &rows);
    install_rows(applied, rows);
    REQUIRE(member.applied().index == 10);
  }
  void install_rows(const Applied& applied, const EngineBatch& rows) {
    auto copy = engine->start_copy().value();
    REQUIRE(copy->write(rows).ok());
    raft::Message message = from_leader(raft::MessageKind::kSnapshot);
    message.snapshot = raft::Snapshot{applied.index, applied.term, applied.configuration};
    member.install(std::move(message), std::move(copy));
  }

  ManualClock clock{1'000'000};
  const std::shared_ptr<Engine> engine = open_memory_engine(make_memory_disk());
  Host host;
  std::map<std::string, std::string> answers;
  raft::Index last = 10;
  Member member;
};

TEST_CASE("a member that took a state answers writes at once, also after its clock went back") {
  for (const std::uint64_t before : {kOwn - 1, kOwn + 1, kOwn * 100}) {
    CAPTURE(before);
    Follower follower;
    follower.install({{3, before, 1, 1}});
    for (const std::string key : {"a", "b"}) {
      follower.write(key);
      follower.commit_forwarded();
      CHECK(follower.answers[key] == "done");
    }
  }
}

// The copied state contains the write, followed by a late write of the earlier process. So the state no
// longer shows whether the first write was applied.
TEST_CASE("a write that may be in a copied state is never reported as not applied") {
  Follower follower;
  follower.step(Follower::from_leader(raft::MessageKind::kHeartbeat));
  follower.write("a");
  follower.install({{3, kOwn, 1, 1}, {3, kOwn + 1, 9, 1}});
  CHECK(follower.answers["a"] == to_string(ErrorCode::kDeadlineExceeded));
  follower.write("b");
  follower.commit_forwarded();
  CHECK(follower.answers["b"] == "done");
}

// The machine is rolled back to a memory snapshot, so the process reuses its write numbers.
TEST_CASE("a write is not answered with the result of a forgotten write that had its number") {
  Follower follower;
  follower.install({});
  const bool waits = GENERATE(true, false);
  if (waits) follower.write("a");
  follower.host.sent.clear();
  SECTION("the forgotten write is in the log") {
    const Txn other{{}, {{Op::Type::kPut, "other", "v", kNoSplice}}};
    raft::Message forgotten = Follower::from_leader(raft::MessageKind::kForward);
    forgotten.entries.push_back(
        {2, 1, raft::EntryKind::kData,
         std::make_shared<const std::string>(encode_with_origin({3, kOwn, 1, 1}, encode_txn(other)))});
    follower.host.sent.push_back(std::move(forgotten));
    follower.commit_forwarded();
  }
  SECTION("forgotten writes are in a copied state") {
    Applied applied = follower.member.applied();
    applied.index = follower.last = 20;
    applied.term = 2;
    applied.sessions.admit({3, kOwn, 5, 5});
    EngineBatch rows;
    History::record_applied(applied, &rows);
    follower.install_rows(applied, rows);
  }
  if (waits) CHECK(follower.answers["a"] == to_string(ErrorCode::kDeadlineExceeded));
  follower.write("b");
  follower.commit_forwarded();
  CHECK(follower.answers["b"] == "done");
}

TEST_CASE("a member does not replace its state by a copy that lacks writes which it has applied") {
  Follower follower;
  follower.install({});
  follower.write("a");
  follower.commit_forwarded();
  REQUIRE(follower.answers["a"] == "done");
  Applied theirs;
  theirs.index = 100;
  theirs.term = 2;
  theirs.configuration.voters = {1, 2, 3};
  theirs.revision = 50;
  theirs.content = StateHash{};
  EngineBatch rows;
  SECTION("it does not know the number of the write") {}
  SECTION("it has another write at that revision") {
    theirs.sessions.admit({3, kOwn + 1, 1, 1});
    const EntryPtr other = make_entry("b", "v", 1, 1, 1);
    theirs.content = hash_entry(*other);
    rows.push_back(History::version_row(*other));
  }
  History::record_applied(theirs, &rows);
  follower.install_rows(theirs, rows);
  CHECK(follower.member.health() == Health::kStopped);
  CHECK(follower.member.applied().index == 11);
}

TEST_CASE("a state that is rebuilt before its first flush has the initial voters") {
  Follower follower;
  raft::Message append = Follower::from_leader(raft::MessageKind::kAppend);
  append.entries.push_back({2, 1, raft::EntryKind::kData, nullptr});
  append.commit = 1;
  follower.step(std::move(append));
  follower.member.flushed(make_error(ErrorCode::kResourceExhausted, "no room"));
  follower.clock.advance_ms(60'000);
  follower.member.upkeep();
  REQUIRE(follower.member.health() == Health::kServing);
  CHECK(History(follower.engine).applied()->configuration.voters == std::vector<raft::MemberId>{1, 2, 3});
}

TEST_CASE("a write is not forwarded again while it is still on its way") {
  Follower follower;
  const auto wait = [&follower] {  // Waits longer than an election time-out.
    for (int i = 0; i < 15; ++i) {
      follower.step(Follower::from_leader(raft::MessageKind::kHeartbeat));
      follower.member.tick();
    }
    return std::count_if(follower.host.sent.begin(), follower.host.sent.end(),
                         [](const raft::Message& m) { return m.kind == raft::MessageKind::kForward; });
  };
  follower.step(Follower::from_leader(raft::MessageKind::kHeartbeat));
  follower.write("a");
  follower.host.slow = true;
  CHECK(wait() == 1);
  follower.host.slow = false;
  CHECK(wait() > 1);
}

}  // namespace
}  // namespace coxswain::store::testing
