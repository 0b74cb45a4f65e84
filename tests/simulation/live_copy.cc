// A late phase of runs with handshakes: a member is rolled back to a copy taken while it ran, and all members
// restart. No member can recognise that copy. But one member still has the later writes, and is reachable.
// The other two are a majority, and must not elect each other. In a story, an election happens between the
// copy and the rollback, and the member with the writes may return too late.
#include "libs/store/membership/confirmed.h"
#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;

bool counts_missing_entry(const Member& leader, raft::MemberId id, const Member& follower) {
  if (!leader.up() || !leader.raft().progress().contains(id)) return false;
  const raft::Index match = leader.raft().progress().at(id).match();
  const std::optional<raft::Term> term = leader.raft().log().term(match);
  return term.has_value() && !follower.holds(match, *term);
}

}  // namespace

void World::put_live_copy_back() {
  const raft::Configuration group = leader()->raft().configuration();
  if (group.voters.size() != 3 || !group.learners.empty()) return;
  const raft::MemberId keeper = tells_story() ? any_of(group.voters) : leader()->raft().id();
  std::vector<raft::MemberId> others = group.voters;
  std::erase(others, keeper);
  if (others.size() != 2) return;
  const raft::MemberId copied = others[0], away = others[1];

  note("copy the disk of " + std::to_string(copied) + ", which runs; cut off " + std::to_string(away));
  cut_ = {{away, keeper}, {keeper, away}, {away, copied}, {copied, away}};
  // The rollback must precede the leader's next record of confirmed entries, which would expose it.
  drops_records_ = true;
  const DiskCopy copy = member(copied)->copy_disk();
  const std::uint64_t life = member(copied)->life();
  if (tells_story()) elect_once_more(keeper, copied);
  const raft::Index later = member(keeper)->raft().last_index() + 5;
  // The third member may catch up when a fault that was injected earlier ends.
  if (comes_true([&] { return member(keeper)->known_commit() >= later; }, 2 * kMs) && member(away)->up() &&
      member(away)->raft().last_index() < later && member(copied)->life() == life) {
    note("the power goes, and the copy is put back");
    witnesses_.clear();
    forget(copied, copy);
    member(keeper)->crash();
    member(away)->crash();
    if (tells_story() && chance(0.6)) return return_to_forgetful_group(keeper, others);
    // The election timer of the member that has the later writes never fires first.
    no_ticks_until_[keeper] = now_ + 1500 * kMs;
    cut_ = {{away, copied}, {copied, away}};
    run_until(now_ + 700 * kMs);
  }
  drops_records_ = false;
  heal();
  wait_until_everything_works("the members after a copy was put back");
  forgetful_ = raft::kNoMember;
}

// A member is rolled back to a copy after the leader has recorded that it confirmed later entries. The
// witness has this record but not the last writes, and the member with those writes is down. The witness must
// not form a majority with the copy.
void World::put_recorded_copy_back() {
  std::vector<raft::MemberId> voters = leader()->raft().configuration().voters;
  std::ranges::rotate(voters, voters.begin() + between(0, 2));
  const raft::MemberId keeper = voters[0], copied = voters[1], witness = voters[2];
  wait_for("the witness to know the directories", [&] {
    const Member& m = *member(witness);
    return list_is_settled() && member(copied)->up() && m.up() &&
           m.raft().applied() == leader()->raft().applied();
  });
  run_until(now_ + 300 * kMs);  // Wait until the witness has stored the commit index too.
  if (chance(0.5)) cut_ = {{witness, keeper}, {keeper, witness}, {witness, copied}, {copied, witness}};

  wait_for("the member to copy", [&] { return member(copied)->up(); });
  note("copy the disk of " + std::to_string(copied) + ", which runs");
  const DiskCopy copy = member(copied)->copy_disk();
  const raft::Index end_of_copy = member(copied)->raft().last_index();
  wait_for("a record of later entries", [&] {
    return leader() != nullptr &&
           store::read_confirmed(leader()->store().state().snapshot().index)[copy.data_id] > end_of_copy;
  });
  const store::Applied record = leader()->store().applied();
  heal();
  if (!comes_true([&] { return member(witness)->holds(record.index, record.term); }, 1 * kMs))
    fail_progress("the witness does not catch up");
  destroy(witness);
  await_writes();

  note("the power goes, and the copy is put back");
  destroy(keeper);
  forget(copied, copy);
  make_stray(copied);
  switch_on(witness);
  run_until(now_ + 1500 * kMs);
  if (leader() != nullptr) fail("forgotten data", "the witness and an old copy have elected a leader");
  switch_on(keeper);
  replace(copied);
}

// Forces another election between two members that reach only each other.
void World::elect_once_more(raft::MemberId one, raft::MemberId other) {
  const raft::Term before = std::max(member(one)->raft().term(), member(other)->raft().term());
  wait_for("another election", [&] {
    Member* chief = leader();
    if (chief == nullptr || chief->busy()) return false;
    const raft::MemberId next = chief->raft().id() == one ? other : one;
    if (chief->raft().term() > before) return true;
    chief->control([next](raft::Raft& core) { (void)core.transfer_leadership(next); });
    return false;
  });
}

// The two others have elected a leader without the writes, which the store cannot prevent. The member that
// has them must then stop, and keep them for force-alone. If the clocks are behind the terms, that member may
// have the later term, and win an election. Then the others must stop instead.
void World::return_to_forgetful_group(raft::MemberId keeper, const std::vector<raft::MemberId>& others) {
  const raft::Index known = member(keeper)->known_commit();
  const store::Revision needed =
      checker_->last_revision([known](raft::Index index, raft::Term) { return index <= known; });
  note("member " + std::to_string(keeper) + " has the writes, and stays away");
  destroy(keeper);
  heal();
  for (const raft::MemberId id : others) make_stray(id);
  hidden_ = strays_;
  // The others' log may be shorter or longer than the keeper's log, or so long that the keeper needs a
  // snapshot.
  std::int64_t writes = chance(0.5) ? between(1, 20) : between(20, 200);
  raft::Term term_of_others = 0;
  wait_for("the writes of the forgetful majority", [&] {
    for (const raft::MemberId id : others) {
      Member& m = *member(id);
      if (!m.up() || m.busy() || m.raft().role() != raft::Role::kLeader) continue;
      term_of_others = m.raft().term();
      if (writes <= 0) return m.raft().committed() == m.raft().last_index();
      m.propose(
          {{}, {{store::Op::Type::kPut, "key-0", "stray-" + std::to_string(--writes), store::kNoSplice}}});
    }
    return false;
  });
  const bool keeper_can_win = member(keeper)->last_term_on_disk() > term_of_others;
  remembers_ = keeper;
  switch_on(keeper);
  const auto objects = [&] {
    for (const raft::MemberId id : others)
      if (counts_missing_entry(*member(id), keeper, *member(keeper)))
        fail("durability",
             "member " + std::to_string(keeper) + " is counted for an entry that it does not have");
    return objectors_.contains(keeper) || (keeper_can_win && !objectors_.empty());
  };
  if (!comes_true(objects, 2 * kMs))
    fail("forgotten data",
         "member " + std::to_string(keeper) + " goes on beside members that lack its writes");
  run_until(now_ + between(0, 300) * kMs);  // Meanwhile, a stopped member may restart and stop again.
  force_alone(keeper, needed);
  start_old_members(others);
}

}  // namespace coxswain::simulation
