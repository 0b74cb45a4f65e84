// The same snapshot is restored again and again. No revision may be reused, and every watch from before a
// restore must end with kCompacted (410 for clients). The same runs with planted bugs must fail
// (raft/mutants.h).
#include <algorithm>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/backup/restored_state.h"
#include "libs/store/env/fault_env.h"
#include "libs/store/member/member.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store::testing {
namespace {

// A store that has just been restored from a snapshot with this revision, and has no other members.
class Restored : private MemberHost {
 public:
  Restored(Revision snapshot, Clock* clock) : member_(options(snapshot, clock), *this) {
    REQUIRE(member_.start().ok());
    for (int i = 0; i < 100; ++i) {
      member_.tick();
      member_.upkeep();
    }
  }
  Revision put(const std::string& key) {
    Txn txn;
    txn.ops.push_back({Op::Type::kPut, key, "value", kNoSplice});
    Revision given = 0;
    std::vector<Member::Proposal> batch;
    batch.push_back({encode_txn(txn), [&given](const Result<TxnResult>& result) {
                       if (result.ok()) given = result->revision;
                     }});
    member_.propose(std::move(batch));
    return given;
  }
  bool goes_on(Revision watched) { return member_.hub()->watch("", watched).ok(); }

 private:
  MemberOptions options(Revision snapshot, Clock* clock) {
    MemberOptions options;
    options.raft.id = 1;
    options.initial.voters = {1};
    options.clock = clock;
    options.engine = open_memory_engine();
    options.env = &disk_;
    options.log_dir = "/log";
    options.log_segment_bytes = 16 << 10;
    options.incarnation = static_cast<std::uint64_t>(clock->unix_ms());
    const RestoredGroup group{{1}, {}, 1'000'000'000, "random", clock->unix_ms()};
    REQUIRE(RestoredState(options.engine, snapshot)
                .finish(group, {&disk_, "/log", options.log_segment_bytes})
                .ok());
    return options;
  }
  void send(raft::Message) override {}
  void flush_engine() override {}
  void health_changed(Health, const std::string&) override {}

  FaultEnv disk_{1};
  Member member_;
};

// Returns the violated rule, or an empty string.
std::string restore_often(std::uint64_t seed) {
  const auto random = seeded_random(seed);
  ManualClock clock(seed % 3 == 0 ? 1'700'000'000'000
                                  : 1'800'000'000'000);  // A clock without a battery may show 2023.
  // The clock of the machine that wrote the snapshot may have been ahead.
  const Revision snapshot = random->below(2) == 0 ? 1 + static_cast<Revision>(random->below(1000))
                                                  : (clock.unix_ms() + 86'400'000) * 1000;
  std::vector<Revision> given = {snapshot};
  for (int restores = 0; restores < 4; ++restores) {
    clock.advance_ms(1 + static_cast<std::int64_t>(random->below(100'000)));
    Restored store(snapshot, &clock);
    const Revision last = given.back();
    for (std::uint64_t writes = 1 + random->below(60); writes > 0; --writes) {
      const Revision next = store.put("key-" + std::to_string(writes));
      if (next <= given.back()) return "a revision is given twice";
      given.push_back(next);
    }
    for (const Revision watched : given)
      if (watched <= last && store.goes_on(watched)) return "a watch from before goes on";
  }
  return "";
}

std::string first_found(raft::Mutant mutant) {
  raft::plant(mutant);
  std::string found;
  for (std::uint64_t seed = 1; seed <= 50 && found.empty(); ++seed) found = restore_often(seed);
  raft::plant(raft::Mutant::kNone);
  return found;
}

TEST_CASE("repeated restores of a snapshot reuse no revision and end all old watches") {
  CHECK(first_found(raft::Mutant::kNone).empty());
}

TEST_CASE("planted bugs of restored stores are found") {
  CHECK(first_found(raft::Mutant::kRestoreRepeatsRevisions) == "a revision is given twice");
  CHECK(first_found(raft::Mutant::kRestoreKeepsWatches) == "a watch from before goes on");
}

}  // namespace
}  // namespace coxswain::store::testing
