// Tests that a member does its maintenance in steps, so that writes and heartbeats can go on between them.
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/env/fault_env.h"
#include "libs/store/member/member.h"

namespace coxswain::store::testing {
namespace {

constexpr std::int64_t kSegmentBytes = 16 << 10;

struct SoleVoter : MemberHost {
  explicit SoleVoter(raft::Index keep_entries = 0, bool large_caches = false)
      : member(options(keep_entries, large_caches), *this) {
    REQUIRE(member.start().ok());
  }
  MemberOptions options(raft::Index keep_entries, bool large_caches = false) {
    MemberOptions options;
    options.keep_entries = keep_entries;
    options.raft.id = 1;
    options.initial.voters = {1};
    options.clock = &clock;
    options.engine = engine;
    options.env = &disk;
    options.log_dir = "/log";
    REQUIRE(disk.make_dir(options.log_dir).ok());
    options.log_segment_bytes = options.checkpoint_log_bytes = kSegmentBytes;
    if (large_caches) options.log_cache_bytes = options.checkpoint_log_bytes = 16u << 20;
    options.log_deletion_bytes = 4 * kSegmentBytes;
    options.spare_log_segments = 0;
    return options;
  }
  bool write(std::size_t bytes = 4000) {
    Txn txn;
    txn.ops.push_back({Op::Type::kPut, "key", std::string(bytes, 'v'), kNoSplice});
    bool written = false;
    std::vector<Member::Proposal> batch;
    batch.push_back(
        {encode_txn(txn), [&written](const Result<TxnResult>& result) { written = result.ok(); }});
    member.propose(std::move(batch));
    return written;
  }
  void send(raft::Message) override {}
  void flush_engine() override { flush_wanted = true; }
  void health_changed(Health, const std::string&) override {}
  void noticed(const std::string& what) override { notices.push_back(what); }

