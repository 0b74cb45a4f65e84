// A member writes while its clock is ahead, and restarts with the correct time. Its new process therefore has
// a lower incarnation number than the old one (libs/store/member/proposals.h). The member is partitioned
// meanwhile, and learns the old number only from a snapshot. Other faults continue, and may interrupt this
// scenario at any step.
#include <utility>

#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;
constexpr std::int64_t kStepUs = 50 * kMs;  // enough to hear the leader, or to commit a write

}  // namespace

void World::set_clock_back() {
  const Member* chief = leader();
  if (calm_ || chief == nullptr) return;
  const std::vector<raft::MemberId> members = chief->raft().configuration().members();
  const raft::MemberId id = members[random_->below(members.size())];
  if (members.size() < 3 || id == chief->raft().id()) return;
  note("the clock of " + std::to_string(id) + " is ahead for the life of one process");
  restart(id, Member::Time::kAhead);
  forwards_held_ = id;
  at(1 * kStepUs, [this, id] { write_through(id); });
  at(2 * kStepUs, [this, id] {
    forwards_held_ = raft::kNoMember;
    restart(id, Member::Time::kRight);
  });
  at(3 * kStepUs, [this, id] {
    if (calm_) return;
    for (const auto& [other, m] : members_) cut_.insert({other, id});
    write_through(id);
  });
  // The old process's write may arrive before or after the new process's write.
  at(3 * kStepUs + between(0, kStepUs), [this] {
    for (Envelope& envelope : std::exchange(held_forwards_, {})) transmit(std::move(envelope), 0);
  });
  at(between(8, 18) * kStepUs, [this] { heal(); });
}

void World::restart(raft::MemberId id, Member::Time time) {
  if (calm_ || !member(id)->up()) return;
  member(id)->crash();
  member(id)->start(time);
}

// The client of this write waits for its answer without a limit.
void World::write_through(raft::MemberId id) {
  const std::size_t number = operations_.size();
  const std::string key = "key-0", value = "value-" + std::to_string(number);
  Operation& op = operations_.emplace_back();
  op.key = key;
  op.value = value;
  op.began = now_;
  op.through = id;
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, key, value, store::kNoSplice});
  if (!member(id)->write(number, txn, value)) finished(number, false, 0, false, value);
}

}  // namespace coxswain::simulation
