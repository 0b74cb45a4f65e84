// A late act of runs with handshakes: a copy of a running member is put back, and all members are restarted.
// No member can recognise that copy. But one of them still has the writes, and it answers. The other two are
// a majority, and must not elect each other.
#include "tests/simulation/world.h"

namespace coxswain::simulation {

void World::put_live_copy_back() {
  constexpr std::int64_t kMs = 1000;
  const raft::Configuration group = leader()->raft().configuration();
  if (group.voters.size() != 3 || !group.learners.empty()) return;
  const raft::MemberId keeper = leader()->raft().id();
  std::vector<raft::MemberId> others = group.voters;
  std::erase(others, keeper);
  if (others.size() != 2) return;
  const raft::MemberId copied = others[0], away = others[1];
  const auto knows_commit = [&](raft::Index index) {
    return member(keeper)->up() && member(keeper)->store().log().hard_state().commit >= index;
  };

  note("copy the disk of " + std::to_string(copied) + ", which runs; cut off " + std::to_string(away));
  cut_ = {{away, keeper}, {keeper, away}, {away, copied}, {copied, away}};
  const DiskCopy copy = member(copied)->copy_disk();
  const std::uint64_t life = member(copied)->life();
  const raft::Index later = member(keeper)->raft().last_index() + 5;
  if (comes_true([&] { return knows_commit(later); }) && member(copied)->life() == life) {
    note("the power goes, and the copy is put back");
    witnesses_.clear();
    forget(copied, copy);
    member(keeper)->crash();
    member(away)->crash();
    // The member with the writes loses every race of the election timers.
    no_ticks_until_[keeper] = now_ + 1500 * kMs;
    cut_ = {{away, copied}, {copied, away}};
    run_until(now_ + 700 * kMs);
  }
  heal();
  wait_until_everything_works("the members after a copy was put back");
  forgetful_ = raft::kNoMember;
}

}  // namespace coxswain::simulation