  const std::shared_ptr<Engine> engine = open_memory_engine();
  ManualClock clock;
  FaultEnv disk{1};
  bool flush_wanted = false;
  std::vector<std::string> notices;
  Member member;
};

TEST_CASE("old events and log entries leave memory, and are then read from the disk") {
  SoleVoter voter(/*keep_entries=*/1000, /*large_caches=*/true);
  Member& member = voter.member;
  const auto slow = member.hub()->watch("key", 0).value(), fast = member.hub()->watch("key", 0).value();
  REQUIRE(voter.write());
  const raft::Index index = member.log().last_index();
  const std::weak_ptr event = fast->poll(1).value().events.at(0);
  const std::weak_ptr payload = member.log().entries(index, index + 1, SIZE_MAX).at(0).data;
  for (const bool expired : {false, true}) {
    voter.clock.advance_ms(60'000);
    member.upkeep();
    REQUIRE(voter.write());
    CHECK(event.expired() == expired);
    CHECK(payload.expired() == expired);
  }
  CHECK(slow->poll(10).value().events.size() == 3);
  CHECK(member.log().entries(index, index + 3, SIZE_MAX).size() == 3);
}

TEST_CASE("large replaced versions leave memory a second after their burst") {
  struct Row {
    int writes;
    std::size_t bytes;
    bool expires;
  };
  for (const Row row : {Row{50, 100'000, true}, Row{10, 100'000, false}, Row{500, 10'000, false}}) {
    CAPTURE(row.writes, row.bytes);
    SoleVoter voter(/*keep_entries=*/1000, /*large_caches=*/true);
    Member& member = voter.member;
    member.upkeep();
    const auto slow = member.hub()->watch("key", 0).value(), fast = member.hub()->watch("key", 0).value();
    for (int i = 0; i < row.writes; ++i) REQUIRE(voter.write(row.bytes));
    const std::weak_ptr event = fast->poll(1).value().events.at(0);
    const auto wait = [&](std::int64_t ms) {
      voter.clock.advance_ms(ms);
      member.upkeep();
    };
    wait(0);
    wait(900);
    REQUIRE(voter.write(row.bytes));  // the burst goes on
    wait(0);
    wait(900);
    CHECK_FALSE(event.expired());
    wait(100);
    CHECK(event.expired() == row.expires);
    CHECK(voter.flush_wanted == row.expires);
    CHECK(slow->poll(1).value().events.at(0)->entry->version == 1);
  }
}

TEST_CASE("the engine is flushed once a minute, unless very little was written") {
  SoleVoter voter(/*keep_entries=*/1000, /*large_caches=*/true);
  struct Step {
    int writes;
    std::int64_t wait_ms;
    bool flushes;
  };
  for (const Step step :
       {Step{40, 60'000, false}, Step{40, 59'000, false}, Step{0, 1000, true}, Step{1, 60'000, false}}) {
    for (int i = 0; i < step.writes; ++i) REQUIRE(voter.write());
    voter.clock.advance_ms(step.wait_ms);
    voter.member.upkeep();
    REQUIRE(std::exchange(voter.flush_wanted, false) == step.flushes);
    if (step.flushes) voter.member.flushed({});
  }
}

TEST_CASE("a long log is deleted in steps") {
  SoleVoter voter;
  Member& member = voter.member;
  while (member.log_bytes() < 30 * kSegmentBytes) REQUIRE(voter.write());
  member.upkeep();
  REQUIRE(voter.flush_wanted);
  member.flushed({});
  CHECK(member.log_bytes() == 26 * kSegmentBytes);
  for (int round = 0; round < 10 && member.busy(); ++round) {
    const std::int64_t before = member.log_bytes();
    member.upkeep();
    CHECK(before - member.log_bytes() <= 4 * kSegmentBytes);
  }
  CHECK_FALSE(member.busy());
  CHECK(member.log_bytes() == kSegmentBytes);
  CHECK(voter.write());
}

TEST_CASE("a member that needs room deletes the log that it has kept for others, without further writes") {
  SoleVoter voter(/*keep_entries=*/1000);
  Member& member = voter.member;
  const auto settle = [&] {
    for (int round = 0; round < 10; ++round) {
      member.upkeep();
      if (std::exchange(voter.flush_wanted, false)) member.flushed({});
    }
  };
  while (member.log_bytes() < 10 * kSegmentBytes) REQUIRE(voter.write());
  member.set_short(true);  // another member's lack of space does not shorten this log
  settle();
  REQUIRE(member.log_bytes() == 10 * kSegmentBytes);
  while (member.log_bytes() < 11 * kSegmentBytes) REQUIRE(voter.write());
  REQUIRE(member.log_bytes() == 11 * kSegmentBytes);
  member.set_needs_room(true);
  for (int round = 0; round < 4; ++round) member.upkeep();
  CHECK(voter.flush_wanted);
  CHECK(member.log_bytes() == 2 * kSegmentBytes);  // The log shrinks before the flush has finished.
  settle();
  CHECK(member.log_bytes() == kSegmentBytes);
  member.upkeep();
  CHECK_FALSE(voter.flush_wanted);
  CHECK_FALSE(member.busy());
}

TEST_CASE("after a restart, a member that needs room deletes its old log, although no flush succeeds") {
  SoleVoter voter(/*keep_entries=*/1000);
  while (voter.member.log_bytes() < 3 * kSegmentBytes) REQUIRE(voter.write());
  MemberOptions options = voter.options(1000);
  REQUIRE(options.engine->flush().ok());
  Member restarted(options, voter);
  REQUIRE(restarted.start().ok());
  restarted.set_needs_room(true);
  restarted.upkeep();
  CHECK(restarted.log_bytes() == kSegmentBytes);
}

TEST_CASE("a member reports once that it cannot delete its old log") {
  SoleVoter voter;
  while (voter.member.log_bytes() < 3 * kSegmentBytes) REQUIRE(voter.write());
  voter.member.upkeep();
  voter.notices.clear();
  voter.disk.break_disk();
  voter.member.flushed({});
  voter.member.set_needs_room(true);
  voter.member.upkeep();
  REQUIRE(voter.notices.size() == 1);
  CHECK_THAT(voter.notices[0], Catch::Contains("cannot be deleted"));
}

}  // namespace
}  // namespace coxswain::store::testing
