// After a crash a member does not know if the last entries of its log are committed. It must still use the
// data directories that these entries record for other members.
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/engine/engine.h"
#include "libs/store/env/fault_env.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store::testing {
namespace {

class Silence : public Transport {
 public:
  Result<void> start(Receiver&) override { return {}; }
  void stop() override {}
  void send(raft::Message) override {}
  void send_state(raft::Message, std::unique_ptr<EngineImage>) override {}
};

raft::Entry introduction(raft::Index index, const MemberRecord& of) {
  raft::Configuration group;
  group.voters = {1, 2, 3};
  return {1, index, raft::EntryKind::kData,
          std::make_shared<const std::string>(encode_txn(plan_introduce({}, group, of)))};
}

DataLife directory(std::uint64_t id) { return {id, {1, 1}, this_release().level}; }

TEST_CASE("a data directory that is recorded in the log but not yet in the state is remembered") {
  FaultEnv env(1);
  const MemberRecord two{2, MemberRole::kVoter, "two", "two:1", "https://two", 22};
  {
    auto log = RaftLog::open({&env, "/log", 1 << 20, 1 << 20}, {});
    if (!log.ok()) FAIL(log.error().message);
    REQUIRE((*log)->reserve(RaftLog::bytes_for(1, 1000)).ok());
    REQUIRE((*log)->append(raft::HardState{1, 0, 0}, {introduction(1, two)}).ok());
    REQUIRE((*log)->sync().ok());
  }
  ReplicaOptions options;
  options.member.raft.id = 1;
  options.member.initial.voters = {1, 2, 3};
  options.member.clock = &system_clock();
  options.member.env = &env;
  options.member.log_dir = "/log";
  options.member.engine = open_memory_engine();
  options.transport = std::make_unique<Silence>();
  options.roster = std::make_shared<Roster>(std::vector<MemberRecord>{
      {1, MemberRole::kVoter, "", "one:1", "", 0}, {2, MemberRole::kVoter, "", "two:1", "", 0}});
  options.self = {1, MemberRole::kVoter, "one", "one:1", "", 11};
  const std::shared_ptr<Roster> roster = options.roster;
  options.on_members = [](const std::vector<MemberRecord>&) {};
  const auto replica = open_replica(std::move(options));
  REQUIRE(replica.ok());
  REQUIRE(roster->records()[1].data_id == 0);  // No log entry is applied.
  const Result<void> other = roster->admit(2, directory(99));
  REQUIRE_FALSE(other.ok());
  CHECK(other.error().code == kOtherDirectory);
  CHECK(roster->admit(2, directory(22)).ok());
  CHECK(roster->admit(3, directory(99)).ok());
}

}  // namespace
}  // namespace coxswain::store::testing
